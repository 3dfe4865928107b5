import { VirtualProcess, VirtualTime } from '@slotmesh/memory-host';
import { beforeEach, expect, it } from 'vitest';
import { all, delay, startTask, type Task, waitFor } from '../src/runtime/task.ts';
import { Turn } from '../src/runtime/turn.ts';

let time: VirtualTime;
let turn: Turn;
let seen: unknown[];
const note = (value: unknown): void => void seen.push(value);

beforeEach(() => {
  time = new VirtualTime();
  turn = new Turn(new VirtualProcess(time));
  seen = [];
});

function* after(delayMs: number, outcome: string | Error): Task<string> {
  yield* delay(delayMs);
  if (outcome instanceof Error) throw outcome;
  return outcome;
}

it('resumes once, and not inside the callback that ends the wait', () => {
  const task = waitFor<string>((resume, fail) => {
    resume('first');
    resume('second');
    fail(new Error('third'));
  });
  startTask(turn, task, note, note);
  expect(seen).toEqual([]);
  time.advance(1);
  expect(seen).toEqual(['first']);
});

it('runs tasks side by side, and keeps the order of their results', () => {
  startTask(turn, all([after(30, 'slow'), after(20, 'quick')]), note);
  startTask(turn, all([]), note);
  time.advance(31);
  expect(seen).toEqual([[], ['slow', 'quick']]);
});

it('reports only the first error of several tasks', () => {
  const [early, late] = [new Error('early'), new Error('late')];
  startTask(turn, all([after(20, late), after(10, early), after(30, 'fine')]), note, note);
  time.advance(100);
  expect(seen).toEqual([early]);
});

it('gives the task an error that is thrown when a wait begins', () => {
  const error = new Error('cannot connect');
  const task = waitFor(() => {
    throw error;
  });
  startTask(turn, task, () => note('done'), note);
  time.advance(1);
  expect(seen).toEqual([error]);
});
