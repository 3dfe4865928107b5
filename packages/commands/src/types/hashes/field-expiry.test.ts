// Fields that expire: deletion in slices, and what replicas and subscribers get.

import { describe, expect, test } from 'vitest';
import { replicating } from '../../../test/support/replicating.ts';
import { type TestClient, TestNode } from '../../../test/support/test-node.ts';

const run = (client: TestClient, line: string): string => client.run(...line.split(' '));

test('options may follow the fields, as in Redis 8', () => {
  const client = new TestNode().connect();
  expect(run(client, 'HSETEX h FNX FIELDS 1 a 1 EX 100')).toBe(':1\r\n');
  expect(run(client, 'HEXPIRE h 50 FIELDS 1 a NX')).toBe('*1\r\n:0\r\n');
  expect(run(client, 'HTTL h FIELDS 1 a')).toBe('*1\r\n:100\r\n');
  expect(run(client, 'HGETEX h EX 5 FIELDS 1 a PERSIST')).toMatch(/^-ERR numfields/);
});

test('INFO counts a hash for as long as one of its fields expires', () => {
  const client = new TestNode().connect();
  const ends = ['HSET h a 2', 'HDEL h a', 'HPERSIST h FIELDS 1 a', 'HEXPIRE h 0 FIELDS 1 a'];
  run(client, 'HSET h stays 1');
  for (const end of ends) {
    run(client, 'HSETEX h EX 100 FIELDS 1 a 1');
    expect(run(client, 'INFO keyspace')).toContain('keys_with_volatile_items=1');
    run(client, end);
    expect(run(client, 'INFO keyspace'), end).toContain('keys_with_volatile_items=0');
  }
  expect(run(client, 'INFO stats')).toContain('expired_fields:1\r\n');
});

describe('expired fields', () => {
  test('are invisible at once, and deleted in slices with their timers', () => {
    const { node, client, replication } = replicating('primary');
    const fields = Array.from({ length: 1000 }, (_, i) => [`f${i}`, 'v']).flat();
    client.run('HSET', 'h', 'stays', 'v', ...fields);
    const names = fields.filter((_, i) => i % 2 === 0);
    client.run('HPEXPIRE', 'h', '100', 'FIELDS', '1000', ...names);
    run(client, 'HSET other a 1');
    run(client, 'HPEXPIRE other 100 FIELDS 1 a');
    node.nowMs += 101;
    replication.take();
    let count = 0;
    while (count < 1001) {
      const deleted = node.keyspace.expireCycle(node.nowMs, 300);
      expect(deleted).toBeLessThanOrEqual(300);
      expect(deleted).toBeGreaterThan(0);
      count += deleted;
    }
    expect(node.keyspace.expireCycle(node.nowMs, 300)).toBe(0);
    const stream = replication.take();
    expect(stream.every((line) => line.startsWith('0 HDEL '))).toBe(true);
    expect(stream.join(' ').match(/ f\d+/g)).toHaveLength(1000);
    expect(run(client, 'HGETALL h')).toBe('*2\r\n$5\r\nstays\r\n$1\r\nv\r\n');
    expect(run(client, 'EXISTS h other')).toBe(':1\r\n');
  });

  test('are hidden from a command that opens a hash with many of them', () => {
    const { node, client } = replicating('primary');
    const fields = Array.from({ length: 1000 }, (_, i) => [`f${i}`, 'v']).flat();
    client.run('HSETEX', 'h', 'PX', '100', 'FIELDS', '1000', ...fields);
    run(client, 'HSET h stays 1');
    node.nowMs += 101;
    expect(run(client, 'HKEYS h')).toBe('*1\r\n$5\r\nstays\r\n');
    expect(run(client, 'HRANDFIELD h 5')).toBe('*1\r\n$5\r\nstays\r\n');
    expect(run(client, 'HSCAN h 0')).toContain('*2\r\n$5\r\nstays\r\n');
    expect(run(client, 'HSETNX h f999 new')).toBe(':1\r\n');
    expect(run(client, 'HTTL h FIELDS 1 f999')).toBe('*1\r\n:-1\r\n');
  });

  test('take their hash with them, also under another name', () => {
    const node = new TestNode();
    const client = node.connect();
    run(client, 'HSET h a 1');
    run(client, 'HPEXPIRE h 100 FIELDS 1 a');
    run(client, 'COPY h copy');
    run(client, 'RENAME h renamed');
    run(client, 'HSET h b 2');
    run(client, 'MOVE copy 1');
    node.nowMs += 100;
    expect(node.keyspace.expireCycle(node.nowMs, 100)).toBe(0);
    node.nowMs++;
    expect(node.keyspace.expireCycle(node.nowMs, 100)).toBe(2);
    expect(run(client, 'KEYS *')).toBe('*1\r\n$1\r\nh\r\n');
    run(client, 'SELECT 1');
    expect(run(client, 'DBSIZE')).toBe(':0\r\n');
  });

  test('are deleted although a flushed hash with the same key and time is freed later', () => {
    const node = new TestNode();
    const client = node.connect();
    const create = `HSETEX h PXAT ${node.nowMs + 100} FIELDS 1 a 1`;
    for (const drop of [
      () => run(client, 'FLUSHALL'),
      () => node.keyspace.databases[0].deleteSlot(0),
    ]) {
      run(client, create);
      drop();
      run(client, create);
      while (node.keyspace.reclaim(100) > 0);
      expect(node.keyspace.expireCycle(node.nowMs + 101, 100)).toBe(1);
    }
  });

  test('leave no memory behind when their hashes are deleted first', () => {
    const node = new TestNode();
    const client = node.connect();
    const { arena } = node.keyspace.collections.blocks;
    for (let i = 0; i < 500; i++) {
      run(client, `HSETEX h${i} EX 100 FIELDS 1 a 1`);
      if (i % 3 === 0) run(client, `HEXPIRE h${i} 50 FIELDS 1 a`);
      if (i % 5 === 0) run(client, `RENAME h${i} other${i}`);
    }
    expect(arena.usedBytes).toBeGreaterThan(0);
    run(client, 'FLUSHALL');
    while (node.keyspace.reclaim(100) > 0);
    expect(arena.usedBytes).toBe(0);
  });
});

