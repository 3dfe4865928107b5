import { MemoryKeyspace, NO_EXPIRY } from '@slotmesh/keyspace';
import { expect, test } from 'vitest';
import { KeyUpkeep } from '../../src/upkeep/key-upkeep.ts';
import { surroundings } from '../support/surroundings.ts';

const NEVER = Number.POSITIVE_INFINITY;

/** A keyspace with so many keys that have expired, and its upkeep. */
function upkeepOf(expiredKeys: number, expires: () => boolean = () => true) {
  const { time, hostTime, guard } = surroundings();
  const keyspace = new MemoryKeyspace({
    databases: 1,
    bySlot: false,
    hashKey: { low: 1, high: 2 },
  });
  const [database] = keyspace.databases;
  const fill = (count: number, expiryMs: number | typeof NO_EXPIRY): void => {
    for (let i = 0; i < count; i++) {
      const key = Buffer.from(`key:${i}`);
      database.setString(0, key, 0, key.length, 0, 4, expiryMs);
    }
  };
  fill(expiredKeys, hostTime.wallMs() - 1);
  const parts = { time: hostTime, keyspace, guard, expires };
  const upkeep = new KeyUpkeep({
    ...parts,
    expired: () => undefined,
    evict: () => false,
    limitGarbage: () => undefined,
    deleteLeavingKeys: () => 0,
  });
  return { time, keyspace, database, fill, upkeep };
}

test('goes on in slices until no expired key is left, then rests', () => {
  const { time, database, upkeep } = upkeepOf(5000);
  upkeep.run();
  expect(database.size).toBeGreaterThan(4000);
  time.advance(1000);
  expect(database.size).toBe(0);
  expect(time.nextMs).toBe(NEVER);
});

test('gives the memory of a deleted slot back, in slices', () => {
  const { time, keyspace, database, fill, upkeep } = upkeepOf(0);
  const emptyBytes = keyspace.usedBytes;
  fill(5000, NO_EXPIRY);
  const fullBytes = keyspace.usedBytes;
  expect(database.deleteSlot(0)).toBe(5000);
  upkeep.run();
  expect(keyspace.usedBytes).toBeLessThan(fullBytes);
  expect(keyspace.usedBytes).toBeGreaterThan((fullBytes + emptyBytes) / 2);
  time.advance(1000);
  expect(keyspace.usedBytes).toBe(emptyBytes);
  expect(time.nextMs).toBe(NEVER);
});

test('stops, and leaves keys alone that may not expire', () => {
  let expires = false;
  const { time, database, upkeep } = upkeepOf(5000, () => expires);
  upkeep.run();
  time.advance(1000);
  expect(database.size).toBe(5000);
  expires = true;
  upkeep.run();
  upkeep.stop();
  time.advance(1000);
  expect(database.size).toBeGreaterThan(4000);
});

test('closes the holes of a mass deletion only when that has ended', () => {
  const { time, keyspace, database, upkeep } = upkeepOf(0);
  const value = Buffer.alloc(1_000_000);
  const beat = () => {
    upkeep.beat();
    time.advance(100);
  };
  for (let i = 0; i < 40; i++) {
    database.setValue(0, Buffer.of(i), 0, 1, value, 0, value.length, NO_EXPIRY);
  }
  beat();
  for (let i = 0; i < 40; i += 4) {
    for (const key of [i, i + 1, i + 2]) database.delete(0, Buffer.of(key), 0, 1, 0);
    beat();
  }
  expect(upkeep.facts().compactedEntries).toBe(0);
  expect(keyspace.heldBytes).toBeGreaterThan(30_000_000);
  beat();
  expect(keyspace.heldBytes).toBeLessThan(16_000_000);
});
