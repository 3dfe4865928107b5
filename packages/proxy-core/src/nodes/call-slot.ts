// Commands of the proxy itself. The router repeats them like those of clients.

import { CommandDecoder } from '@slotmesh/resp';
import { type Task, waitFor } from '../task.ts';
import { SharedCaller } from './caller.ts';
import type { Cluster } from './cluster.ts';
import type { NodeAccess } from './node-access.ts';

/** Sends an encoded command to the primary that owns a slot. Returns the bytes of the reply, which may be an error. */
export function callSlot(
  cluster: Cluster,
  slot: number,
  command: Uint8Array,
  access: NodeAccess = cluster.accessFor(2),
): Task<Uint8Array> {
  return waitFor((resume) => {
    const caller = new SharedCaller(access.links, 0, (bytes, start, end) =>
      resume(bytes.slice(start, end)),
    );
    const args = new CommandDecoder();
    args.push(command);
    args.next();
    const { finder, router } = cluster;
    // The router repeats a command after a broken connection if it knows that the command only reads.
    finder.find(args);
    const { command: facts, keys } = finder;
    router.send(cluster.time.monotonicMs(), caller, args, { slot, command: facts, keys }, true);
  });
}