describe('replicas', () => {
  test('get what has been done, with the time', () => {
    const { node, client, replication } = replicating('primary');
    const at = (ms: number): number => node.nowMs + ms;
    const streamOf = (line: string): string[] => {
      run(client, line);
      return replication.take();
    };
    run(client, 'HSET h a 1 b 2 c 3 d 4 e 5');
    replication.take();
    expect(streamOf('HEXPIRE h 100 FIELDS 2 a nothing')).toEqual([
      `0 HPEXPIREAT h ${at(100_000)} FIELDS 1 a`,
    ]);
    expect(streamOf('HEXPIRE h 100 NX FIELDS 1 a')).toEqual([]);
    expect(streamOf('HEXPIRE h 0 FIELDS 2 e nothing')).toEqual(['0 HDEL h e']);
    expect(streamOf('HPERSIST h FIELDS 2 a b')).toEqual(['0 HPERSIST h FIELDS 1 a']);
    expect(streamOf('HGETDEL h FIELDS 2 d nothing')).toEqual(['0 HDEL h d']);
    expect(streamOf('HGETEX h FIELDS 1 a')).toEqual([]);
    expect(streamOf('HGETEX h PX 100 FIELDS 1 a')).toEqual([
      `0 HPEXPIREAT h ${at(100)} FIELDS 1 a`,
    ]);
    expect(streamOf('HSETEX h EX 1 FIELDS 1 b 1')).toEqual([
      `0 HSETEX h PXAT ${at(1000)} FIELDS 1 b 1`,
    ]);
    expect(streamOf('HINCRBYFLOAT h b 0.5')).toEqual(['0 HSETEX h KEEPTTL FIELDS 1 b 1.5']);
    node.nowMs += 101;
    // Between MULTI and EXEC, the expired field goes first.
    expect(streamOf('HINCRBY h a 1').slice(1, 3)).toEqual(['0 HDEL h a', '0 HINCRBY h a 1']);
  });

  test('hide expired fields until the primary deletes them', () => {
    const { node, client, fromPrimary } = replicating('replica');
    const apply = (line: string): string => fromPrimary(...line.split(' '));
    apply('HSET h a 1 b 2');
    apply(`HPEXPIREAT h ${node.nowMs + 10} FIELDS 1 a`);
    node.nowMs += 11;
    expect(run(client, 'HGETALL h')).toBe('*2\r\n$1\r\nb\r\n$1\r\n2\r\n');
    apply('HINCRBY h a 1');
    apply(`HPEXPIREAT h ${node.nowMs + 10} FIELDS 1 a`);
    expect(run(client, 'HGET h a')).toBe('$1\r\n2\r\n');
  });
});

describe('a replica has the hash of its primary', () => {
  const BEFORE = { nothing: [], 'a live field': ['HSET h a 1'] };
  const COMMANDS = [
    'HDEL h a',
    'HGETDEL h FIELDS 1 a',
    'HPEXPIREAT h 1 FIELDS 1 a',
    'HGETEX h PXAT 1 FIELDS 1 a',
    ...['a', 'new', 'f399'].flatMap((field) => [
      `HSETEX h PXAT 1 FIELDS 1 ${field} 2`,
      `HSETEX h KEEPTTL FIELDS 1 ${field} 2`,
      `HSETEX h FNX PX 100 FIELDS 1 ${field} 2`,
      `HSET h ${field} 2`,
      `HSETNX h ${field} 2`,
      `HINCRBY h ${field} 2`,
      `HINCRBYFLOAT h ${field} 2`,
      `HPERSIST h FIELDS 1 ${field}`,
      `HDEL h a ${field}`,
    ]),
  ];

  // A command deletes only some of 400 expired fields, and hides the others.
  test.each([0, 3, 400])('with %d expired fields', (count) => {
    const fields = Array.from({ length: count }, (_, i) => `f${i} 1`).join(' ');
    const expiring = count === 0 ? [] : [`HSETEX h PX 10 FIELDS ${count} ${fields}`];
    for (const [name, before] of Object.entries(BEFORE)) {
      for (const command of COMMANDS) {
        const [primary, replica] = [replicating('primary'), replicating('replica')];
        for (const line of [...before, ...expiring]) run(primary.client, line);
        primary.node.nowMs += 11;
        replica.node.nowMs = primary.node.nowMs;
        run(primary.client, command);
        primary.node.keyspace.expireCycle(primary.node.nowMs, 1000);
        for (const line of primary.replication.take()) {
          replica.fromPrimary(...line.replace(/^0 /, '').split(' '));
        }
        const [ours, theirs] = [primary, replica].map(({ client }) =>
          ['EXISTS h', 'HLEN h', 'HMGET h a new f399', 'HPTTL h FIELDS 3 a new f399'].map((line) =>
            run(client, line),
          ),
        );
        expect(theirs, `${command} after ${name}`).toEqual(ours);
      }
    }
  });
});
