// Copies of a message from two nodes, and equal messages that are no copies.

import { MemoryBudget } from '@slotmesh/machine';
import { VirtualProcess, VirtualTime } from '@slotmesh/memory-host';
import { expect, it } from 'vitest';
import { RepeatedMessages } from '../src/pubsub/repeated-messages.ts';
import type { SubscriptionLink } from '../src/pubsub/subscription-link.ts';
import { utf8Bytes } from '../src/runtime/bytes.ts';
import { ClientMemory } from '../src/runtime/client-memory.ts';
import { startTask } from '../src/runtime/task.ts';
import { Turn } from '../src/runtime/turn.ts';

const TICK = utf8Bytes('tick');

/** A move from one link to another, of which the old node has sent a message. The new node answers PING when the test says so. */
function beginMove() {
  const clock = new VirtualTime();
  const time = new VirtualProcess(clock);
  const pings: (() => void)[] = [];
  const [former, next] = [
    {},
    { ping: (done: () => void) => pings.push(done) },
  ] as unknown as SubscriptionLink[];
  const repeated = new RepeatedMessages(time, new ClientMemory(new MemoryBudget()));
  repeated.beginMove();
  expect(repeated.isRepeated(former, TICK, 0, TICK.length)).toBe(false);
  return {
    clock,
    repeated,
    end: () => startTask(new Turn(time), repeated.endMove([next])),
    answer() {
      pings.shift()?.();
      clock.advance(10_000);
    },
    isCopy: () => repeated.isRepeated(next, TICK, 0, TICK.length),
  };
}

it.each([
  [0, true],
  [1, true],
  [2, false],
])('after %i answers of the new node, an equal message is a copy: %s', (count, expected) => {
  const { clock, end, answer, isCopy } = beginMove();
  end();
  clock.advance(10_000);
  for (let i = 0; i < count; i++) answer();
  expect(isCopy()).toBe(expected);
});

it('the end of a move does not end the next one', () => {
  const { repeated, end, answer, isCopy } = beginMove();
  end();
  answer();
  repeated.beginMove();
  answer();
  expect(isCopy()).toBe(true);
});

it.each([
  [100, true],
  [1000, false],
])('when a move fails %i ms after a message, an equal one is a copy: %s', (laterMs, expected) => {
  const { clock, repeated, isCopy } = beginMove();
  clock.advance(laterMs);
  repeated.moveFailed();
  expect(isCopy()).toBe(expected);
});
