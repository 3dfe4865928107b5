// WAIT without a write, for nodes of Redis, Valkey and earlier releases. The proxy notes the primary's offset, and reads INFO until
// enough replicas have acknowledged that offset. This takes longer than the node's own WAIT.

import { encodeCommand, latin1 } from '@slotmesh/resp';
import { textAt } from '../protocol/arguments.ts';
import { decodeReply } from '../protocol/merge-replies.ts';
import { latin1Bytes } from '../runtime/bytes.ts';
import type { Task } from '../runtime/task.ts';
import type { NodesCall } from './rule.ts';

const COLON = 0x3a;
const INTEGER = /^-?[1-9]\d{0,17}$/;
const QUESTION = ['INFO', 'replication', 'clients', 'persistence'];
/** Writes are paused, or the node can refuse them. Only Valkey and our nodes show a pause. */
const HOLDS_WRITES =
  /^(paused_actions:(write|all)|min_slaves_good_slaves:|(rdb_last_bgsave|aof_last_write)_status:err)/m;
/** More than a node has, so WAIT blocks for its whole timeout. */
const UNREACHABLE_COUNT = '1000000';
const STEP_MS_MAX = 100;

export interface Offsets {
  /** The replication ID. A successor of the primary has another. */
  readonly history: string;
  readonly primary: number;
  /** What the replicas have acknowledged. */
  readonly replicas: readonly number[];
  /** Whether a write might have to wait. */
  readonly mayHoldWrites: boolean;
}

/** Null if the primary of the slot does not answer INFO. */
export function* askOffsets(call: NodesCall, slot: number): Task<Offsets | null> {
  const info = latin1(yield* call.ask(slot, QUESTION));
  const primary = /^master_repl_offset:(\d+)/m.exec(info);
  if (primary === null) return null;
  const replicas = [...info.matchAll(/^slave\d+:.*state=online,offset=(\d+)/gm)];
  return {
    history: /^master_replid:(\w+)/m.exec(info)?.[1] ?? '',
    primary: Number(primary[1]),
    replicas: replicas.map(([, offset]) => Number(offset)),
    mayHoldWrites: HOLDS_WRITES.test(info),
  };
}

/** The reply to the client's WAIT, which began at `startMs` with the offsets `first`. */
export function* waitForOffset(
  call: NodesCall,
  slot: number,
  first: Offsets,
  startMs: number,
): Task<Uint8Array> {
  const { args, client } = call;
  const hello = encodeCommand(['HELLO']);
  const [countText, timeoutText] = [textAt(args, 1), textAt(args, 2)];
  // The node judges the arguments and the user's rights, and knows which replicas count. `WAIT 0` never blocks.
  const question = ['WAIT', INTEGER.test(countText) ? '0' : countText, timeoutText];
  let reply = yield* call.sendBlocking(slot, hello, question);
  const endMs = startMs + (Number(timeoutText) || Number.POSITIVE_INFINITY);
  let [awaited, offsets]: [Offsets, Offsets | null] = [first, first];
  for (let stepMs = 1; reply[0] === COLON; stepMs = Math.min(2 * stepMs, STEP_MS_MAX)) {
    if (offsets !== null && offsets.history !== awaited.history) awaited = offsets;
    const acknowledged = offsets?.replicas.filter((offset) => offset >= awaited.primary) ?? [];
    const count = Math.min(acknowledged.length, Number(decodeReply(reply)));
    const leftMs = Math.ceil(endMs - client.proxy.time.monotonicMs());
    // The offsets of the start are old if the refused write has taken the whole timeout.
    const hasTimedOut = leftMs <= 0 && offsets !== first;
    if (count >= Number(countText) || hasTimedOut) return latin1Bytes(`:${count}\r\n`);
    // A WAIT that blocks makes the primary ask for acknowledgements. It also ends when the client leaves.
    const sleepMs = Math.max(1, Math.min(stepMs, leftMs));
    reply = yield* call.sendBlocking(slot, hello, ['WAIT', UNREACHABLE_COUNT, String(sleepMs)]);
    if (reply[0] === COLON) offsets = yield* askOffsets(call, slot);
  }
  return reply;
}
