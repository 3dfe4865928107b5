// Slots that move while their keys are in several databases.

import { seededRandom } from '@slotmesh/machine';
import { describe, expect, it } from 'vitest';
import { keyOf, Moving, plain, SOURCE, TARGET } from '../support/moving.ts';
import { Talk } from '../support/talk.ts';

const SEEDS = Number(process.env.SLOTMESH_SEEDS ?? 4);
const DATABASES = { 'cluster-databases': '4' };
const [REPLICA_OF_SOURCE, REPLICA_OF_TARGET] = [3, 4];
const [A, B] = [keyOf(0, 0), keyOf(0, 1)];
const TRY_AGAIN = expect.stringMatching(/^-TRYAGAIN /);
/** A list of these moves in parts, and its changes as commands. */
const ELEMENTS = Array.from({ length: 3000 }, (_, i) => `element ${i} ${'x'.repeat(20)}`);

function digestOf(moving: Moving, node: number): unknown {
  return moving.call(node, 'DEBUG', 'DIGEST');
}

function stopBeforePause(moving: Moving, stops: '0' | '1'): void {
  moving.call(SOURCE, 'DEBUG', 'SLOTMIGRATION', 'PREVENT-PAUSE', stops);
}

describe('an atomic migration', () => {
  it.each(Array.from({ length: SEEDS }, (_, seed) => seed))(
    'moves all databases, seed %i',
    (seed) => {
      const random = seededRandom(seed);
      const moving = new Moving(1, 0, { ...DATABASES, 'slotmesh-slot-migration-rate': '300000' });
      const client = new Talk(moving.cluster, SOURCE);
      const database = () => String(random.below(4));
      const key = () => keyOf(0, random.below(3));
      const changes = [
        () => ['RPUSH', key(), ...ELEMENTS],
        () => ['RPUSH', key(), database()],
        () => ['LPOP', key()],
        () => ['LMOVE', key(), key(), 'LEFT', 'RIGHT'],
        () => ['MOVE', key(), database()],
        () => ['COPY', key(), key(), 'DB', database(), 'REPLACE'],
        () => ['INCR', keyOf(1 + random.below(2), 0)],
        () => (random.below(10) === 0 ? ['CLUSTER', 'FLUSHSLOT', '0'] : ['DEL', key()]),
      ];
      const change = () => [['SELECT', database()], changes[random.below(changes.length)]()];
      for (let i = 0; i < 5; i++) client.say(['SELECT', database()], changes[0]());
      stopBeforePause(moving, '1');
      expect(moving.migrate(2)).toBe('OK');
      for (let step = 0; step < 80; step++) {
        client.say(...change(), 'MULTI', ...change(), ...change(), 'EXEC');
        if (random.below(20) === 0) moving.breakConnection();
        moving.cluster.advance(random.below(4) === 0 ? 1000 : 10);
      }
      const before = digestOf(moving, SOURCE);
      moving.call(SOURCE, 'CONFIG', 'SET', 'slotmesh-slot-migration-rate', '0');
      stopBeforePause(moving, '0');
      expect(moving.until('success', 'failed')).toMatchObject({ state: 'success', message: '' });
      moving.cluster.advance(1000);
      const digests = [TARGET, REPLICA_OF_TARGET, SOURCE, REPLICA_OF_SOURCE].map((node) =>
        digestOf(moving, node),
      );
      expect(digests).toEqual([before, before, '0'.repeat(40), '0'.repeat(40)]);
    },
  );

  it('shows its steps at both ends, and at the replicas of the target', () => {
    const moving = new Moving(1, 0, DATABASES);
    new Talk(moving.cluster, SOURCE).say('SELECT 3', `SET ${A} 3`);
    stopBeforePause(moving, '1');
    moving.migrate(0);
    moving.until('waiting-to-pause');
    expect(moving.latest(TARGET).state).toBe('waiting-for-paused');
    expect(moving.latest(REPLICA_OF_TARGET).state).toBe('occurring-on-primary');
    const looks = ['SELECT 3', 'DBSIZE', 'CLUSTER COUNTKEYSINSLOT 0'];
    const replica = new Talk(moving.cluster, REPLICA_OF_TARGET);
    expect(replica.say(...looks)).toEqual(['OK', 0, 1]);
    moving.call(SOURCE, 'CLUSTER', 'CANCELSLOTMIGRATIONS');
    moving.cluster.advance(100);
    const { state, message } = moving.latest(TARGET);
    expect(moving.latest(REPLICA_OF_TARGET)).toMatchObject({ state, message });
    expect(replica.say(...looks)).toEqual(['OK', 0, 0]);
  });

  it('has failed for a replica that leaves the shard of the target, until it is back', () => {
    const moving = new Moving(1, 0, DATABASES);
    moving.call(SOURCE, 'SET', A, '1');
    stopBeforePause(moving, '1');
    moving.migrate(0);
    moving.until('waiting-to-pause');
    expect(moving.call(REPLICA_OF_TARGET, 'CLUSTER', 'REPLICATE', 'NO', 'ONE')).toBe('OK');
    expect(moving.latest(REPLICA_OF_TARGET).state).toBe('failed');
    expect(moving.call(REPLICA_OF_TARGET, 'CLUSTER', 'COUNTKEYSINSLOT', '0')).toBe(0);
    const target = String(plain(moving.call(TARGET, 'CLUSTER', 'MYID')));
    expect(moving.call(REPLICA_OF_TARGET, 'CLUSTER', 'REPLICATE', target)).toBe('OK');
    moving.cluster.advance(7000);
    const listed = plain(moving.call(REPLICA_OF_TARGET, 'CLUSTER', 'GETSLOTMIGRATIONS'));
    expect(listed).toEqual([expect.arrayContaining(['occurring-on-primary'])]);
  });

  describe('to a target with fewer databases', () => {
    function withSmallTarget(): Moving {
      const moving = new Moving(0, 0, DATABASES);
      const target = moving.cluster.nodes[TARGET];
      target.kill();
      target.configure({ 'cluster-databases': '2' });
      target.start();
      moving.cluster.advance(5000);
      return moving;
    }

    it('is refused before a key moves', () => {
      const moving = withSmallTarget();
      new Talk(moving.cluster, SOURCE).say(`SET ${A} 0`, 'SELECT 2', `SET ${A} 2`);
      moving.migrate(0);
      const { message, keys_done } = moving.until('success', 'failed');
      expect(message).toMatch(/keys in database 2, and the target has cluster-databases 2/);
      expect(keys_done).toBe(0);
    });

    it('works if the slots do not use the others, and fails if they begin to', () => {
      const moving = withSmallTarget();
      const client = new Talk(moving.cluster, SOURCE);
      client.say('SELECT 1', `SET ${A} 1`, 'SELECT 3', `SET ${keyOf(1, 0)} 3`);
      stopBeforePause(moving, '1');
      moving.migrate(0);
      moving.until('waiting-to-pause');
      client.say(`SET ${B} 3`);
      expect(moving.until('success', 'failed').message).toMatch(/a key is in database 3/);
      expect(client.say(`GETDEL ${B}`)).toEqual(['3']);
      stopBeforePause(moving, '0');
      moving.migrate(0);
      expect(moving.until('success', 'failed').state).toBe('success');
    });
  });
});

