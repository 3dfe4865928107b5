// Values that are not strings: their types, their memory, their release, and moving them without a copy.

import { BufferCell, releaseTrees, Sets, shareTrees } from '@slotmesh/collections';
import { keySlot } from '@slotmesh/crc16-slots';
import { beforeEach, describe, expect, test } from 'vitest';
import {
  type Database,
  DEFAULT_MEMORY_LIMIT,
  MemoryKeyspace,
  NO_EXPIRY,
  ValueKind,
} from '../src/index.ts';
import { bytesOf, latin1 } from './support/model-keyspace.ts';

const MEMBERS = 5000;

let keyspace: MemoryKeyspace;
let database: Database;
let emptyBytes: number;

beforeEach(() => {
  const hashKey = { low: 0x1234, high: 0x5678 };
  keyspace = new MemoryKeyspace({ databases: 2, bySlot: true, hashKey });
  [database] = keyspace.databases;
  // An expiry is set and removed once: the heap keeps one chunk.
  setString('x', 'x', 1);
  expect(keyspace.expireCycle(2, 1)).toBe(1);
  emptyBytes = keyspace.usedBytes;
});

const slotOf = (key: string): number => keySlot(bytesOf(key));

function setString(key: string, value: string, expireAtMs = NO_EXPIRY): void {
  const bytes = bytesOf(key + value);
  database.setString(slotOf(key), bytes, 0, key.length, key.length, bytes.length, expireAtMs);
}

/** Stores a set of the members `m0`, `m1`..., each with `suffix`. */
function setMembers(key: string, count: number, expireAtMs = NO_EXPIRY, suffix = ''): void {
  const { sets } = keyspace.collections;
  const cell = new BufferCell();
  sets.create(cell);
  for (let i = 0; i < count; i++) addMember(`m${i}${suffix}`);
  const { bytes, start, end } = cell;
  const { set } = ValueKind;
  const name = bytesOf(key);
  database.setCollection(slotOf(key), name, 0, name.length, set, bytes, start, end, expireAtMs);
}

function addMember(member: string): void {
  keyspace.collections.sets.add(bytesOf(member), 0, member.length);
}

function openFound(): Sets {
  const { sets } = keyspace.collections;
  sets.open(database.foundCell);
  return sets;
}

const memberOf = ({ memberBytes, memberStart, memberEnd }: Sets): string =>
  latin1(memberBytes.subarray(memberStart, memberEnd));

function find(key: string, nowMs = 0, from = database): boolean {
  return from.find(slotOf(key), bytesOf(key), 0, key.length, nowMs);
}

function rename(key: string, to: string, target = database): void {
  const value = database.detach(slotOf(key), bytesOf(key), 0, key.length, 0);
  if (value === null) throw new Error('the key is missing');
  target.attach(slotOf(to), bytesOf(to), 0, to.length, value);
}

function reclaimAll(): void {
  while (keyspace.reclaim(1000) > 0);
}

const foundValue = (): string =>
  latin1(database.foundBytes.subarray(database.foundStart, database.foundEnd));

describe('small values of every kind', () => {
  for (const [type, kind] of Object.entries(ValueKind)) {
    test(`${type}: the type stays the same when the value changes`, () => {
      const bytes = bytesOf('key<value>');
      const slot = slotOf('key');
      database.setCollection(slot, bytes, 0, 3, kind, bytes, 4, 9, NO_EXPIRY);
      const expectValue = (value: string): void => {
        expect(find('key')).toBe(true);
        expect([database.foundKind, database.foundType]).toEqual([kind, type]);
        expect(foundValue() === value).toBe(true);
      };
      expectValue('value');
      // The first expiry needs a larger block, and a long value does not fit into any block.
      database.setExpiry(slot, bytes, 0, 3, 1000, 0);
      expectValue('value');
      database.reshape(slot, bytes, 0, 3, 20_000, 0);
      expectValue('value'.padEnd(20_000, '\0'));
      database.reshape(slot, bytes, 0, 3, 2, 0);
      expectValue('va');
      expect(database.foundExpireAtMs).toBe(1000);
      const types: string[] = [];
      database.scan(0n, 10, -1, 0, (_key, found) => types.push(found));
      database.snapshot(null, (entry) => types.push(entry.type)).step(10);
      expect(types).toEqual([type, type]);
      setString('key', 'text');
      find('key');
      expect(database.foundType).toBe('string');
    });
  }
});

