// Atomic slot migrations among three servers in memory.

import { describe, expect, it } from 'vitest';
import { keyOf, Moving, OTHER, plain, SOURCE, TARGET } from '../support/moving.ts';

const EXPIRES_AT_MS = 4_102_444_800_123;
const VALUES = Array.from({ length: 10 }, (_, i) => `${i} 1`);

describe('slots move as a whole', () => {
  it('with their keys and expiry times', () => {
    const moving = new Moving();
    moving.fill(20, 10);
    const key = keyOf(3, 4);
    moving.call(SOURCE, 'PEXPIREAT', key, `${EXPIRES_AT_MS}`);
    expect(moving.migrate(19)).toBe('OK');
    expect(moving.until('success', 'failed')).toMatchObject({ state: 'success', message: '' });
    expect(moving.call(SOURCE, 'GET', key)).toMatch(/^-MOVED 3 /);
    expect(moving.call(OTHER, 'GET', key)).toMatch(/^-MOVED/);
    expect(moving.call(TARGET, 'GET', key)).toBe('3 4');
    expect(moving.call(TARGET, 'PEXPIRETIME', key)).toBe(EXPIRES_AT_MS);
    expect(moving.sizes()).toEqual([0, 200]);
    expect(moving.latest(TARGET)).toMatchObject({ operation: 'IMPORT', state: 'success' });
  });

  it('again as soon as a migration shows that it was cancelled in its last step', () => {
    const moving = new Moving(0, 2);
    moving.fill(1, 1);
    moving.call(SOURCE, 'DEBUG', 'SLOTMIGRATION', 'PREVENT-FAILOVER', '1');
    expect(moving.migrate(0)).toBe('OK');
    moving.until('failover-granted');
    expect(moving.call(SOURCE, 'CLUSTER', 'CANCELSLOTMIGRATIONS')).toBe('OK');
    moving.until('cancelled');
    moving.call(SOURCE, 'DEBUG', 'SLOTMIGRATION', 'PREVENT-FAILOVER', '0');
    expect(moving.migrate(0)).toBe('OK');
    expect([moving.until('success', 'failed').state, moving.sizes()]).toEqual(['success', [0, 1]]);
  });

  it('with values of every type, also at the replicas', () => {
    const moving = new Moving(1);
    const [list, set, zset, hash, stream] = Array.from({ length: 5 }, (_, i) => keyOf(i, 0));
    const numbers = Array.from({ length: 3000 }, (_, i) => `${i}`);
    moving.call(SOURCE, 'RPUSH', list, ...numbers);
    moving.call(SOURCE, 'SADD', set, ...numbers.slice(0, 300));
    moving.call(SOURCE, 'ZADD', zset, ...numbers);
    moving.call(SOURCE, 'HSET', hash, ...numbers.slice(0, 60));
    for (const i of numbers.slice(1, 200)) {
      moving.call(SOURCE, 'XADD', stream, `${i}-1`, 'field', i);
    }
    moving.call(SOURCE, 'XGROUP', 'CREATE', stream, 'group', '0');
    moving.call(
      SOURCE,
      'XREADGROUP',
      'GROUP',
      'group',
      'one',
      'COUNT',
      '2',
      'STREAMS',
      stream,
      '>',
    );
    moving.call(SOURCE, 'PEXPIREAT', hash, `${EXPIRES_AT_MS}`);
    const keys = [list, set, zset, hash, stream];
    const digests = moving.call(SOURCE, 'DEBUG', 'DIGEST-VALUE', ...keys);
    expect(new Set(digests as string[]).size).toBe(5);
    expect(moving.migrate(4)).toBe('OK');
    moving.call(SOURCE, 'SADD', set, 'one more');
    moving.call(SOURCE, 'SREM', set, 'one more');
    expect(moving.until('success', 'failed')).toMatchObject({ state: 'success', message: '' });
    moving.cluster.agree();
    expect(moving.call(TARGET, 'PEXPIRETIME', hash)).toBe(EXPIRES_AT_MS);
    const replicaOfTarget = 4;
    for (const node of [TARGET, replicaOfTarget]) {
      expect(moving.call(node, 'DEBUG', 'DIGEST-VALUE', ...keys)).toEqual(digests);
    }
    expect(moving.sizes()).toEqual([0, 5]);
  });

  it('with all changes that are made meanwhile', () => {
    const moving = Moving.slowly();
    moving.call(SOURCE, 'APPEND', keyOf(0, 1), ' changed');
    moving.call(SOURCE, 'DEL', keyOf(1, 1));
    moving.call(SOURCE, 'SET', keyOf(0, 99), 'new');
    moving.call(SOURCE, 'CLUSTER', 'FLUSHSLOT', '2');
    moving.call(SOURCE, 'SET', keyOf(2, 5), 'after the flush');
    expect(moving.until('success', 'failed').state).toBe('success');
    expect(moving.values(TARGET)).toEqual(['0 1 changed', null, null, ...VALUES.slice(3)]);
    expect(moving.call(TARGET, 'GET', keyOf(0, 99))).toBe('new');
    expect(moving.call(TARGET, 'GET', keyOf(2, 5))).toBe('after the flush');
    expect(moving.sizes()).toEqual([0, 91]);
  });

  it('and the target shows none of their keys before', () => {
    const moving = Moving.slowly();
    expect(moving.latest(TARGET).keys_done).toBeGreaterThan(0);
    expect(moving.sizes()).toEqual([100, 0]);
    expect(moving.call(TARGET, 'KEYS', '*')).toEqual([]);
    expect(moving.call(TARGET, 'RANDOMKEY')).toBe(null);
    expect(moving.call(TARGET, 'SCAN', '0', 'COUNT', '1000')).toEqual(['0', []]);
    expect(moving.call(TARGET, 'GET', keyOf(0, 0))).toMatch(/^-MOVED/);
    expect(moving.call(TARGET, 'CLUSTER', 'FLUSHSLOT', '0')).toMatch(/^-ERR/);
  });

  it('to and from nodes with replicas, which have the same keys afterwards', () => {
    const moving = Moving.slowly(1);
    expect(moving.until('success', 'failed').state).toBe('success');
    moving.cluster.agree();
    // The source deletes its keys in slices.
    moving.cluster.advance(1000);
    const [replicaOfSource, replicaOfTarget] = [3, 4];
    expect(moving.call(replicaOfSource, 'DBSIZE')).toBe(0);
    expect(moving.call(replicaOfTarget, 'DBSIZE')).toBe(100);
  });
});

