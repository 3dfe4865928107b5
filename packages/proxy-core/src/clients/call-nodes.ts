// A command for several nodes, on its way.

import type { Arguments } from '@slotmesh/resp';
import type { NodeAddress } from '@slotmesh/router';
import { encodeArguments, listArguments } from '../commands/arguments.ts';
import type { Client, NodesCall } from '../commands/rule.ts';
import { AskError, askNode } from '../nodes/ask-node.ts';
import { callSlot } from '../nodes/call-slot.ts';
import { listMembers } from '../nodes/members.ts';
import { all, type Task } from '../task.ts';
import type { BlockedCommands, BlockingClient } from './blocked-commands.ts';

/** Stands for a slot without an owner. */
const NO_ADDRESS: NodeAddress = { host: '', port: 0 };
const OTHER_NODE_TIMEOUT_MS = 2_000;

/** The call of a client. `args` stay valid until it is answered. */
export function callNodes(
  client: Client & BlockingClient,
  args: Arguments,
  blocked: BlockedCommands,
): NodesCall {
  const { cluster } = client.proxy;
  const send = (slot: number, command: Uint8Array) =>
    callSlot(cluster, slot, command, client.caller);
  let hasAsked = false;
  function* findPrimaries(): Task<void> {
    yield* cluster.primaries.update();
    hasAsked = true;
  }
  function* sendToOther(node: NodeAddress): Task<void> {
    try {
      const commands = [listArguments(args)];
      yield* askNode(
        cluster.network,
        node,
        client.access.greeting,
        commands,
        OTHER_NODE_TIMEOUT_MS,
      );
    } catch (error) {
      if (!(error instanceof AskError)) throw error;
    }
  }
  return {
    client,
    args,
    get slots() {
      return cluster.lowestSlots();
    },
    findPrimaries,
    primaryOf: (slot) => cluster.table.shardOf(slot)?.primary ?? NO_ADDRESS,
    send,
    sendBlocking: (slot, first) => blocked.runAfter(first, args, slot),
    *sendToAll(command = encodeArguments(args)) {
      if (!hasAsked) yield* findPrimaries();
      return yield* all(cluster.lowestSlots().map((slot) => send(slot, command)));
    },
    *sendToOthers() {
      const members = yield* listMembers(cluster, cluster.primaries.hubSlot());
      const others =
        members?.filter(({ role }) => role !== 'primary') ??
        [...cluster.table.shards].flatMap(({ replicas }) => replicas);
      yield* all(others.map(sendToOther));
    },
  };
}
