// Memory: freed memory is reused, gaps are closed, and above the limit the right keys are evicted.

import { keySlot, SLOT_COUNT, SlotSet } from '@slotmesh/crc16-slots';
import { describe, expect, test } from 'vitest';
import { collectGarbage } from '../../../scripts/testing/collect-garbage.ts';
import {
  DEFAULT_MEMORY_LIMIT,
  type EvictionPolicy,
  MemoryKeyspace,
  NO_EXPIRY,
} from '../src/index.ts';
import { bytesOf, latin1 } from './support/model-keyspace.ts';

class Filled {
  readonly keyspace: MemoryKeyspace;
  constructor(count: number, options: { expireAtMs?: (i: number) => number } = {}) {
    const hashKey = { low: 0x1234, high: 0x5678 };
    this.keyspace = new MemoryKeyspace({ databases: 1, bySlot: true, hashKey });
    for (let i = 0; i < count; i++) this.set(i, options.expireAtMs?.(i) ?? NO_EXPIRY);
  }

  set(i: number, expireAtMs = NO_EXPIRY, length = 64): void {
    const key = bytesOf(`key:${i}`);
    const value = new Uint8Array(length);
    const [database] = this.keyspace.databases;
    database.setValue(keySlot(key), key, 0, key.length, value, 0, length, expireAtMs);
  }

  has(i: number, nowMs = 0): boolean {
    const key = bytesOf(`key:${i}`);
    return this.keyspace.databases[0].find(keySlot(key), key, 0, key.length, nowMs);
  }

  delete(i: number): void {
    const key = bytesOf(`key:${i}`);
    this.keyspace.databases[0].delete(keySlot(key), key, 0, key.length, 0);
  }

  limit(policy: EvictionPolicy, freeBytes: number): void {
    const maxMemoryBytes = this.keyspace.usedBytes - freeBytes;
    this.keyspace.memoryLimit = { ...DEFAULT_MEMORY_LIMIT, maxMemoryBytes, policy };
  }
}

describe('freed memory', () => {
  test('is reused, however often keys are deleted and added', () => {
    const filled = new Filled(20_000);
    const { keyspace } = filled;
    const { heldBytes, usedBytes } = keyspace;
    for (let round = 0; round < 5; round++) {
      for (let i = 0; i < 20_000; i++) filled.delete(i);
      for (let i = 0; i < 20_000; i++) filled.set(i);
    }
    expect(keyspace.usedBytes).toBeLessThan(usedBytes * 1.05);
    expect(keyspace.heldBytes).toBeLessThan(heldBytes * 1.5);
  });

  test('is released by compaction, a few entries at a time', () => {
    const filled = new Filled(100_000);
    const { keyspace } = filled;
    for (let i = 0; i < 100_000; i++) if (i % 10 !== 0) filled.delete(i);
    const { heldBytes, usedBytes } = keyspace;
    let moved = 0;
    for (let more = 1; more > 0; moved += more) more = keyspace.compact(100);
    expect(moved).toBeGreaterThan(1000);
    expect(moved).toBeLessThan(20_000);
    expect(keyspace.usedBytes).toBe(usedBytes);
    expect(keyspace.heldBytes).toBeLessThan(heldBytes / 2);
    for (let i = 0; i < 100_000; i += 10) expect(filled.has(i)).toBe(true);
  });

  test('is released by compaction among larger values as well', () => {
    const filled = new Filled(0);
    const { keyspace } = filled;
    for (let i = 0; i < 20_000; i++) filled.set(i, NO_EXPIRY, 4000 + (i % 500));
    collectGarbage();
    const before = process.memoryUsage().arrayBuffers;
    for (let i = 0; i < 20_000; i++) if (i % 10 !== 0) filled.delete(i);
    while (keyspace.compact(400) > 0);
    expect(keyspace.heldBytes).toBeLessThan(keyspace.usedBytes * 1.5);
    // The entries have moved to another buffer of the same size.
    collectGarbage();
    expect(process.memoryUsage().arrayBuffers).toBeLessThan(before * 1.1);
    for (let i = 0; i < 20_000; i += 10) {
      expect(filled.has(i)).toBe(true);
      const [database] = keyspace.databases;
      expect(database.foundEnd - database.foundStart).toBe(4000 + (i % 500));
    }
  });

  test('is released without losing the expiry of entries that move', () => {
    const filled = new Filled(50_000, { expireAtMs: (i) => 1000 + i });
    const { keyspace } = filled;
    const [database] = keyspace.databases;
    for (let i = 0; i < 50_000; i++) if (i % 5 !== 0) filled.delete(i);
    while (keyspace.compact(1000) > 0);
    expect(keyspace.expireCycle(25_999, 100_000)).toBe(5000);
    for (let i = 25_000; i < 50_000; i += 5) {
      expect(filled.has(i)).toBe(true);
      expect(database.foundExpireAtMs).toBe(1000 + i);
      filled.set(i);
    }
    expect([database.size, database.expiringCount]).toEqual([5000, 0]);
  });

  test('of a large value is released at once, also when the value shrinks', () => {
    const filled = new Filled(1);
    const { keyspace } = filled;
    const { usedBytes } = keyspace;
    filled.set(0, NO_EXPIRY, 10_000_000);
    expect(keyspace.usedBytes).toBeGreaterThan(10_000_000);
    const key = bytesOf('key:0');
    keyspace.databases[0].reshape(keySlot(key), key, 0, key.length, 20_000, 0);
    expect(keyspace.usedBytes).toBeLessThan(usedBytes + 50_000);
    filled.set(0);
    expect(keyspace.usedBytes).toBe(usedBytes);
  });
});

