import { expect, it } from 'vitest';
import { AcceptPriority } from '../src/accept-priority.ts';

/** A server whose clients keep it busy. Returns the rounds in which a turn has ended. Each round takes 1 ms. */
function turnsWith(acceptingRounds: number, rounds: number) {
  const tasks: (() => void)[] = [];
  const ended: number[] = [];
  let round = 0;
  let isScheduled = false;
  const priority = new AcceptPriority({ soon: (task) => tasks.push(task), cpuMs: () => round });
  const endTurn = () => {
    isScheduled = false;
    ended.push(round);
  };
  for (; round < rounds; round++) {
    if (round < acceptingRounds) priority.noteAccept();
    if (!isScheduled && !priority.delays(endTurn)) tasks.push(endTurn);
    isScheduled = true;
    for (const task of tasks.splice(0)) task();
  }
  return ended;
}

it('delays nothing for a single connection', () => {
  expect(turnsWith(1, 4)).toEqual([0, 1, 2, 3]);
});

it('puts turns off until the queue is empty', () => {
  expect(turnsWith(4, 8)).toEqual([0, 1, 5, 6, 7]);
});

it('still ends turns under an endless flood of connections', () => {
  expect(turnsWith(20, 20)).toEqual([0, 1, 7, 13, 19]);
});
