import { expect, it } from 'vitest';
import { drawTypes } from '../../src/durable-writes/data-types.ts';
import { type Call, findViolation } from '../../src/durable-writes/linearizability.ts';
import { stream } from '../../src/random.ts';

const NEVER = Number.POSITIVE_INFINITY;

const set = (value: string, sentAt: number, endedAt: number): Call => {
  return {
    sentAt,
    endedAt,
    reply: endedAt === NEVER ? null : 'OK',
    transition: () => [[value, 'OK']],
  };
};
const get = (reply: string, sentAt: number, endedAt: number): Call => {
  return { sentAt, endedAt, reply, transition: (state) => [[state, state]] };
};

it.each<[string, Call[], boolean]>([
  ['a lost write', [set('a', 1, 2), get('', 3, 4)], false],
  ['a stale read', [set('a', 1, 2), set('b', 3, 4), get('a', 5, 6)], false],
  [
    'a read of a write that is lost later',
    [set('a', 1, NEVER), get('a', 2, 3), get('', 4, 5)],
    false,
  ],
  ['a read of the future', [get('a', 1, 2), set('a', 3, 4)], false],
  ['a read beside a write', [set('a', 1, 4), get('', 2, 3)], true],
  ['a write without a reply that never happens', [set('a', 1, NEVER), get('', 2, 3)], true],
  ['one that happens late', [set('a', 1, NEVER), set('b', 2, 3), get('a', 4, 5)], true],
])('%s', (_, calls, isLinearizable) => {
  expect(findViolation(calls) === null).toBe(isLinearizable);
});

/** The definition: tries every order. */
function hasOrder(calls: readonly Call[], state = ''): boolean {
  if (calls.every(({ endedAt }) => endedAt === NEVER)) return true;
  return calls.some((call) => {
    if (calls.some(({ endedAt }) => endedAt < call.sentAt)) return false;
    const rest = calls.filter((one) => one !== call);
    return call.transition(state).some(([next, reply]) => {
      return (call.reply ?? reply) === reply && hasOrder(rest, next);
    });
  });
}

it('agrees with a search of all orders', () => {
  const dice = stream(1, 'histories');
  const verdicts = Array.from({ length: 1000 }, () => {
    const type = dice.pick(drawTypes(dice));
    const times = dice.shuffle(Array.from({ length: 12 }, (_, i) => i));
    let state = '';
    // The replies are those of one order, which the times may or may not allow.
    const calls = Array.from({ length: 6 }, (_, i): Call => {
      const { transition } = dice.chance(0.3) ? type.read('k') : type.draw('k', `${i};`, dice);
      const [next, reply] = dice.pick(transition(state));
      const [sentAt, endedAt] = times.slice(2 * i, 2 * i + 2).sort((a, b) => a - b);
      state = next;
      if (dice.chance(0.2)) return { transition, sentAt, endedAt: NEVER, reply: null };
      return { transition, sentAt, endedAt, reply };
    });
    expect(findViolation(calls) === null).toBe(hasOrder(calls));
    return hasOrder(calls);
  });
  for (const verdict of [true, false]) {
    expect(verdicts.filter((one) => one === verdict).length).toBeGreaterThan(200);
  }
});
