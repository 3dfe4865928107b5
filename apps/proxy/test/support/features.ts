// What each client library must be able to do through the proxy. A feature is used once in a healthy cluster, and again and again while
// nodes fail and slots move.

import { createHash } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { expect } from 'vitest';
import type { LibraryClient } from './library-client.ts';

/** Where a feature is used. */
export interface Scene {
  readonly port: number;
  /** A new client, which is closed after the scene if not before. */
  connect(): Promise<LibraryClient>;
  disconnect(client: LibraryClient): Promise<void>;
  /** A unique name. Names with the same `index` are in one slot, which is one of those that move if it is even. */
  uniqueName(index: number): string;
  /** What happens to the cluster now. */
  readonly trouble: 'none' | 'slots move' | 'a primary fails';
  /** Whether the feature is used again and again, so that each use should be short. */
  readonly isRepeated: boolean;
  /** Whether the cluster may have lost writes that it had acknowledged. */
  readonly mayHaveLostWrites: boolean;
}

export interface Feature {
  readonly name: string;
  /** Resolves with a function that uses the feature once. It rejects if a command fails or a reply is wrong. */
  begin(scene: Scene): Promise<() => Promise<void>>;
}

/** The one error that a client may get while nodes fail. */
export const UNKNOWN_OUTCOME =
  'ERR connection to the node lost, the command may have been executed';
const SLOTS_USED = 10;
const PIPELINE = 10_000;
const SHORT_PIPELINE = 200;
const MESSAGE_TIMEOUT_MS = 1000;
const INCREMENT = "return redis.call('INCRBY', KEYS[1], ARGV[1])";
const INCREMENT_SHA1 = createHash('sha1').update(INCREMENT).digest('hex');

export function isUnknownOutcome(error: unknown): boolean {
  return (error as Error).message === UNKNOWN_OUTCOME;
}

/** How node-redis reports a connection that the server has closed. */
function isDisconnection(error: unknown): boolean {
  return (error as Error | undefined)?.message === 'Socket closed unexpectedly';
}

/** A read can be repeated, so it must not fail whatever happens to the nodes. */
async function read<T>(reply: Promise<T>): Promise<T> {
  try {
    return await reply;
  } catch (error) {
    throw new Error('a read has failed', { cause: error });
  }
}

/** The reply is `expected`. After writes were lost it may also be `former`. */
function expectReply(scene: Scene, reply: unknown, expected: unknown, former: unknown): void {
  expect(scene.mayHaveLostWrites ? [expected, former] : [expected]).toContainEqual(reply);
}

const strings: Feature = {
  name: 'strings',
  async begin(scene) {
    const client = await scene.connect();
    const keys = Array.from({ length: SLOTS_USED }, (_, i) => scene.uniqueName(i));
    const possible = keys.map(() => new Set<string | null>([null]));
    let number = 0;
    return async () => {
      const i = number % keys.length;
      const value = `value ${++number}`;
      possible[i].add(value);
      await client.set(keys[i], value);
      if (!scene.mayHaveLostWrites) possible[i] = new Set([value]);
      const values = [await read(client.get(keys[i])), ...(await read(client.mget(keys)))];
      const wrong = values.filter((one, at) => !possible[at === 0 ? i : at - 1].has(one));
      expect(wrong).toEqual([]);
    };
  },
};

const pipelines: Feature = {
  name: 'pipelines',
  async begin(scene) {
    const client = await scene.connect();
    return async () => {
      const keys = Array.from({ length: SLOTS_USED }, (_, i) => scene.uniqueName(i));
      const length = scene.isRepeated ? SHORT_PIPELINE : PIPELINE;
      const replies = await client.pipeline(
        Array.from({ length }, (_, i) => ['INCR', keys[i % keys.length]]),
      );
      const errors = replies.filter((reply) => reply instanceof Error);
      expect(errors.filter((error) => !isUnknownOutcome(error))).toEqual([]);
      // Some of the commands without a reply may have been executed.
      const wrong = replies.filter((reply, i) => {
        const most = Math.floor(i / keys.length) + 1;
        const least = errors.length > 0 ? 1 : most;
        return typeof reply === 'number' && (reply < least || reply > most);
      });
      expect(scene.mayHaveLostWrites ? [] : wrong).toEqual([]);
      await client.del(keys);
      if (errors.length > 0) throw errors[0];
    };
  },
};

const transactions: Feature = {
  name: 'MULTI',
  async begin(scene) {
    const client = await scene.connect();
    return async () => {
      const base = scene.uniqueName(0);
      const increments = [base, `${base}:other`].map((key) => ['INCR', key]);
      expect(await client.transaction(increments)).toEqual([1, 1]);
      expectReply(scene, await client.transaction(increments), [2, 2], [1, 1]);
    };
  },
};

const optimisticLocks: Feature = {
  name: 'WATCH',
  async begin(scene) {
    const clients = [await scene.connect(), await scene.connect()];
    const increment = async (client: LibraryClient, key: string): Promise<void> => {
      let isDone = false;
      while (!isDone) {
        await read(client.watch(key));
        const value = Number(await read(client.get(key)));
        isDone = (await client.transaction([['SET', key, String(value + 1)]])) !== null;
      }
    };
    return async () => {
      const key = scene.uniqueName(0);
      const results = await Promise.allSettled(
        clients.map(async (client) => {
          for (let i = 0; i < 3; i++) await increment(client, key);
        }),
      );
      for (const result of results) if (result.status === 'rejected') throw result.reason;
      const value = await read(clients[0].get(key));
      if (!scene.mayHaveLostWrites) expect(value).toBe('6');
    };
  },
};

