import { expect, it } from 'vitest';
import { isLater, isOfShard, stampedId } from '../../src/copies/history-stamp.ts';

const [SHARD, OTHER, RANDOM] = ['a', 'b', 'f'].map((digit) => digit.repeat(40));
const idAt = (configEpoch: number, wallMs: number, formerId: string | null = null) =>
  stampedId(RANDOM, { shardId: SHARD, configEpoch, wallMs }, formerId);

it('orders histories by the epoch, and then by the time', () => {
  expect(isLater(idAt(2, 5), idAt(1, 9), SHARD)).toBe(true);
  expect(isLater(idAt(1, 9), idAt(2, 5), SHARD)).toBe(false);
  expect(isLater(idAt(1, 256), idAt(1, 255), SHARD)).toBe(true);
  expect(isLater(idAt(1, 5), idAt(1, 5), SHARD)).toBe(false);
});

it('puts a history after the one that it continues, although the clock was set back', () => {
  expect(isLater(idAt(1, 5, idAt(1, 900)), idAt(1, 900), SHARD)).toBe(true);
});

it('does not order the ids of other shards and other servers', () => {
  expect(isOfShard(idAt(1, 1), OTHER)).toBe(false);
  expect(isLater(idAt(2, 1), idAt(1, 1), OTHER)).toBe(false);
  expect(isLater(RANDOM, idAt(1, 1), SHARD)).toBe(false);
  expect(isLater(idAt(1, 1), '0'.repeat(40), SHARD)).toBe(false);
});

it('makes a valid id of any epoch and time', () => {
  expect(idAt(Number.MAX_SAFE_INTEGER, -1.5)).toMatch(/^[0-9a-f]{40}$/);
});
