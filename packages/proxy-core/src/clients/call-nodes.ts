// A command for several nodes, on its way.

import type { Arguments } from '@slotmesh/resp';
import type { NodeAddress } from '@slotmesh/router';
import { concatBytes } from '../bytes.ts';
import { encodeArguments } from '../commands/arguments.ts';
import type { Client, NodesCall } from '../commands/rule.ts';
import { callSlot } from '../nodes/call-slot.ts';
import type { NodeAccess } from '../nodes/node-access.ts';
import type { PinnedCaller } from '../nodes/pinned-caller.ts';
import { all, type Task } from '../task.ts';
import type { SessionHost } from './session-host.ts';

/** Stands for a slot without an owner. */
const NO_ADDRESS: NodeAddress = { host: '', port: 0 };

/** Runs something that needs a connection of its own, and gives the connection back after the reply. */
export type RunPinned = (run: (caller: PinnedCaller) => Task<Uint8Array>) => Task<Uint8Array>;

/** The call of a client. `args` stay valid until it is answered. */
export function callNodes(
  client: Client & { readonly proxy: SessionHost; readonly access: NodeAccess },
  args: Arguments,
  runPinned: RunPinned,
): NodesCall {
  const { cluster } = client.proxy;
  const { access } = client;
  const slots = cluster.lowestSlots();
  const send = (slot: number, command: Uint8Array) => callSlot(cluster, slot, command, access);
  return {
    client,
    args,
    slots,
    primaryOf: (slot) => cluster.table.shardOf(slot)?.primary ?? NO_ADDRESS,
    send,
    sendPinned(slot, commands) {
      const bytes = concatBytes(commands);
      const batch = { slot, bytes, replyCount: commands.length, isRead: true, needsPrimary: true };
      return runPinned((caller) => caller.sendBatch(batch));
    },
    sendToAll: (command = encodeArguments(args)) => all(slots.map((slot) => send(slot, command))),
  };
}