describe('while a slot moves key by key', () => {
  /** A is in databases 0 and 1, and B in database 1. */
  function opened(): { moving: Moving; client: Talk } {
    const moving = new Moving(0, 0, DATABASES);
    const client = new Talk(moving.cluster, SOURCE);
    client.say('SELECT 1', `MSET ${A} 1 ${B} 1`, 'SELECT 0', `SET ${A} 0`);
    moving.call(TARGET, 'CLUSTER', 'SETSLOT', '0', 'IMPORTING', moving.id(SOURCE));
    moving.call(SOURCE, 'CLUSTER', 'SETSLOT', '0', 'MIGRATING', moving.id(TARGET));
    return { moving, client };
  }

  it('no key changes its database', () => {
    const { client } = opened();
    const replies = client.say(`MOVE ${A} 2`, `COPY ${A} ${A} REPLACE DB 1`);
    expect(replies).toEqual([TRY_AGAIN, TRY_AGAIN]);
  });

  it('the keys of a transaction are looked for in the databases that it selects', () => {
    const { client } = opened();
    const exec = (...commands: string[]) => client.say('MULTI', ...commands, 'EXEC').at(-1);
    expect(exec(`GET ${A}`, 'SELECT 2', `SET ${A} 2`)).toEqual(TRY_AGAIN);
    expect(exec(`GET ${A}`, 'SELECT 1', `GET ${B}`)).toEqual(['0', 'OK', '1']);
  });

  it('a script that meets a missing key is taken back in all databases', () => {
    const { client } = opened();
    const elsewhere = keyOf(5, 0);
    const calls = [
      ['INCR', A],
      ['MOVE', elsewhere, '3'],
      ['SELECT', '2'],
      ['SET', A, 'new'],
    ];
    const script = 'for _, call in ipairs(cjson.decode(ARGV[1])) do redis.call(unpack(call)) end';
    client.say('SELECT 1', `SET ${elsewhere} here`, 'SELECT 0');
    const replies = client.say(
      'MULTI',
      'SELECT 1',
      ['EVAL', script, '1', A, JSON.stringify(calls)],
      'EXEC',
    );
    expect(replies.at(-1)).toEqual(TRY_AGAIN);
    const looks = [`GET ${A}`, 'SELECT 1', `GET ${A}`, `GET ${elsewhere}`, 'SELECT 3', 'DBSIZE'];
    expect(client.say(...looks)).toEqual(['0', 'OK', '1', 'here', 'OK', 0]);
  });

  it('the source keeps the slot until all databases are empty', () => {
    const { moving, client } = opened();
    client.say(`DEL ${A}`);
    const reply = moving.call(SOURCE, 'CLUSTER', 'SETSLOT', '0', 'NODE', moving.id(TARGET));
    expect(reply).toMatch(/still hold keys/);
  });

  it('a client that has cached a missing key is told, although another database has the key', () => {
    const moving = new Moving(0, 0, DATABASES);
    const client = new Talk(moving.cluster, SOURCE);
    client.say('HELLO 3', `SET ${A} 0`, 'CLIENT TRACKING ON', 'SELECT 1', `GET ${A}`);
    moving.call(SOURCE, 'CLUSTER', 'SETSLOT', '0', 'MIGRATING', moving.id(TARGET));
    expect(client.hear(100)).toEqual([expect.objectContaining({ kind: 'invalidate' })]);
  });
});

