// Hot path: per reply. Which requests of a lane must keep their order.
//
// A node may refuse a request and then execute a later one, for example because it has just finished loading. The refused
// one must not be executed after that, so the client gets an error. The same is true if the later one is a write whose
// connection broke. There are three exceptions:
// - Both requests only read, and the later one has keys. A former primary answers a read without keys from its stale data.
// - The later one has had no effect: it only reads, or has found no memory. Its reply is dropped, and both are sent again.
// - ASK for a command with one key. The node does not have this key, but it has executed the later one, which therefore
//   concerns other keys.

import { CommandFlag } from '@slotmesh/command-table';
import { beginsWith } from '../redirections/refusal.ts';
import type { PendingRequest } from './lane.ts';

/** Whether a refused request may not be executed after a later one. */
export function mustPrecede(refused: PendingRequest, later: PendingRequest): boolean {
  return !isForOtherKeys(refused) && !(refused.isRead && later.isRead && !later.isKeyless);
}

/** Whether the node has refused a request that must precede this one. */
export function overtakesAny(request: PendingRequest): boolean {
  const { lane } = request;
  if (!lane.isOrderAtRisk) return false;
  for (let one = lane.first; one !== request && one !== null; one = one.nextInLane) {
    if (mustPrecede(one, request)) return true;
  }
  return false;
}

/** Whether an error that is no refusal shows that the request has had no effect. A script can return any error after it has written. */
export function hasNotRun(
  { command, replyCount }: PendingRequest,
  bytes: Uint8Array,
  start: number,
  end: number,
): boolean {
  if (replyCount > 1) return beginsWith(bytes, start, end, '-EXECABORT ');
  const isPlain = command !== null && (command.flags & CommandFlag.script) === 0;
  return isPlain && beginsWith(bytes, start, end, '-OOM ');
}

/** Whether a refused request concerns other keys than everything that the same node executes now: see the head of this file. */
export function isForOtherKeys({ askNode, hasOneKey }: PendingRequest): boolean {
  return askNode !== null && hasOneKey;
}