test('a key uses little more memory than its bytes', () => {
  const empty = new Filled(0).keyspace.usedBytes;
  const filled = new Filled(100_000).keyspace.usedBytes;
  // On average a key has 9 bytes and a value 64.
  expect((filled - empty) / 100_000).toBeLessThan(105);
});

describe('above the limit', () => {
  test('noeviction evicts nothing', () => {
    const filled = new Filled(100);
    filled.limit('noeviction', 0);
    expect(filled.keyspace.ensureRoom(0)).toBe(true);
    filled.limit('noeviction', 1);
    expect(filled.keyspace.ensureRoom(0)).toBe(false);
    expect(filled.keyspace.evictedCount).toBe(0);
  });

  test('the lru policies evict the keys that were idle longest', () => {
    const filled = new Filled(2000);
    const { keyspace } = filled;
    for (let i = 1000; i < 2000; i++) filled.has(i, 3_600_000);
    filled.limit('allkeys-lru', 50_000);
    while (keyspace.usedBytes > keyspace.memoryLimit.maxMemoryBytes) {
      expect(keyspace.ensureRoom(3_700_000)).toBe(true);
    }
    expect(keyspace.evictedCount).toBeGreaterThan(400);
    let used = 0;
    for (let i = 1000; i < 2000; i++) if (filled.has(i)) used++;
    expect(used).toBeGreaterThan(980);
  });

  test('the lfu policies evict the keys that are used least', () => {
    const filled = new Filled(0);
    const { keyspace } = filled;
    keyspace.memoryLimit = { ...DEFAULT_MEMORY_LIMIT, policy: 'allkeys-lfu' };
    for (let i = 0; i < 2000; i++) filled.set(i);
    for (let times = 0; times < 50; times++) for (let i = 0; i < 1000; i++) filled.has(i);
    expect(keyspace.databases[0].foundFrequency).toBeGreaterThan(5);
    filled.limit('allkeys-lfu', 50_000);
    while (keyspace.usedBytes > keyspace.memoryLimit.maxMemoryBytes) keyspace.ensureRoom(0);
    let often = 0;
    for (let i = 0; i < 1000; i++) if (filled.has(i)) often++;
    expect(often).toBeGreaterThan(950);
  });

  test('the volatile policies evict only keys with an expiry, and fail when there are none', () => {
    const policies = ['volatile-lru', 'volatile-lfu', 'volatile-random', 'volatile-ttl'] as const;
    for (const policy of policies) {
      const filled = new Filled(200, { expireAtMs: (i) => (i < 100 ? 1_000_000 + i : NO_EXPIRY) });
      filled.limit(policy, filled.keyspace.usedBytes - 1);
      const causes = new Set<string>();
      const keys = new Set<string>();
      filled.keyspace.onRemoval = (cause, _database, _slot, bytes, start, end) => {
        causes.add(cause);
        keys.add(latin1(bytes.subarray(start, end)));
      };
      expect(filled.keyspace.ensureRoom(0)).toBe(false);
      expect(filled.keyspace.evictedCount).toBe(100);
      expect([...causes]).toEqual(['evicted']);
      expect(keys.size).toBe(100);
      for (let i = 100; i < 200; i++) expect(filled.has(i)).toBe(true);
    }
  });

  test('volatile-ttl evicts the key that expires first', () => {
    const filled = new Filled(100, { expireAtMs: (i) => 1_000_000 - i });
    filled.limit('volatile-ttl', 1);
    expect(filled.keyspace.ensureRoom(0)).toBe(true);
    expect(filled.has(99)).toBe(false);
    expect(filled.keyspace.databases[0].size).toBe(99);
  });

  test('one call evicts a limited number of keys, and lets the command run', () => {
    const filled = new Filled(5000);
    filled.limit('allkeys-random', 100_000);
    expect(filled.keyspace.ensureRoom(0)).toBe(true);
    expect(filled.keyspace.databases[0].size).toBeGreaterThan(4000);
  });
});

