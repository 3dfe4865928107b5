// What clients do with a key, and the model of each operation. The models share no code with the server. Values are unique, so a reply
// tells which writes it has seen.

import { type Reply, ReplyError } from '@slotmesh/resp';
import type { Commands } from '../applications/line.ts';
import { textOf } from '../judge/replies.ts';
import type { Dice } from '../random.ts';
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

const APPEND_AND_PUBLISH = `local lengths = {redis.call('APPEND', KEYS[1], ARGV[1]), redis.call('APPEND', KEYS[2], ARGV[1])}
redis.call('PUBLISH', '${CHANNEL}', ARGV[1])
return lengths`;

/** Two strings that only grow. Transactions and scripts append to both. */
const LOGS: DataType = {
  read: (key) => read(['MGET', key, `${key}'`], (state) => logsOf(state).map(orNull)),
  draw(key, value, dice) {
    const both: Step = (old) => {
      const logs = logsOf(old).map((log) => log + value);
      return [logs.join('|'), logs.map(({ length }) => length)];
    };
    const first: Step = (old) => {
      const [log, other] = logsOf(old);
      return [`${log}${value}|${other}`, log.length + value.length];
    };
    const appends = [key, `${key}'`].map((one) => ['APPEND', one, value]);
    const operation = dice.pick([
      () => write([appends[0]], first),
      () => write([['MULTI'], ...appends, ['EXEC']], both),
      () => write([['EVAL', APPEND_AND_PUBLISH, '2', key, `${key}'`, value]], both),
    ])();
    return { ...operation, trace: value };
  },
};

function logsOf(state: string): string[] {
  return (state || '|').split('|');
}

/** Logs forget nothing, so each slot has them, and one of the others. */
export function drawTypes(dice: Dice): DataType[] {
  return [LOGS, dice.pick([REGISTER, REGISTER, QUEUE, COUNTER])];
}
