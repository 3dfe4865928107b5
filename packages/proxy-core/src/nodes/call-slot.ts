// Commands of the proxy itself. The router repeats them like those of clients.

import type { RequestBatch, RequestRouter, SlotFinder, SlotTable } from '@slotmesh/router';
import { decodeArguments } from '../protocol/arguments.ts';
import type { HostNetwork, HostTime } from '../runtime/host.ts';
import { type Task, waitFor } from '../runtime/task.ts';
import type { SharedCaller } from './caller.ts';

/** What sends commands to the nodes. */
export interface Routing {
  readonly time: HostTime;
  readonly network: HostNetwork;
  readonly table: SlotTable;
  readonly finder: SlotFinder;
  readonly router: RequestRouter;
  /** For commands with the rights of the proxy itself. */
  readonly ownCaller: SharedCaller;
}

/**
 * Sends an encoded command to the primary that owns a slot, with the protocol and the rights of `owner`. Returns the bytes of the
 * reply, which may be an error.
 */
export function callSlot(
  cluster: Routing,
  slot: number,
  command: Uint8Array,
  owner: SharedCaller = cluster.ownCaller,
): Task<Uint8Array> {
  return call(owner, (caller) => {
    const args = decodeArguments(command);
    const { finder, router } = cluster;
    // The router repeats a command after a broken connection if it knows that the command only reads.
    finder.find(args);
    const { command: facts, keys } = finder;
    router.send(cluster.time.monotonicMs(), caller, args, { slot, command: facts, keys }, true);
  });
}

/** Like {@link callSlot}, for several commands with one reply. */
export function callBatch(
  { router, time }: Routing,
  batch: RequestBatch,
  owner: SharedCaller,
): Task<Uint8Array> {
  return call(owner, (caller) => router.sendBatch(time.monotonicMs(), caller, batch));
}

function call(owner: SharedCaller, send: (caller: SharedCaller) => void): Task<Uint8Array> {
  return waitFor((resume) => {
    send(owner.delegate((bytes, start, end) => resume(bytes.slice(start, end))));
  });
}