test('access data: idle time, touching, and looking without touching', () => {
  const filled = new Filled(0);
  const { keyspace } = filled;
  const [database] = keyspace.databases;
  keyspace.expireCycle(1_000_000, 0);
  filled.set(1);
  database.touchOnFind = false;
  filled.has(1, 1_050_000);
  expect(database.foundIdleMs).toBe(50_000);
  filled.has(1, 1_060_000);
  expect(database.foundIdleMs).toBe(60_000);
  database.touch(1_060_000);
  filled.has(1, 1_061_000);
  expect(database.foundIdleMs).toBe(1000);
  database.touchOnFind = true;
  filled.has(1, 1_070_000);
  expect(database.foundIdleMs).toBe(10_000);
  filled.has(1, 1_071_000);
  expect(database.foundIdleMs).toBe(1000);
});

test('access data can be set, in the form that the policy uses', () => {
  const filled = new Filled(1);
  const [database] = filled.keyspace.databases;
  const nowMs = 1_000_000_000;
  const setAccess = (idleMs: number | null, frequency: number | null): void => {
    database.touchOnFind = false;
    expect(filled.has(0, nowMs)).toBe(true);
    database.setFoundAccess(idleMs, frequency, nowMs);
    expect(filled.has(0, nowMs)).toBe(true);
    expect(database.foundEnd - database.foundStart).toBe(64);
  };
  setAccess(123_456, 7);
  expect(database.foundIdleMs).toBe(123_000);
  setAccess(null, 7);
  expect(database.foundIdleMs).toBe(123_000);
  setAccess(Number.MAX_SAFE_INTEGER, null);
  expect(database.foundIdleMs).toBe(16_777_214_000);
  filled.limit('allkeys-lfu', 1_000_000);
  setAccess(5000, 200);
  expect(database.foundFrequency).toBe(200);
  setAccess(5000, null);
  expect(database.foundFrequency).toBe(200);
});

describe('memory by slot', () => {
  test('is the sum of what the keys of a slot use', () => {
    const filled = new Filled(0);
    const { keyspace } = filled;
    const [database] = keyspace.databases;
    const sums = new Float64Array(SLOT_COUNT);
    for (let i = 0; i < 2000; i++) filled.set(i, i % 3 === 0 ? 1e12 : NO_EXPIRY, (i % 50) * 10);
    for (let i = 0; i < 3; i++) filled.set(i, NO_EXPIRY, 200_000);
    for (let i = 0; i < 2000; i++) {
      const key = bytesOf(`key:${i}`);
      filled.has(i);
      sums[keySlot(key)] += database.foundMemoryBytes;
    }
    expect(database.memoryBySlot(SlotSet.ALL)).toEqual(sums);
    const one = keySlot(bytesOf('key:1'));
    const alone = database.memoryBySlot([one]);
    expect([alone[one], alone.reduce((sum, bytes) => sum + bytes)]).toEqual([sums[one], sums[one]]);
  });

  test('is estimated where a slot has many keys', () => {
    const hashKey = { low: 0x1234, high: 0x5678 };
    const [database] = new MemoryKeyspace({ databases: 1, bySlot: false, hashKey }).databases;
    let sum = 0;
    for (let i = 0; i < 10_000; i++) {
      const key = bytesOf(`key:${i}`);
      const length = i === 5000 ? 10_000_000 : i % 200;
      database.setValue(0, key, 0, key.length, new Uint8Array(length), 0, length, NO_EXPIRY);
      database.find(0, key, 0, key.length, 0);
      sum += database.foundMemoryBytes;
    }
    const [bytes] = database.memoryBySlot([0]);
    expect(bytes / sum).toBeGreaterThan(0.95);
    expect(bytes / sum).toBeLessThan(1.05);
  });
});

