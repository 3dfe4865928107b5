// C18, in a cluster at rest: commands that name no key, or keys of several nodes. The proxy must answer them as the plain server does, or
// with an error.

import { type Reply, ReplyError } from '@slotmesh/resp';
import { PROXY } from '../applications/proxy.ts';
import { Subscriber } from '../applications/subscriber.ts';
import type { Surroundings } from '../applications/surroundings.ts';
import type { Story } from '../story.ts';
import { ownerOf } from '../tables.ts';
import { commandNamed } from '../workload/catalog.ts';
import type { SlotKeys } from '../workload/slot-keys.ts';
import { APPLICATION_PREFIX } from '../world/keys.ts';
import { ask, eventually } from './audit.ts';
import { meaningOf, textOf } from './replies.ts';

const MARK = 'mark';
const ALL_KEYS = `${APPLICATION_PREFIX}*`;
const COUNT_KEYS = ['EVAL', "return #redis.call('KEYS', ARGV[1])", '0', ALL_KEYS];
/** Far more than a scan of a few keys needs. */
const SCAN_STEPS_MAX = 200;
const PUBLISHERS = 3;

/** Changes the data behind the back of the model, so it comes last. */
export function* auditProxy(parts: Surroundings): Story {
  const keys = parts.slots.map(({ keys }) => keys.named(MARK));
  // No key expires between the question to the proxy and that to the model.
  yield* writeInEachSlot(parts, ({ byDatabase }) => ['DEL', ...byDatabase[0].all]);
  yield* auditEvents(parts, keys);
  yield* auditKeys(parts, keys);
  yield* auditScan(parts, keys);
  yield* auditPublish(parts);
  yield* auditWatch(parts, keys);
}

/** At the owners. A node may have to get its lease back first, after the last slow script. */
function* writeInEachSlot(parts: Surroundings, wordsOf: (keys: SlotKeys) => string[]): Story {
  const unsent = new Set(parts.slots.map(({ keys }) => keys));
  const unwritten = new Set(unsent);
  yield eventually(parts, 'C19', () => {
    for (const keys of [...unsent]) {
      unsent.delete(keys);
      ownerOf(parts.world, keys.slot)?.send([wordsOf(keys)], (reply) => {
        if (reply instanceof ReplyError) unsent.add(keys);
        else unwritten.delete(keys);
      });
    }
    const [keys] = unwritten;
    return keys === undefined ? null : `no node takes a write to slot ${keys.slot}`;
  });
}

function* subscribe(parts: Surroundings, channel: string, stream: string): Story<Subscriber> {
  const subscription = { command: 'SUBSCRIBE', channel, isProxied: true } as const;
  const listener = new Subscriber(parts, subscription, parts.world.dice(stream));
  yield eventually(parts, 'C18', () => (listener.isSubscribed ? null : `${listener.name} fails`));
  return listener;
}

/** Writes the keys. A subscriber must get the events of all nodes. */
function* auditEvents(parts: Surroundings, keys: readonly string[]): Story {
  const { world } = parts;
  yield* ask(parts, PROXY, [['CONFIG', 'SET', 'notify-keyspace-events', 'E$']]);
  const listener = yield* subscribe(parts, '__keyevent@0__:set', 'audit/events');
  const mark = (one: SlotKeys): string[] => ['SET', one.named(MARK), one.named(MARK)];
  yield* writeInEachSlot(parts, mark);
  yield eventually(parts, 'C18', () => {
    // The proxy subscribes later at a node that has lately not answered it.
    for (const one of parts.slots) ownerOf(world, one.keys.slot)?.send([mark(one.keys)]);
    const missed = keys.find((key) => !listener.received.has(key));
    return missed === undefined ? null : `${listener.name} gets no event for ${missed}`;
  });
}

function* auditKeys(parts: Surroundings, keys: readonly string[]): Story {
  const expected: [readonly string[], Reply][] = [
    [['KEYS', ALL_KEYS], [...keys]],
    [['MGET', ...keys], [...keys]],
    [['EXISTS', ...keys], keys.length],
    [COUNT_KEYS, keys.length],
  ];
  const commands = expected.map(([words]) => words);
  const replies = yield* ask(parts, PROXY, commands);
  for (const [i, [words, result]] of expected.entries()) {
    const command = commandNamed(words[0].toLowerCase());
    const isRefused = words === COUNT_KEYS && replies[i] instanceof ReplyError;
    if (isRefused || meaningOf(command, replies[i]) === meaningOf(command, result)) continue;
    parts.fail('C18', `${words.join(' ')} gives ${textOf(replies[i])}, not ${textOf(result)}`);
  }
}

/** With the cursor in a double, as many clients keep it. */
function* auditScan(parts: Surroundings, keys: readonly string[]): Story {
  const line = parts.connect(PROXY);
  const found = new Set<Reply>();
  let hasEnded = false;
  const scan = (cursor: number, steps: number): void => {
    line.send([['SCAN', `${cursor}`, 'COUNT', '1']], (replies) => {
      const reply = replies?.[0];
      if (!Array.isArray(reply) || steps === SCAN_STEPS_MAX) return;
      for (const key of reply[1] as Reply[]) found.add(key);
      hasEnded = reply[0] === '0';
      if (!hasEnded) scan(Number(reply[0]), steps + 1);
    });
  };
  scan(0, 0);
  yield eventually(parts, 'C18', () => {
    if (!hasEnded) return 'a SCAN does not end';
    return keys.every((key) => found.has(key)) ? null : `a SCAN finds only ${[...found]}`;
  });
}

function* auditPublish(parts: Surroundings): Story {
  const { fail } = parts;
  const listener = yield* subscribe(parts, 'counted', 'audit/publish');
  listener.isSettled = true;
  for (let i = 0; i < PUBLISHERS; i++) {
    const [count] = yield* ask(parts, PROXY, [['PUBLISH', 'counted', `${i}`]]);
    if (count !== 1) fail('C18', `PUBLISH counts ${textOf(count)} subscribers, and there is one`);
  }
}

/** No other client writes, so a client that tries again after null would never end. */
function* auditWatch(parts: Surroundings, keys: readonly string[]): Story {
  const [first] = keys;
  const commands = keys.flatMap((key) => [['WATCH', key], ['MULTI'], ['GET', first], ['EXEC']]);
  const replies = yield* ask(parts, PROXY, commands);
  const number = replies.indexOf(null);
  if (number < 0) return;
  const watched = commands[number - 3].join(' ');
  parts.fail('C18', `after ${watched}, a transaction on ${first} is aborted without a cause`);
}
