// The kinds of commands that applications send, each as one operation of ioredis that checks its replies.
// An operation sends all its commands before it waits. So operations can share a pipeline, and none lands inside another's WATCH or MULTI.

import { createHash } from 'node:crypto';
import { inspect } from 'node:util';
import type { Redis } from 'ioredis';
import { PASSWORD } from '../../test/support/recommended-setup.ts';

/** One of the loops that share a connection. A lane has one operation of each kind in flight, on keys of its own. */
export interface Lane {
  readonly redis: Redis;
  readonly id: number;
  readonly value: Buffer;
  /** Has one subscriber, on another connection. */
  readonly channel: string;
  /** Resolves with the next message of that subscriber. */
  nextMessage(): Promise<Buffer>;
}

export interface Kind {
  readonly name: string;
  /** Only such a kind has a variant with large values. */
  readonly hasValue?: boolean;
  /** The operation changes data, so a durable server has to sync its file. */
  readonly writes?: boolean;
  readonly needsSubscriber?: boolean;
  /** Rejects unless every reply is the right one. */
  run(lane: Lane): Promise<void>;
}

const READING_SCRIPT = "return redis.call('GET', KEYS[1])";
const WRITING_SCRIPT = "return redis.call('SET', KEYS[1], ARGV[1])";
const [READING_SHA, WRITING_SHA] = [READING_SCRIPT, WRITING_SCRIPT].map((script) =>
  createHash('sha1').update(script).digest('hex'),
);

export const KINDS: readonly Kind[] = [
  {
    name: 'read',
    hasValue: true,
    run: ({ redis, id, value }) => check([redis.getBuffer(`fixed:${id}`)], [value]),
  },
  {
    name: 'write',
    hasValue: true,
    writes: true,
    run: ({ redis, id, value }) => check([redis.set(`written:${id}`, value)], ['OK']),
  },
  {
    name: 'no-op-write',
    hasValue: true,
    run: ({ redis, id, value }) => check([redis.set(`taken:${id}`, value, 'NX')], [null]),
  },
  {
    name: 'message',
    hasValue: true,
    needsSubscriber: true,
    run: ({ redis, channel, value, nextMessage }) =>
      check([nextMessage(), redis.publish(channel, value)], [value, 1]),
  },
  {
    name: 'reading-script',
    hasValue: true,
    run: ({ redis, id, value }) =>
      check([redis.callBuffer('evalsha', READING_SHA, 1, `fixed:${id}`)], [value]),
  },
  {
    name: 'writing-script',
    hasValue: true,
    writes: true,
    run: ({ redis, id, value }) =>
      check([redis.evalsha(WRITING_SHA, 1, `scripted:${id}`, value)], ['OK']),
  },
  {
    name: 'reading-multi',
    hasValue: true,
    run: ({ redis, id, value }) =>
      check([redis.multi().getBuffer(`fixed:${id}`).exec()], [[[null, value]]]),
  },
  {
    name: 'writing-multi',
    hasValue: true,
    writes: true,
    run: ({ redis, id, value }) =>
      check([redis.multi().set(`queued:${id}`, value).exec()], [[[null, 'OK']]]),
  },
  {
    name: 'watch',
    hasValue: true,
    writes: true,
    run({ redis, id, value }) {
      const key = `watched:${id}`;
      return check(
        [redis.watch(key), redis.getBuffer(key), redis.multi().set(key, value).exec()],
        ['OK', value, [[null, 'OK']]],
      );
    },
  },
  {
    // The pop finds its element. A pop that waits would stop the pipeline on any server.
    name: 'blocking-pop',
    hasValue: true,
    writes: true,
    run({ redis, id, value, channel }) {
      const key = `jobs:${channel}:${id}`;
      return check(
        [redis.lpush(key, value), redis.brpopBuffer(key, 0)],
        [1, [Buffer.from(key), value]],
      );
    },
  },
  {
    // ioredis speaks RESP3 by default, in which a subscriber may send any command.
    name: 'subscription',
    run: ({ redis, id }) =>
      check([redis.subscribe(`reply:${id}`), redis.unsubscribe(`reply:${id}`)], [1, 0]),
  },
  {
    name: 'scan',
    run: ({ redis }) => check([redis.scan(0).then(([, keys]) => keys.length > 0)], [true]),
  },
  {
    // TIME reaches a node. The proxy would answer PING itself.
    name: 'keyless',
    run: ({ redis }) => check([redis.time().then(([seconds]) => Number(seconds) > 0)], [true]),
  },
  {
    // A new connection cannot share a pipeline, so the open one logs in again.
    name: 'login',
    run: ({ redis }) => check([redis.auth(PASSWORD)], ['OK']),
  },
];

/** Stores the keys and scripts that the operations of this many lanes expect. */
export async function prepare(redis: Redis, laneCount: number, value: Buffer): Promise<void> {
  for (const script of [READING_SCRIPT, WRITING_SCRIPT]) await redis.script('LOAD', script);
  for (let id = 0; id < laneCount; id++) {
    await redis.mset(`fixed:${id}`, value, `taken:${id}`, value, `watched:${id}`, value);
  }
}

async function check(pending: readonly Promise<unknown>[], expected: unknown[]): Promise<void> {
  const replies = await Promise.all(pending);
  if (isSame(replies, expected)) return;
  throw new Error(`wrong replies: ${inspect(replies, { depth: 3, breakLength: Infinity })}`);
}

/** A general deep comparison costs the client so much that both servers would look alike. */
function isSame(reply: unknown, expected: unknown): boolean {
  if (Buffer.isBuffer(expected)) return Buffer.isBuffer(reply) && expected.equals(reply);
  if (!Array.isArray(expected)) return reply === expected;
  if (!Array.isArray(reply) || reply.length !== expected.length) return false;
  return expected.every((item, i) => isSame(reply[i], item));
}