describe('an operator', () => {
  it('cancels a migration, and the target has none of the keys', () => {
    const moving = Moving.slowly();
    expect(moving.call(SOURCE, 'CLUSTER', 'CANCELSLOTMIGRATIONS')).toBe('OK');
    expect(moving.latest(SOURCE).state).toBe('cancelled');
    moving.cluster.advance(100);
    expect(moving.latest(TARGET).state).toBe('failed');
    expect(moving.values(SOURCE)).toEqual(VALUES);
    expect(moving.call(TARGET, 'CLUSTER', 'COUNTKEYSINSLOT', '0')).toBe(0);
    expect(moving.call(SOURCE, 'CLUSTER', 'CANCELSLOTMIGRATIONS')).toMatch(/No migrations ongoing/);
  });

  it('pauses one and lets it go on', () => {
    const moving = Moving.slowly();
    expect(moving.call(SOURCE, 'CLUSTER', 'PAUSESLOTMIGRATIONS')).toBe('OK');
    moving.cluster.advance(60_000);
    expect(moving.latest(SOURCE)).toMatchObject({ state: 'snapshotting', message: 'paused' });
    expect(moving.call(SOURCE, 'CLUSTER', 'RESUMESLOTMIGRATIONS')).toBe('OK');
    expect(moving.until('success', 'failed').state).toBe('success');
    expect(moving.values(TARGET)).toEqual(VALUES);
  });

  it('may use valkey-cli, which sends a zero byte behind SLOTSRANGE', () => {
    const moving = new Moving();
    const words = ['SLOTSRANGE\0', '0', '0', 'NODE', moving.id(TARGET)];
    expect(moving.call(SOURCE, 'CLUSTER', 'MIGRATESLOTS', ...words)).toBe('OK');
    expect(moving.until('success', 'failed').state).toBe('success');
  });

  it('hears why slots cannot move', () => {
    const moving = new Moving(1);
    const id = moving.id(TARGET);
    const cases = [
      ['SLOTSRANGE 0 1', 'syntax error|wrong number'],
      [`SLOTSRANGE 5 1 NODE ${id}`, 'greater than end slot'],
      [`SLOTSRANGE 0 16384 NODE ${id}`, 'Invalid or out of range slot'],
      [`SLOTSRANGE 0 5 3 4 NODE ${id}`, 'overlaps'],
      [`SLOTSRANGE 0 16383 NODE ${id}`, 'span multiple shards'],
      [`SLOTSRANGE 16383 16383 NODE ${id}`, 'not served by this node'],
      [`SLOTSRANGE 0 1 NODE ${moving.id(SOURCE)}`, 'can not be this node'],
      [`SLOTSRANGE 0 1 NODE ${moving.id(3)}`, 'not a primary'],
      [`SLOTSRANGE 0 1 NODE ${'f'.repeat(40)}`, 'Unknown node name'],
      [`SLOTSRANGE 0 1 NODE ${id} SLOTSRANGE 1 2 NODE ${id}`, 'overlap'],
    ];
    for (const [words, error] of cases) {
      const reply = moving.call(SOURCE, 'CLUSTER', 'MIGRATESLOTS', ...words.split(' '));
      expect(reply, words).toMatch(new RegExp(`^-ERR .*(${error})`));
    }
    expect(moving.call(SOURCE, 'CLUSTER', 'GETSLOTMIGRATIONS')).toEqual([]);
  });
});