/** Messages with one of the commands for subscriptions. */
function messages(
  name: string,
  subscribe: 'subscribe' | 'psubscribe' | 'ssubscribe',
  publish: 'publish' | 'spublish',
): Feature {
  return {
    name,
    async begin(scene) {
      const [subscriber, publisher] = [await scene.connect(), await scene.connect()];
      const channel = scene.uniqueName(0);
      const sent = new Set<string>();
      const mistakes: string[] = [];
      let wake = (): void => undefined;
      const pattern = `${channel.replace(/[{}]/g, '?')}*`;
      await subscriber[subscribe](subscribe === 'psubscribe' ? pattern : channel, (message) => {
        if (!sent.delete(message)) mistakes.push(message);
        wake();
      });
      let count = 0;
      const hear = (message: string) =>
        new Promise<boolean>((resolve) => {
          wake = () => {
            if (!sent.has(message)) resolve(true);
          };
          wake();
        });
      return async () => {
        let isHeard = false;
        while (!isHeard) {
          const message = `message ${++count}`;
          sent.add(message);
          await publisher[publish](channel, message);
          // It may get lost while the subscription is made again.
          const limit = delay(MESSAGE_TIMEOUT_MS).then(() => false);
          isHeard = await (scene.trouble === 'none'
            ? hear(message)
            : Promise.race([hear(message), limit]));
        }
        expect(mistakes).toEqual([]);
      };
    },
  };
}

const scans: Feature = {
  name: 'SCAN',
  async begin(scene) {
    const client = await scene.connect();
    const prefix = scene.uniqueName(0).replace(/[{}]/g, '');
    const keys = Array.from({ length: 100 }, (_, i) => `${prefix}:${i}`);
    await client.pipeline(keys.map((key) => ['SET', key, '']));
    return async () => {
      const found = new Set(await read(client.scan(`${prefix}:*`)));
      // A scan may miss keys that move.
      const missing = scene.trouble === 'slots move' ? [] : keys.filter((key) => !found.has(key));
      expect(missing).toEqual([]);
      expect([...found].filter((key) => !keys.includes(key))).toEqual([]);
    };
  },
};

const connections: Feature = {
  name: 'new connections',
  async begin(scene) {
    const key = scene.uniqueName(0);
    return async () => {
      const client = await scene.connect();
      expect(await read(client.get(key))).toBeNull();
      await scene.disconnect(client);
    };
  },
};

const replicas: Feature = {
  name: 'WAIT',
  async begin(scene) {
    const client = await scene.connect();
    return async () => {
      await client.set(scene.uniqueName(0), '1');
      const count = await client.wait(1, scene.trouble === 'none' ? 0 : 10);
      expect(scene.trouble === 'none' ? [1] : [0, 1]).toContain(count);
    };
  },
};

const hashes: Feature = {
  name: 'hashes',
  async begin(scene) {
    const client = await scene.connect();
    return async () => {
      const key = scene.uniqueName(0);
      await client.setHash(key, { a: '1', b: '2' });
      const hash = { ...(await read(client.getHash(key))) };
      expectReply(scene, hash, { a: '1', b: '2' }, {});
    };
  },
};

const blocking: Feature = {
  name: 'BLPOP',
  async begin(scene) {
    const [client, other] = [await scene.connect(), await scene.connect()];
    return async () => {
      const key = scene.uniqueName(0);
      const popped = client.pop(key);
      popped.catch(() => undefined);
      // In a failover the value may not arrive, or a lost pop may take it. The client is then disconnected, and ioredis pops again.
      const pushAgain = () => other.push(key, 'value').catch(() => undefined);
      const mayLose = scene.trouble === 'a primary fails';
      const timer = mayLose ? setInterval(pushAgain, MESSAGE_TIMEOUT_MS) : undefined;
      try {
        await other.push(key, 'value');
        expect(await popped).toBe('value');
      } catch (error) {
        await popped.catch(() => undefined);
        throw mayLose && isDisconnection(error) ? new Error(UNKNOWN_OUTCOME) : error;
      } finally {
        clearInterval(timer);
        if (mayLose && isDisconnection(client.errors.at(-1))) client.errors.pop();
      }
    };
  },
};

const streams: Feature = {
  name: 'streams',
  async begin(scene) {
    const client = await scene.connect();
    return async () => {
      const key = scene.uniqueName(0);
      for (const entry of ['a', 'b']) await client.addToStream(key, entry);
      const entries = await read(client.readStream(key));
      if (!scene.mayHaveLostWrites) expect(entries).toEqual(['a', 'b']);
    };
  },
};

const scripts: Feature = {
  name: 'scripts',
  async begin(scene) {
    const client = await scene.connect();
    return async () => {
      const key = scene.uniqueName(0);
      // The node has the script only if another one has run it there.
      const reply = await client.evalsha(INCREMENT_SHA1, key, '5').catch((error: Error) => {
        if (!error.message.startsWith('NOSCRIPT ')) throw error;
        return client.eval(INCREMENT, key, '5');
      });
      expect(reply).toBe(5);
    };
  },
};

export const features: readonly Feature[] = [
  ...[strings, pipelines, transactions, optimisticLocks, scans, connections, replicas],
  messages('channels', 'subscribe', 'publish'),
  messages('patterns', 'psubscribe', 'publish'),
  messages('shard channels', 'ssubscribe', 'spublish'),
  ...[hashes, blocking, streams, scripts],
];