describe('the memory of a large collection', () => {
  test('is counted as it changes, for the keyspace and for the key', () => {
    setMembers('key', MEMBERS);
    const { usedBytes } = keyspace;
    expect(usedBytes).toBeGreaterThan(emptyBytes + MEMBERS * 10);
    find('key');
    const { foundMemoryBytes } = database;
    expect(foundMemoryBytes).toBeGreaterThan(MEMBERS * 10);
    const sets = openFound();
    for (let i = 0; i < MEMBERS; i++) addMember(`more${i}`);
    const grown = keyspace.usedBytes - usedBytes;
    expect(grown).toBeGreaterThan(MEMBERS * 10);
    expect(database.foundMemoryBytes - foundMemoryBytes).toBe(grown);
    for (let i = 0; i < MEMBERS; i++) sets.remove(bytesOf(`more${i}`), 0, `more${i}`.length);
    expect(keyspace.usedBytes).toBeLessThan(usedBytes + grown / 2);
  });

  test('causes eviction above the limit', () => {
    setMembers('key', 1, 1_000_000);
    setString('other', 'value');
    const maxMemoryBytes = keyspace.usedBytes + 1000;
    keyspace.memoryLimit = { ...DEFAULT_MEMORY_LIMIT, maxMemoryBytes, policy: 'volatile-ttl' };
    expect(keyspace.ensureRoom(0)).toBe(true);
    expect(find('key')).toBe(true);
    openFound();
    for (let i = 1; i < MEMBERS; i++) addMember(`m${i}`);
    expect(keyspace.ensureRoom(0)).toBe(true);
    expect([find('key'), find('other')]).toEqual([false, true]);
    // The memory of evicted values is freed before another key is evicted.
    while (keyspace.usedBytes > maxMemoryBytes) expect(keyspace.ensureRoom(0)).toBe(true);
    expect(keyspace.evictedCount).toBe(1);
  });

  test('is shared by copies until they change', () => {
    setMembers('key', MEMBERS);
    const { usedBytes } = keyspace;
    find('key');
    database.copyFound(slotOf('copy'), bytesOf('copy'), 0, 4, database);
    expect(keyspace.usedBytes - usedBytes).toBeLessThan(100);
    find('copy');
    openFound().remove(bytesOf('m1'), 0, 2);
    expect(keyspace.usedBytes - usedBytes).toBeLessThan(15_000);
    find('key');
    expect(openFound().count).toBe(MEMBERS);
    for (const key of ['key', 'copy']) {
      expect(keyspace.usedBytes).toBeGreaterThan(emptyBytes + MEMBERS * 10);
      database.delete(slotOf(key), bytesOf(key), 0, key.length, 0);
      reclaimAll();
    }
    expect(keyspace.usedBytes).toBe(emptyBytes);
  });
});

const REMOVALS: Readonly<Record<string, (key: string) => void>> = {
  'its key is deleted': (key) => database.delete(slotOf(key), bytesOf(key), 0, key.length, 0),
  'its key gets another value': (key) => setString(key, ''),
  'its key expires, and is met': (key) => find(key, 2_000_000),
  'its key expires in the cycle': () => keyspace.expireCycle(2_000_000, 10),
  'its slot is deleted': (key) => database.deleteSlot(slotOf(key)),
  'its database is emptied': () => database.clear(),
  'another key is renamed to it': (key) => {
    setString('other', '');
    rename('other', key);
  },
};

describe('a large collection is released in slices where', () => {
  for (const [what, remove] of Object.entries(REMOVALS)) {
    test(what, () => {
      setMembers('key', MEMBERS, 1_000_000, 'x'.repeat(500));
      const { usedBytes } = keyspace;
      remove('key');
      expect(keyspace.usedBytes).toBeGreaterThan(usedBytes - 1000);
      let slices = 0;
      for (let before = usedBytes; keyspace.reclaim(20) > 0; slices++) {
        expect(before - keyspace.usedBytes).toBeLessThan(200 * 4096);
        before = keyspace.usedBytes;
      }
      expect(slices).toBeGreaterThan(3);
      database.delete(slotOf('key'), bytesOf('key'), 0, 3, 0);
      expect(keyspace.usedBytes).toBe(emptyBytes);
    });
  }
});

test('a large collection of a snapshot is read in slices, while it changes and is deleted', () => {
  setMembers('key', MEMBERS);
  const { blocks } = keyspace.collections;
  const image = new BufferCell();
  const snapshot = database.snapshot(null, ({ valueBytes, valueStart, valueEnd }) => {
    shareTrees(blocks, valueBytes, valueStart);
    image.show(valueBytes.slice(valueStart, valueEnd), 0, valueEnd - valueStart);
  });
  find('key');
  openFound();
  addMember('late');
  const reader = new Sets(keyspace.collections);
  reader.open(image);
  expect(reader.count).toBe(MEMBERS);
  const seen = new Set<string>();
  for (let i = 0; i < MEMBERS; i += 100) {
    let more = reader.seek(i);
    for (let j = 0; j < 100 && more; j++, more = reader.next()) seen.add(memberOf(reader));
    if (i === 2000) database.delete(slotOf('key'), bytesOf('key'), 0, 3, 0);
    if (i >= 2000) continue;
    const sets = openFound();
    for (let j = 0; j < 10; j++) sets.remove(bytesOf(`m${i + j}`), 0, `m${i + j}`.length);
  }
  expect(seen.size).toBe(MEMBERS);
  expect(seen.has('late')).toBe(false);
  expect(snapshot.step(10)).toBe(false);
  reclaimAll();
  expect(keyspace.usedBytes).toBeGreaterThan(emptyBytes + MEMBERS * 10);
  releaseTrees(blocks, image.bytes, 0);
  reclaimAll();
  expect(keyspace.usedBytes).toBe(emptyBytes);
});

