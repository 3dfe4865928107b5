// WAIT and WAITAOF: the smallest numbers that any primary reports.
//
// A node waits for the writes of the connection that asks. But the client's writes took shared connections, on which nothing may block.
// So the question takes a connection of its own, after a write that changes nothing.

import { encodeCommand } from '@slotmesh/resp';
import { NO_REPLY } from '../nodes/pinned-caller.ts';
import { smallest } from '../protocol/merge-replies.ts';
import { latin1Bytes, startsWith } from '../runtime/bytes.ts';
import { all, type Task } from '../runtime/task.ts';
import { confirmOwners } from './confirm-owners.ts';
import type { CommandRules, NodesCall } from './rule.ts';

/** Restores no functions: the payload is only the RDB version 10 and a checksum. It is replicated, and touches no key. */
const EMPTY_WRITE: Uint8Array = encodeCommand([
  'FUNCTION',
  'RESTORE',
  latin1Bytes('\x0a\x00\x5d\x9b\x5c\x40\x0f\x7f\xa2\xda'),
]);
const PING: Uint8Array = encodeCommand(['PING']);
/** Before Redis 7.2 any command has the effect of a write. */
const ANY_COMMAND_COUNTS = /^([0-6]\.|7\.0\.)/;
const WRITE_REFUSED = ['-NOPERM ', '-OOM ', '-ERR unknown command'];

export const WAIT_RULES: CommandRules = {
  wait: { kind: 'nodes', run: wait },
  waitaof: { kind: 'nodes', run: wait },
};

function* wait(call: NodesCall): Task<Uint8Array> {
  const problem = yield* confirmOwners(call);
  if (problem !== null) return problem;
  const replies = yield* all(call.slots.map((slot) => waitOnNode(call, slot)));
  return replies.includes(NO_REPLY) ? NO_REPLY : smallest(replies);
}

function* waitOnNode(call: NodesCall, slot: number): Task<Uint8Array> {
  const reply = yield* call.sendBlocking(slot, EMPTY_WRITE);
  const isRefused = WRITE_REFUSED.some((error) => startsWith(reply, error));
  if (!isRefused || !ANY_COMMAND_COUNTS.test(call.client.proxy.redisVersion)) return reply;
  return yield* call.sendBlocking(slot, PING);
}
