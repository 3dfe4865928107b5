// WAIT and WAITAOF: the smallest numbers that any primary reports.
//
// A node waits for the writes of the connection that asks. But the client's writes took shared connections, on which nothing may block.
// So the question takes a connection of its own, after a command that makes all writes so far count for that connection:
//
// - Our nodes have an option of HELLO for that. It writes nothing and needs no right, so it cannot change the reply.
// - Other nodes need a write that changes nothing. Where they would refuse or delay it, WAIT compares offsets (`replica-offsets.ts`).

import { ALL_WRITES_OPTION } from '@slotmesh/command-table/internal';
import { keyForSlot } from '@slotmesh/crc16-slots';
import { encodeCommand } from '@slotmesh/resp';
import { LOCK_PREFIX } from '../cross-slot/cluster-lock.ts';
import { addressOf } from '../nodes/members.ts';
import { NO_REPLY } from '../nodes/pinned-caller.ts';
import { wordAt } from '../protocol/arguments.ts';
import { errorReply, smallest } from '../protocol/merge-replies.ts';
import { latin1Bytes, startsWith, utf8Text } from '../runtime/bytes.ts';
import { all, type Task } from '../runtime/task.ts';
import { confirmOwners } from './confirm-owners.ts';
import { askOffsets, waitForOffset } from './replica-offsets.ts';
import type { CommandRules, NodesCall, ProxyFacts } from './rule.ts';

const MINUS = 0x2d;
/** Restores no functions: the payload is only the RDB version 10 and a checksum. It is replicated, and touches no key. */
const EMPTY_WRITE: Uint8Array = encodeCommand([
  'FUNCTION',
  'RESTORE',
  latin1Bytes('\x0a\x00\x5d\x9b\x5c\x40\x0f\x7f\xa2\xda'),
]);
/** A write that a full node accepts. It sends key events, so it is the last resort. */
const WRITE_WHEN_FULL =
  "#!lua flags=allow-oom\nredis.call('SET', KEYS[1], '') redis.call('DEL', KEYS[1])";
/** Before Redis 7.2 any command has the effect of a write. */
const ANY_COMMAND_COUNTS = /^([0-6]\.|7\.0\.)/;
const WRITE_REFUSED = /^-(OOM |MISCONF |NOREPLICAS |(NOPERM|ERR unknown command) .*'function)/i;
const SCRIPT_REFUSED = /^-(OOM|MISCONF|NOREPLICAS|NOPERM|ERR unknown command) /;
const UNKNOWN_OPTION = '-ERR Syntax error';
/** A node is asked again after this time whether it has the option, because it may have been upgraded. */
const KNOWLEDGE_VALID_MS = 600_000;

/** Whether each node has the option of HELLO, by its address. */
const knowledge = new WeakMap<ProxyFacts, { sinceMs: number; nodes: Map<string, boolean> }>();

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
  const hasOption = nodesOf(call.client.proxy);
  const address = addressOf(call.primaryOf(slot));
  const hello = encodeCommand(['HELLO', call.client.protocol, ALL_WRITES_OPTION]);
  // The first question must not block, or a node without the option would take the timeout twice.
  if (!hasOption.has(address)) {
    const reply = yield* call.sendBlocking(slot, hello, ['HELLO']);
    if (reply === NO_REPLY || (reply[0] === MINUS && !lacksOption(reply))) return reply;
    hasOption.set(address, !lacksOption(reply));
  }
  if (hasOption.get(address)) {
    const reply = yield* call.sendBlocking(slot, hello);
    if (!lacksOption(reply)) return reply;
    hasOption.set(address, false);
  }
  return yield* wordAt(call.args, 0) === 'wait'
    ? waitByWrite(call, slot)
    : waitForFiles(call, slot);
}

function nodesOf(proxy: ProxyFacts): Map<string, boolean> {
  const nowMs = proxy.time.monotonicMs();
  let known = knowledge.get(proxy);
  if (known === undefined || nowMs - known.sinceMs > KNOWLEDGE_VALID_MS) {
    known = { sinceMs: nowMs, nodes: new Map() };
    knowledge.set(proxy, known);
  }
  return known.nodes;
}

function lacksOption(reply: Uint8Array): boolean {
  return startsWith(reply, UNKNOWN_OPTION) || startsWith(reply, "-ERR unknown command 'HELLO'");
}

function* waitByWrite(call: NodesCall, slot: number): Task<Uint8Array> {
  const { proxy } = call.client;
  const startMs = proxy.time.monotonicMs();
  const offsets = yield* askOffsets(call, slot);
  if (offsets?.mayHoldWrites) return yield* waitForOffset(call, slot, offsets, startMs);
  const reply = yield* call.sendBlocking(slot, EMPTY_WRITE);
  if (!isWriteRefused(reply)) return reply;
  if (offsets !== null) return yield* waitForOffset(call, slot, offsets, startMs);
  if (!ANY_COMMAND_COUNTS.test(proxy.redisVersion)) return explained(call, reply);
  return yield* call.sendBlocking(slot, encodeCommand(['PING']));
}

/** INFO does not say how much the replicas have on their disks, so WAITAOF needs a write. */
function* waitForFiles(call: NodesCall, slot: number): Task<Uint8Array> {
  const reply = yield* call.sendBlocking(slot, EMPTY_WRITE);
  if (!isWriteRefused(reply)) return reply;
  const script = ['EVAL', WRITE_WHEN_FULL, '1', keyForSlot(slot, `${LOCK_PREFIX}wait:`)];
  if (!call.mayRun(script)) return explained(call, reply);
  const second = yield* call.sendBlocking(slot, encodeCommand(script));
  return SCRIPT_REFUSED.test(utf8Text(second)) ? explained(call, reply) : second;
}

function isWriteRefused(reply: Uint8Array): boolean {
  return reply[0] === MINUS && WRITE_REFUSED.test(utf8Text(reply));
}

/** The client has sent no write, so the node's error alone would mislead it. The error keeps its code. */
function explained({ args }: NodesCall, refusal: Uint8Array): Uint8Array {
  const name = wordAt(args, 0).toUpperCase();
  const cause = utf8Text(refusal.subarray(1, -2));
  return errorReply(`${cause} (for ${name} the proxy sends FUNCTION RESTORE as an empty write)`);
}