describe('an emptied database counts as used memory while a snapshot of it is open', () => {
  for (const kind of ['strings', 'strings and a large set']) {
    test(`with ${kind}`, () => {
      for (let i = 0; i < 1000; i++) setString(`key${i}`, 'value'.repeat(100));
      if (kind !== 'strings') setMembers('set', MEMBERS);
      const { size } = database;
      const { usedBytes, heldBytes } = keyspace;
      let seen = 0;
      const snapshot = database.snapshot(null, () => seen++);
      const another = database.snapshot(null, () => undefined);
      expect(database.clear()).toBe(size);
      expect(database.size).toBe(0);
      expect(keyspace.usedBytes).toBeGreaterThanOrEqual(usedBytes);
      expect(keyspace.heldBytes).toBeGreaterThanOrEqual(heldBytes);
      while (snapshot.step(100));
      another.close();
      expect(seen).toBe(size);
      reclaimAll();
      expect(keyspace.usedBytes).toBeLessThan(emptyBytes + 1000);
    });
  }
});

describe('a value that changes its key', () => {
  test('is not copied if it is large, also into another database', () => {
    setString('from', 'x'.repeat(1_000_000), 5000);
    find('from');
    const { buffer } = database.foundBytes;
    const { usedBytes } = keyspace;
    rename('from', 'to');
    expect([find('from'), find('to')]).toEqual([false, true]);
    expect(database.foundBytes.buffer).toBe(buffer);
    expect(database.foundExpireAtMs).toBe(5000);
    expect(Math.abs(keyspace.usedBytes - usedBytes)).toBeLessThan(100);
    const [, second] = keyspace.databases;
    rename('to', 'there', second);
    expect(database.size).toBe(0);
    expect(find('there', 0, second)).toBe(true);
    expect(second.foundBytes.buffer).toBe(buffer);
    expect([database.expiringCount, second.expiringCount]).toEqual([0, 1]);
    expect(second.foundEnd - second.foundStart).toBe(1_000_000);
    second.deleteSlot(slotOf('there'));
    while (keyspace.reclaim(100) > 0);
    // The second database has tables of its own since its first key.
    expect(keyspace.usedBytes).toBeLessThan(2 * emptyBytes + 200_000);
  });

  test('keeps its spare room, also if it is shorter than a block', () => {
    setString('from', 'x'.repeat(100_000));
    database.reshape(slotOf('from'), bytesOf('from'), 0, 4, 150_000, 0);
    rename('from', 'to');
    database.reshape(slotOf('to'), bytesOf('to'), 0, 2, 100_001, 0);
    expect(foundValue() === `${'x'.repeat(100_000)}\0`).toBe(true);
    database.reshape(slotOf('to'), bytesOf('to'), 0, 2, 3, 0);
    expect(foundValue()).toBe('xxx');
  });

  test('is not copied if it is a large collection', () => {
    setMembers('from', MEMBERS);
    const { usedBytes } = keyspace;
    rename('from', 'longer name');
    find('longer name');
    expect(openFound().count).toBe(MEMBERS);
    expect(Math.abs(keyspace.usedBytes - usedBytes)).toBeLessThan(50);
    addMember('another');
    expect(openFound().count).toBe(MEMBERS + 1);
  });

  test('can move from and to a key that is too long for a block', () => {
    const names = ['short', 'l'.repeat(2047), 'm'.repeat(2048), 'n'.repeat(100_000), '', 'end'];
    setString(names[0], 'value', 5000);
    for (let i = 1; i < names.length; i++) {
      rename(names[i - 1], names[i]);
      expect([find(names[i - 1]), find(names[i])]).toEqual([false, true]);
      expect([foundValue(), database.foundExpireAtMs]).toEqual(['value', 5000]);
    }
    expect(database.size).toBe(1);
  });

  test('keeps its access data', () => {
    keyspace.expireCycle(1_000_000, 0);
    setString('from', 'value');
    keyspace.expireCycle(1_050_000, 0);
    rename('from', 'to');
    database.touchOnFind = false;
    expect(find('to', 1_060_000)).toBe(true);
    expect(database.foundIdleMs).toBe(60_000);
  });
});
