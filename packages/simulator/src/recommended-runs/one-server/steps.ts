// The commands of the clients of S9, each with its model. A write leaves its own letter in the key, so the key shows how often
// each write has run, and in which order.

import type { Reply } from '@slotmesh/resp';
import type { Commands } from '../../applications/line.ts';
import type { Operation } from '../../durable-writes/data-types.ts';
import { textOf } from '../../judge/replies.ts';
import type { Dice } from '../../random.ts';
import { workWords } from '../../workload/scripts.ts';

const SCRIPT = "return redis.call('APPEND', KEYS[1], ARGV[1])";
const SCRIPT_SHA = '68014bf0cbd405594c3f62158602855af28788cb';
/** Each step takes {@link WORK_STEP_MS}, and its reads make the node look at its clock. The write comes before or after the steps. */
const SLOW_SCRIPT = `local length = ARGV[2] == 'first' and redis.call('APPEND', KEYS[1], ARGV[5])
for step = 1, tonumber(ARGV[1]) do
  redis.call(ARGV[3], ARGV[4])
  for i = 1, 5 do redis.call('GETRANGE', KEYS[1], 0, 0) end
end
return length or redis.call('APPEND', KEYS[1], ARGV[5])`;
const WORK_STEP_MS = 20;
const LETTERS = 'abcdefgh';
/** The two elements of a queue, as `stateOf` prints them. */
const BOTH = 'a, b';

/** What commands may do in a state: the next state, and the last reply. */
type Outcomes = (state: string) => readonly (readonly [next: string, reply: Reply])[];

/** A connection on which an EVAL has succeeded may use EVALSHA. */
export interface ScriptUser {
  readonly hasScript: boolean;
}

function step(commands: Commands, isWrite: boolean, outcomes: Outcomes): Operation {
  return {
    ...{ commands, isWrite },
    transition: (state) => outcomes(state).map(([next, reply]) => [next, textOf(reply)]),
  };
}

export function get(key: string): Operation {
  return step([['GET', key]], false, (state) => [[state, state || null]]);
}

export function append(key: string, letter: string, words: string[] = ['APPEND', key]): Operation {
  return step([[...words, letter]], true, (state) => [[state + letter, state.length + 1]]);
}

export function appendByScript(key: string): Operation {
  return append(key, 'a', ['EVAL', SCRIPT, '1', key]);
}

export function slowAppend(key: string, forMs: number, dice: Dice): Operation {
  const count = Math.min(Math.floor(forMs / WORK_STEP_MS), Number.MAX_SAFE_INTEGER);
  const args = [`${count}`, dice.pick(['first', 'last']), ...workWords(WORK_STEP_MS).map(String)];
  return append(key, 'a', ['EVAL', SLOW_SCRIPT, '1', key, ...args]);
}

function increment(key: string): Operation {
  return step([['INCR', key]], true, (state) => [[`${Number(state) + 1}`, Number(state) + 1]]);
}

function appendInAnyWay(key: string, letter: string, user: ScriptUser, dice: Dice): Operation {
  if (dice.chance(0.6)) return append(key, letter);
  const script = user.hasScript && dice.chance(0.7) ? ['EVALSHA', SCRIPT_SHA] : ['EVAL', SCRIPT];
  return append(key, letter, [...script, '1', key]);
}

/** Reads and writes that a client sends together. A read must not see a later write. */
export function pipeline(key: string, user: ScriptUser, dice: Dice): Operation[] {
  if (dice.chance(0.25)) return [get(key), increment(key), get(key)].slice(0, dice.between(2, 3));
  return Array.from({ length: dice.pick([1, 1, 2, 3, 6]) }, (_, i) =>
    i % 2 === 1 && dice.chance(0.6) ? get(key) : appendInAnyWay(key, LETTERS[i], user, dice),
  );
}

/** A full memory refuses the plain APPEND, and with it the whole transaction. */
export function transaction(key: string, user: ScriptUser, dice: Dice): Operation {
  const [first, second] = [append(key, 'a'), appendInAnyWay(key, 'b', user, dice)];
  const queued = [first, get(key), second].flatMap(({ commands }) => commands);
  return step([['MULTI'], ...queued, ['EXEC']], true, (state) => [
    [`${state}ab`, [state.length + 1, `${state}a`, state.length + 2]],
  ]);
}

export function watch(key: string): Operation {
  return step([['WATCH', key]], false, (state) => [[state, 'OK']]);
}

/** Follows a WATCH of the missing key. Null is a true reply if the transaction has not run: clients repeat it then. */
export function watchedTransaction(key: string): Operation {
  return step([['MULTI'], ['APPEND', key, 'a'], ['EXEC']], true, (state) =>
    state === ''
      ? [
          ['a', [1]],
          ['', null],
        ]
      : [[state, null]],
  );
}

/** The second element shows a pop that has run twice. */
export function push(key: string): Operation {
  return step([['RPUSH', key, 'a', 'b']], true, (state) => (state === '' ? [[BOTH, 2]] : []));
}

export function blockingPop(key: string, timeoutS: number): Operation {
  return step([['BLPOP', key, `${timeoutS}`]], true, (state) => [
    state === BOTH ? ['b', [key, 'a']] : [state, null],
  ]);
}

/** One character for each write that a queue in this state has seen. */
export function writesOfQueue(state: string): string {
  return state === '' ? '' : state === BOTH ? '+' : '+-';
}