describe('a migration survives', () => {
  it('a broken connection, without starting over', () => {
    const moving = Moving.slowly();
    moving.breakConnection();
    moving.cluster.advance(1000);
    expect(moving.until('success', 'failed').state).toBe('success');
    // The large value was sent once.
    expect(moving.latest(TARGET).bytes_done).toBeLessThan(250_000);
    expect(moving.values(TARGET)).toEqual(VALUES);
    expect(moving.sizes()).toEqual([0, 100]);
  });

  it('a target that starts again and has lost everything', () => {
    const moving = Moving.slowly();
    moving.cluster.nodes[TARGET].kill();
    moving.cluster.nodes[TARGET].start();
    expect(moving.until('success', 'failed').state).toBe('success');
    expect(moving.values(TARGET)).toEqual(VALUES);
    expect(moving.sizes()).toEqual([0, 100]);
  });
});

describe('the last moment', () => {
  /** Just after the source has allowed the target to take the slots. */
  function granted(): Moving {
    const moving = new Moving(0, 5);
    moving.fill(10, 2);
    expect(moving.migrate(9)).toBe('OK');
    for (let i = 0; i < 1000; i++) {
      moving.cluster.advance(1);
      const [latest] = moving.cluster.nodes[SOURCE].server.exports.list();
      if (latest.state === 'failover-granted') return moving;
    }
    throw new Error('the source has not allowed it');
  }

  it('holds reads and writes back, and sends their clients to the target', () => {
    const moving = granted();
    const client = moving.cluster.connect(SOURCE);
    const replies: unknown[] = [];
    client.send(['GET', keyOf(0, 0)], (reply) => replies.push(plain(reply)));
    client.send(['SET', keyOf(0, 0), 'late'], (reply) => replies.push(plain(reply)));
    moving.cluster.advance(1000);
    expect(replies).toEqual(Array(2).fill(expect.stringMatching(/^-MOVED/)));
    expect(moving.call(TARGET, 'GET', keyOf(0, 0))).toBe('0 0');
  });

  it('may come when source and target cannot reach each other: a third node tells the source', () => {
    const moving = granted();
    moving.cluster.advance(6);
    moving.cluster.setCut(SOURCE, TARGET, true);
    expect(moving.until('success', 'failed').state).toBe('success');
    expect(moving.call(SOURCE, 'SET', keyOf(0, 0), 'late')).toMatch(/^-MOVED/);
    expect(moving.call(TARGET, 'GET', keyOf(0, 0))).toBe('0 0');
  });

  it('may be the last one of the target: the source keeps the slots, also when the target is back', () => {
    const moving = granted();
    moving.cluster.nodes[TARGET].kill();
    const client = moving.cluster.connect(SOURCE);
    const replies: unknown[] = [];
    client.send(['SET', keyOf(0, 0), 'late'], (reply) => replies.push(plain(reply)));
    moving.cluster.advance(1000);
    expect(replies).toEqual([]);
    expect(moving.until('failed').message).toMatch(/target node has failed/);
    moving.cluster.nodes[TARGET].start();
    moving.cluster.agree();
    moving.cluster.advance(1000);
    expect(moving.call(SOURCE, 'SET', keyOf(0, 0), 'later')).toBe('OK');
    expect(moving.call(TARGET, 'GET', keyOf(0, 0))).toMatch(/^-MOVED/);
  });
});

