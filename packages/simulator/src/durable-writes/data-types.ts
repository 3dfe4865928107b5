// What clients do with a key, and the model of each operation. The models share no code with the server. Values are unique, so a reply
// tells which writes it has seen.

import { type Reply, ReplyError } from '@slotmesh/resp';
import type { Commands } from '../applications/line.ts';
import { textOf } from '../judge/replies.ts';
import type { Dice } from '../random.ts';
import { workWords } from '../workload/scripts.ts';
import type { Transition } from './linearizability.ts';

export interface Operation {
  /** The last reply counts. */
  readonly commands: Commands;
  readonly isWrite: boolean;
  readonly transition: Transition;
  /** The key has this text from then on. */
  readonly trace?: string;
}

export interface DataType {
  /** Shows the whole state. */
  read(key: string): Operation;
  /** `value` is unique. */
  draw(key: string, value: string, dice: Dice): Operation;
}

/** Scripts publish the values that they write here. */
export const CHANNEL = 'written';

type Step = (state: string) => readonly [next: string, reply: Reply];

/** Values that begin with it have a time to live. The model has no clock: they may expire at any time, and never return. */
const VOLATILE = '~';

function write(commands: Commands, step: Step): Operation {
  const transition: Transition = (state) =>
    (state.startsWith(VOLATILE) ? [state, ''] : [state]).map((one) => {
      const [next, reply] = step(one);
      return [next, textOf(reply)];
    });
  return { commands, isWrite: true, transition };
}

function read(words: readonly string[], reply: (state: string) => Reply): Operation {
  return { ...write([words], (state) => [state, reply(state)]), isWrite: false };
}

const orNull = (state: string): string | null => (state === '' ? null : state);

/** A string that is replaced, deleted, and taken as a lock. */
const REGISTER: DataType = {
  read: (key) => read(['GET', key], orNull),
  draw(key, value, dice) {
    const setIfMissing = (text: string, ...options: string[]): Operation =>
      write([['SET', key, text, 'NX', ...options]], (old) => (old ? [old, null] : [text, 'OK']));
    return dice.pick([
      () => write([['SET', key, value]], () => [value, 'OK']),
      () => write([['SET', key, value, 'GET']], (old) => [value, orNull(old)]),
      () => write([['GETDEL', key]], (old) => ['', orNull(old)]),
      () => setIfMissing(value),
      () => setIfMissing(VOLATILE + value, 'PX', `${Math.round(dice.logarithmic(20, 3000))}`),
      () => read(['EXISTS', key], (state) => Number(state !== '')),
      () => read(['EVAL_RO', "return redis.call('GET', KEYS[1])", '1', key], orNull),
    ])();
  },
};

const COUNTER: DataType = {
  read: REGISTER.read,
  draw(key, _value, dice) {
    const by = dice.between(1, 1000);
    return write([['INCRBY', key, `${by}`]], (old) => [`${Number(old) + by}`, Number(old) + by]);
  },
};

const WRONG_TYPE = new ReplyError(
  'WRONGTYPE Operation against a key holding the wrong kind of value',
);

const elementsOf = (state: string): string[] => (state === '' ? [] : state.split(','));

const QUEUE: DataType = {
  read: (key) => read(['LRANGE', key, '0', '-1'], elementsOf),
  draw(key, value, dice) {
    const push = (): Operation =>
      write([['RPUSH', key, value]], (old) => {
        const elements = [...elementsOf(old), value];
        return [elements.join(), elements.length];
      });
    const pop = (words: readonly string[], replyTo: (element: string) => Reply): Operation =>
      write([words], (old) => {
        const [first, ...rest] = elementsOf(old);
        return [rest.join(), first === undefined ? null : replyTo(first)];
      });
    return dice.pick([
      ...[push, push, push],
      () => pop(['LPOP', key], (element) => element),
      () => pop(['BLPOP', key, dice.pick(['0.05', '0.5'])], (element) => [key, element]),
      () => read(['GET', key], (state) => (state === '' ? null : WRONG_TYPE)),
    ])();
  },
};

/** Keys that end with this have their second log in another slot. */
export const ACROSS_SLOTS = '/';

function secondOf(key: string): string {
  return key.endsWith(ACROSS_SLOTS) ? key.replace('}', "'}") : `${key}'`;
}

/** Further arguments are a command that takes time. The loops around it make the node look at its clock. */
const APPEND_AND_PUBLISH = `local first = redis.call('APPEND', KEYS[1], ARGV[1])
if ARGV[2] then
  for i = 1, 110000 do end
  redis.call(ARGV[2], ARGV[3])
  for i = 1, 110000 do end
end
local second = redis.call('APPEND', KEYS[2], ARGV[1])
redis.call('PUBLISH', '${CHANNEL}', ARGV[1])
return {first, second}`;

function appendToBoth(value: string, commands: Commands): Operation {
  const operation = write(commands, (old) => {
    const logs = logsOf(old).map((log) => log + value);
    return [logs.join('|'), logs.map(({ length }) => length)];
  });
  return { ...operation, trace: value };
}

/** A script for {@link LOGS}. It takes `workMs` between its two writes. */
export function appendByScript(key: string, value: string, workMs = 0): Operation {
  const work = workMs === 0 ? [] : workWords(workMs).map(String);
  return appendToBoth(value, [
    ['EVAL', APPEND_AND_PUBLISH, '2', key, secondOf(key), value, ...work],
  ]);
}

/** Two strings that only grow. Transactions and scripts append to both. */
export const LOGS: DataType = {
  read: (key) => read(['MGET', key, secondOf(key)], (state) => logsOf(state).map(orNull)),
  draw(key, value, dice) {
    const appends = [key, secondOf(key)].map((one) => ['APPEND', one, value]);
    const appendToFirst: Step = (old) => {
      const [log, other] = logsOf(old);
      return [`${log}${value}|${other}`, log.length + value.length];
    };
    return dice.pick([
      () => ({ ...write([appends[0]], appendToFirst), trace: value }),
      () => appendToBoth(value, [['MULTI'], ...appends, ['EXEC']]),
      () => appendByScript(key, value),
    ])();
  },
};

function logsOf(state: string): string[] {
  return (state || '|').split('|');
}

/** Logs forget nothing, so each slot has them, and one of the others. */
export function drawTypes(dice: Dice): DataType[] {
  return [LOGS, dice.pick([REGISTER, REGISTER, QUEUE, COUNTER])];
}
