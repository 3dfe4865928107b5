// When the primary `a` asks for a successor.

import { expect, it } from 'vitest';
import { FIRST_WAIT_FACTOR } from '../src/limits.ts';
import { Driver, leader } from './driver.ts';
import { OPTIONS, recordOf } from './fixtures.ts';

const { downAfterMs, memberTimeoutMs } = OPTIONS;

/** Whether it has resigned after this much more time. */
function resigns(a: Driver, ms: number): boolean {
  a.wait(ms);
  return a.sent('resign').length > 0;
}

it('resigns once it is down for lack of keepers', () => {
  const a = leader();
  a.write(9);
  expect([resigns(a, downAfterMs - 100), resigns(a, 500)]).toEqual([false, true]);
});

it('waits longer for the keepers if it has never served', () => {
  const a = new Driver('a');
  const patienceMs = FIRST_WAIT_FACTOR * downAfterMs;
  expect([resigns(a, patienceMs - 100), resigns(a, 500)]).toEqual([false, true]);
});

it.each([
  [false, true],
  [true, false],
])(
  'resigns if no better copy has won long after it stepped down; one loads: %s',
  (loads, isDue) => {
    const a = leader({ facts: { isLoading: () => loads } });
    a.electionFacts.hasSteppedDown = () => true;
    const patienceMs = FIRST_WAIT_FACTOR * downAfterMs;
    expect([resigns(a, patienceMs - 100), resigns(a, 500)]).toEqual([false, isDue]);
  },
);

it('resigns at once if it is no member', () => {
  const a = new Driver('a', { records: [recordOf({ leader: 'b', members: 'bc' })] });
  expect(resigns(a, 100)).toBe(true);
});

it('resigns when its disk has failed for longer than a member may be late', () => {
  const a = leader();
  a.electionFacts.isDiskFailing = () => true;
  expect([resigns(a, memberTimeoutMs), resigns(a, 100)]).toEqual([false, true]);
});

it.each([
  [1, true],
  [2, false],
])(
  'resigns for two late replicas only if a successor could have the minimum of %i',
  (replicasMin, isDue) => {
    const others = () => ['b', 'c'];
    const a = leader({ replicasMin, facts: { replicas: others, reachableNodes: others } });
    a.write(9);
    expect(resigns(a, 2 * downAfterMs)).toBe(isDue);
  },
);

it.each([
  [['b'], true],
  [[], false],
])('resigns below its minimum if it reaches one of two replicas: %j', (reached, isDue) => {
  const facts = { replicas: () => ['b', 'c'], reachableNodes: () => [...reached, 'k'] };
  const a = leader({ replicasMin: 1, facts, records: [recordOf({ keepers: 'abk' })] });
  a.write(9);
  a.wait(2 * downAfterMs);
  expect([a.machine.stall?.cause, resigns(a, 500)]).toEqual(['min-replicas', isDue]);
});