it('a slot that is lost is emptied in all databases, also at the replica', () => {
  const moving = new Moving(1, 0, DATABASES);
  const pairs = Array.from({ length: 1000 }, (_, i) => [keyOf(0, i), 'value']).flat();
  new Talk(moving.cluster, SOURCE).say('SELECT 1', ['MSET', ...pairs], 'SELECT 3', [
    'MSET',
    ...pairs,
  ]);
  const stats = moving.call(SOURCE, 'CLUSTER', 'SLOT-STATS', 'SLOTSRANGE', '0', '0');
  expect(stats).toEqual([[0, ['key-count', 2000]]]);
  moving.call(TARGET, 'CLUSTER', 'SETSLOT', '0', 'IMPORTING', moving.id(SOURCE));
  moving.call(TARGET, 'CLUSTER', 'SETSLOT', '0', 'NODE', moving.id(TARGET));
  moving.cluster.advance(3000);
  for (const node of [SOURCE, REPLICA_OF_SOURCE]) {
    const { databases } = moving.cluster.nodes[node].server.keyspace;
    expect(databases.map((database) => database.countInSlot(0))).toEqual([0, 0, 0, 0]);
  }
});

it('FLUSHSLOT is a write: a replica refuses it, and gets its deletions from the primary', () => {
  const moving = new Moving(1, 0, DATABASES);
  const count = () => moving.call(REPLICA_OF_SOURCE, 'CLUSTER', 'COUNTKEYSINSLOT', '0');
  moving.call(SOURCE, 'SET', A, '1');
  moving.cluster.advance(100);
  expect(moving.call(REPLICA_OF_SOURCE, 'CLUSTER', 'FLUSHSLOT', '0')).toMatch(/^-READONLY/);
  expect(count()).toBe(1);
  expect(moving.call(SOURCE, 'CLUSTER', 'FLUSHSLOT', '0')).toBe('OK');
  moving.cluster.advance(100);
  expect(count()).toBe(0);
  const executed = moving.call(REPLICA_OF_SOURCE, 'INFO', 'commandstats');
  expect(executed).toContain('cmdstat_cluster|flushslot:calls=0,');
});

it('FLUSHSLOT empties all databases, and publishes the deletions', () => {
  const moving = new Moving(0, 0, { ...DATABASES, 'notify-keyspace-events': 'Eg' });
  const [client, listener] = [new Talk(moving.cluster, SOURCE), new Talk(moving.cluster, SOURCE)];
  client.say('SELECT 2', `SET ${A} 2`, 'SELECT 0');
  listener.say('SUBSCRIBE __keyevent@2__:del');
  expect(client.say('CLUSTER FLUSHSLOT 0', 'SELECT 2', 'DBSIZE')).toEqual(['OK', 'OK', 0]);
  expect(listener.hear(0)).toEqual([['message', '__keyevent@2__:del', A]]);
});

it('a database takes no memory of the keyspace before it is used', () => {
  const usedBytes = (count: string) =>
    new Moving(0, 0, { 'cluster-databases': count }).cluster.nodes[0].server.keyspace.usedBytes;
  expect(usedBytes('16')).toBe(usedBytes('1'));
});