it('no write is lost while a client writes without a break', () => {
  const moving = new Moving(0, 1);
  moving.fill(10, 50);
  const clients = [SOURCE, TARGET].map((node) => moving.cluster.connect(node));
  const acknowledged = new Map<string, string>();
  let isOver = false;
  /** Writes greater and greater numbers, and follows the key to its new node. */
  const write = (key: string, number: number, to: number): void => {
    clients[to].send(['SET', key, `${number}`], (reply) => {
      const isStored = plain(reply) === 'OK';
      if (isStored) acknowledged.set(key, `${number}`);
      else expect(plain(reply)).toMatch(/^-MOVED/);
      if (isStored && isOver) return;
      write(key, isStored ? number + 1 : number, isStored ? to : 1 - to);
    });
  };
  for (let slot = 0; slot < 10; slot++) write(keyOf(slot, 1), 1, SOURCE);
  moving.cluster.advance(50);
  expect(moving.migrate(9)).toBe('OK');
  expect(moving.until('success', 'failed').state).toBe('success');
  moving.cluster.advance(100);
  isOver = true;
  moving.cluster.advance(100);
  for (const [key, number] of acknowledged) expect(moving.call(TARGET, 'GET', key)).toBe(number);
  expect(Number(acknowledged.get(keyOf(0, 1)))).toBeGreaterThan(50);
});

describe('a migration ends without harm', () => {
  it('if the target fails', () => {
    const moving = Moving.slowly();
    moving.cluster.nodes[TARGET].kill();
    const { message } = moving.until('failed');
    expect(message).toMatch(/target node has failed/);
  });

  it('if the source is replaced: its successor has the slots, and the target nothing', () => {
    const moving = Moving.slowly(1);
    const successor = 3;
    moving.cluster.nodes[SOURCE].kill();
    moving.cluster.agree();
    moving.cluster.advance(1000);
    expect(moving.latest(TARGET)).toMatchObject({ state: 'failed' });
    expect(moving.values(successor)).toEqual(VALUES);
    expect(moving.call(TARGET, 'CLUSTER', 'COUNTKEYSINSLOT', '0')).toBe(0);
  });

  it.each([
    ['source', SOURCE, TARGET, 0],
    ['target', TARGET, SOURCE, 100],
  ])('if the data of the %s are flushed', (name, flushed, other, keysLeft) => {
    const moving = Moving.slowly();
    moving.call(flushed, 'FLUSHALL');
    expect(moving.until('success', 'failed').state).toBe('failed');
    moving.cluster.advance(100);
    expect(moving.latest(flushed).message).toBe('Data was flushed');
    expect(moving.latest(other).message).toMatch(`Connection lost to ${name}`);
    expect(moving.sizes()).toEqual([keysLeft, 0]);
    expect(moving.call(TARGET, 'CLUSTER', 'COUNTKEYSINSLOT', '0')).toBe(0);
  });

  it.each([
    ['source', SOURCE, 'E'],
    ['target', TARGET, 'i'],
  ])('if CLIENT KILL closes its connection at the %s', (_name, node, flag) => {
    const moving = Moving.slowly();
    const listed = new RegExp(`^id=(\\d+) .* flags=${flag} `, 'm');
    const [, id] = listed.exec(String(moving.call(node, 'CLIENT', 'LIST')))!;
    expect(moving.call(node, 'CLIENT', 'KILL', 'ID', id)).toBe(1);
    expect(moving.until('success', 'failed').message).toMatch(/^Connection lost to target/);
    moving.cluster.advance(100);
    expect(moving.latest(TARGET).message).toMatch(/^Connection lost to source/);
    expect(moving.call(node, 'CLIENT', 'LIST')).not.toMatch(listed);
    expect(moving.values(SOURCE)).toEqual(VALUES);
  });

  it('if the target is silent for repl-timeout', () => {
    const moving = Moving.slowly();
    moving.call(SOURCE, 'CONFIG', 'SET', 'repl-timeout', '1');
    moving.cluster.nodes[TARGET].pause();
    expect(moving.until('success', 'failed').message).toMatch(/^Timed out/);
  });

  it('if the target would have to evict the keys that arrive', () => {
    const moving = Moving.slowly();
    moving.call(TARGET, 'CONFIG', 'SET', 'maxmemory-policy', 'allkeys-lru', 'maxmemory', '1');
    expect(moving.until('success', 'failed').message).toMatch(/OOM/);
    expect(moving.values(SOURCE)).toEqual(VALUES);
  });
});