describe('a presized slot', () => {
  /** Gives 200 slots 100 keys each, and returns the bytes in use. */
  function usedBytesWith(announced: number | null): number {
    const { keyspace } = new Filled(0);
    const [database] = keyspace.databases;
    const keys = Array.from({ length: 100 }, (_, i) => bytesOf(`key:${i}`));
    for (let slot = 0; slot < 200; slot++) {
      if (announced !== null) database.presizeSlot?.(slot, announced);
      for (const key of keys) database.setString(slot, key, 0, key.length, 0, 0, NO_EXPIRY);
    }
    for (let slot = 0; slot < 200; slot++) {
      expect(keys.every((key) => database.find(slot, key, 0, key.length, 0))).toBe(true);
    }
    return keyspace.usedBytes;
  }

  test.each([0, 100, 1_000_000])(
    'takes about the usual memory if %i keys are announced',
    (count) => {
      expect(usedBytesWith(count)).toBeLessThan(1.1 * usedBytesWith(null));
    },
  );
});

describe('while a snapshot is open, one call hands it less than a megabyte', () => {
  /** 400 values of 50 KB in one slot. Returns the most bytes that a call of `work` has visited, and the number of keys visited. */
  function visits(prepare: (filled: Filled) => void, work: (keyspace: MemoryKeyspace) => boolean) {
    const filled = new Filled(0);
    const [database] = filled.keyspace.databases;
    const value = new Uint8Array(50_000);
    for (let i = 0; i < 400; i++) {
      const key = bytesOf(`key:${i}`);
      database.setValue(7, key, 0, key.length, value, 0, value.length, NO_EXPIRY);
    }
    const keys: string[] = [];
    database.snapshot(null, ({ keyBytes, keyStart, keyEnd }) => {
      keys.push(latin1(keyBytes.subarray(keyStart, keyEnd)));
    });
    prepare(filled);
    let most = 0;
    for (let before = 0; work(filled.keyspace); before = keys.length) {
      most = Math.max(most, keys.length - before);
    }
    expect(new Set(keys).size).toBe(keys.length);
    return { bytesMax: most * value.length, count: keys.length };
  }

  test('of a deleted slot', () => {
    const { bytesMax, count } = visits(
      ({ keyspace }) => keyspace.databases[0].deleteSlot(7),
      (keyspace) => keyspace.reclaim(1600) > 0,
    );
    expect(count).toBe(400);
    expect(bytesMax).toBeLessThan(1_000_000);
  });

  test('of keys that a lowered limit evicts', () => {
    const { bytesMax, count } = visits(
      (filled) => filled.limit('allkeys-lru', 15_000_000),
      (keyspace) => {
        const { evictedCount } = keyspace;
        return keyspace.ensureRoom(0) && keyspace.evictedCount > evictedCount;
      },
    );
    expect(count).toBeGreaterThan(250);
    expect(bytesMax).toBeLessThan(1_000_000);
  });
});

test('snapshots may hold the unused room below the limit and an allowance', () => {
  const filled = new Filled(0);
  const { snapshotMemory } = filled.keyspace;
  const holder = { heldBytes: 2 ** 30 };
  snapshotMemory.holders.add(holder);
  expect([snapshotMemory.limitBytes, snapshotMemory.pressure]).toEqual([0, 'low']);
  filled.limit('noeviction', -10 * 2 ** 20);
  expect(snapshotMemory.limitBytes).toBe(74 * 2 ** 20);
  const pressures = [11, 20, 74, 75].map((mebibytes) => {
    holder.heldBytes = mebibytes * 2 ** 20;
    return snapshotMemory.pressure;
  });
  expect(pressures).toEqual(['low', 'high', 'high', 'over']);
  expect(filled.keyspace.ensureRoom(0)).toBe(true);
});

test('under a memory limit, memory returns when a quarter of the data is deleted', () => {
  const filled = new Filled(0);
  const { keyspace } = filled;
  filled.limit('noeviction', -100_000_000);
  for (let i = 0; i < 4000; i++) filled.set(i, NO_EXPIRY, 16_000);
  for (let i = 0; i < 4000; i += 4) filled.delete(i);
  while (keyspace.compact(400) > 0);
  expect(keyspace.heldBytes).toBeLessThan(keyspace.usedBytes * 1.1);
});

test.each([0, 2 ** 34])(
  'no region exceeds regionBytesMax, with a memory limit of %i',
  (maxMemoryBytes) => {
    const regionBytesMax = 8 * 1024 * 1024;
    const hashKey = { low: 1, high: 2 };
    const keyspace = new MemoryKeyspace({ databases: 1, bySlot: false, hashKey, regionBytesMax });
    keyspace.memoryLimit = { ...DEFAULT_MEMORY_LIMIT, maxMemoryBytes };
    const { blocks } = keyspace.collections;
    const sizes = Array.from(
      { length: 2000 },
      () => blocks.bytes(blocks.allocate(8192, 0, 0, 0)).buffer.byteLength,
    );
    expect(Math.max(...sizes)).toBe(regionBytesMax);
  },
);
