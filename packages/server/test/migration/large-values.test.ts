// Values that exceed the limits of the target, and slots with many keys, on their way to a node with a replica.

import { describe, expect, it } from 'vitest';
import { keyOf, Moving, SOURCE, TARGET } from '../support/moving.ts';

const KEY = keyOf(0, 0);
const MEGABYTE = 2 ** 20;

function lowerLimits(moving: Moving): void {
  for (const node of moving.cluster.nodes.keys()) {
    const limits = ['proto-max-bulk-len', '1mb', 'client-query-buffer-limit', '1mb'];
    expect(moving.call(node, 'CONFIG', 'SET', ...limits)).toBe('OK');
  }
}

function fill(moving: Moving, count: number): void {
  const script = `for i = 1, ${count} do redis.call('SET', KEYS[1] .. i, i) end`;
  expect(moving.call(SOURCE, 'EVAL', script, '1', KEY)).toBeNull();
}

describe('values above proto-max-bulk-len', () => {
  it('move atomically, also if the connection breaks between their parts', () => {
    const moving = new Moving(1, 2);
    const keys = [KEY, keyOf(0, 1)];
    moving.call(SOURCE, 'SETRANGE', keys[0], `${2 * MEGABYTE}`, 'end');
    moving.call(SOURCE, 'PEXPIREAT', keys[0], '4102444800000');
    moving.call(SOURCE, 'HSET', keys[1], 'field', 'abc'.repeat(MEGABYTE));
    const digests = moving.call(SOURCE, 'DEBUG', 'DIGEST-VALUE', ...keys);
    lowerLimits(moving);
    moving.migrate(0);
    let breaks = 0;
    for (let i = 0; i < 1000 && moving.latest(SOURCE).state !== 'success'; i++) {
      moving.cluster.advance(2);
      if (Number(moving.latest(SOURCE).bytes_done) > (breaks + 1) * 1.5 * MEGABYTE) {
        moving.breakConnection();
        breaks++;
      }
    }
    expect(moving.until('success', 'failed')).toMatchObject({ state: 'success' });
    expect(breaks).toBeGreaterThanOrEqual(2);
    moving.cluster.advance(100);
    for (const node of [TARGET, moving.replicaOf(TARGET)]) {
      expect(moving.call(node, 'DEBUG', 'DIGEST-VALUE', ...keys)).toEqual(digests);
    }
    expect(moving.call(TARGET, 'PEXPIRETIME', keys[0])).toBe(4102444800000);
  });

  it('stay where they are after MIGRATE, whose error names the remedy', () => {
    const moving = new Moving();
    moving.call(SOURCE, 'CONFIG', 'SET', 'rdbcompression', 'no');
    moving.call(SOURCE, 'SETRANGE', KEY, `${2 * MEGABYTE}`, 'x');
    lowerLimits(moving);
    moving.call(TARGET, 'CLUSTER', 'SETSLOT', '0', 'IMPORTING', moving.id(SOURCE));
    const { address } = moving.cluster.nodes[TARGET];
    expect(moving.call(SOURCE, 'MIGRATE', address, '6379', KEY, '0', '500')).toMatch(
      /A value takes \d+ bytes.*proto-max-bulk-len.*CLUSTER MIGRATESLOTS/,
    );
    expect(moving.call(SOURCE, 'STRLEN', KEY)).toBe(2 * MEGABYTE + 1);
  });
});

it('deletes the many keys of a failed import in slices, and takes the slot again afterwards', () => {
  const moving = new Moving(1);
  const count = 6000;
  fill(moving, count);
  const keysAt = (node: number) =>
    moving.cluster.nodes[node].server.keyspace.databases[0].countInSlot(0);
  const replica = moving.replicaOf(TARGET);
  moving.call(SOURCE, 'DEBUG', 'SLOTMIGRATION', 'PREVENT-PAUSE', '1');
  moving.migrate(0);
  moving.until('waiting-to-pause');
  moving.call(SOURCE, 'CLUSTER', 'CANCELSLOTMIGRATIONS');
  while (moving.latest(TARGET).state !== 'failed') moving.cluster.advance(1);
  expect(keysAt(TARGET)).toBeGreaterThan(0);
  expect([TARGET, replica].map((node) => moving.call(node, 'DBSIZE'))).toEqual([0, 0]);
  moving.call(SOURCE, 'DEL', `${KEY}1`);
  moving.call(SOURCE, 'DEBUG', 'SLOTMIGRATION', 'PREVENT-PAUSE', '0');
  moving.migrate(0);
  expect(moving.until('success', 'failed').state).toBe('success');
  moving.cluster.advance(500);
  expect([TARGET, replica].map((node) => moving.call(node, 'DBSIZE'))).toEqual([
    count - 1,
    count - 1,
  ]);
});

it('lists any number of the keys of a slot', () => {
  const moving = new Moving();
  fill(moving, 2500);
  const listed = (limit: number) =>
    new Set(moving.call(SOURCE, 'CLUSTER', 'GETKEYSINSLOT', '0', `${limit}`) as string[]).size;
  expect([0, 1, 1500, 2 ** 40].map(listed)).toEqual([0, 1, 1500, 2500]);
});
