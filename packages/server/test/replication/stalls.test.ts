// A replica never skips what it cannot apply.

import { MemoryCluster } from '@slotmesh/memory-host';
import { encodeCommands } from '@slotmesh/resp';
import { describe, expect, it } from 'vitest';
import { DISK_FULL } from '../support/controlled-files.ts';
import { MockPrimary, snapshotOf } from '../support/mock-primary.ts';
import { plain } from '../support/moving.ts';

const OLD = '$5\r\nvalue\r\n';
const NOTHING = '$-1\r\n';

describe.each([
  ['an unknown command', ['FROBNICATE k'], "unknown command 'FROBNICATE'"],
  ['an unknown option', ['SET k v FROBNICATE'], "'set' has failed: ERR syntax error"],
  ['too few arguments', ['SET k'], 'wrong number of arguments'],
  ['an error of the data', ['LPUSH old a'], 'WRONGTYPE'],
  ['a missing database', ['SELECT 99', 'SET k v'], 'DB index is out of range'],
  ['a script that fails', ['EVAL error("no") 0'], "'eval' has failed"],
  ['an unknown command in a transaction', ['MULTI', 'SET k v', 'FROBNICATE', 'EXEC'], 'FROBNICATE'],
  [
    'an error before the first write of a transaction',
    ['MULTI', 'SELECT 1', 'SELECT 99', 'SET k v', 'EXEC'],
    'out of range',
  ],
])('after %s', (_name, lines, reason) => {
  it('a replica stays where it was, says why, and gets past it by a snapshot', () => {
    const primary = new MockPrimary();
    const { replica } = primary;
    primary.send('INCR count');
    const { offset } = primary;
    primary.send(...lines, 'SET later v');
    replica.time.advance(2500);
    expect(primary.acknowledged).toBe(offset);
    expect(primary.info('slave_repl_offset')).toBe(`${offset}`);
    expect(primary.info('master_link_status')).toBe('down');
    expect(primary.info('master_link_stall_reason')).toContain(reason);
    expect(replica.lines.filter((line) => line.includes(reason))).toHaveLength(2);
    expect(replica.run('MGET old count k later')).toBe(
      `*4\r\n${OLD}$1\r\n1\r\n${NOTHING}${NOTHING}`,
    );
    expect(replica.server.replication.savedHistory()).toMatchObject({ offset, streamDb: 0 });

    primary.snapshot = snapshotOf({ later: 'v' });
    replica.time.advance(3000);
    expect(primary.syncs.map(({ kind }) => kind)).toEqual(['full', 'partial', 'full']);
    expect(primary.acknowledged).toBe(primary.offset);
    expect(primary.info('master_link_stall_reason')).toBeUndefined();
    expect(replica.run('GET later')).toBe('$1\r\nv\r\n');
  });
});

it('commands before bytes that are no command are applied once', () => {
  const primary = new MockPrimary();
  primary.sendBytes(
    Buffer.concat([encodeCommands([['INCR', 'count']]), Buffer.from('*1\r\n!4\r\n')]),
  );
  primary.replica.time.advance(2500);
  expect(primary.info('master_link_stall_count')).toBe('2');
  expect(primary.replica.run('GET count')).toBe('$1\r\n1\r\n');
});

it.each([
  [['PING', 'SELECT 0', 'SET k v'], '$1\r\nv\r\n', undefined],
  [['PING', 'SET k v'], NOTHING, "'set' has failed: ERR there is no database 99"],
])('a stream that begins in a missing database: %j', (lines, value, reason) => {
  const primary = new MockPrimary();
  primary.snapshot = snapshotOf({}, 0, 99);
  primary.replica.run('REPLICAOF NO ONE\r\nREPLICAOF 192.0.2.11 6379');
  primary.send(...lines);
  expect(primary.replica.run('GET k')).toBe(value);
  expect(primary.info('master_link_stall_reason')).toBe(reason);
});

it('the waits double up to a minute, though snapshots load in between', () => {
  const primary = new MockPrimary();
  for (let i = 0; i < 260; i++) {
    primary.send('FROBNICATE');
    primary.replica.time.advance(1000);
  }
  const times = primary.syncs.map(({ atMs }) => atMs);
  const waits = times.slice(1).map((atMs, i) => (atMs - times[i]) / 1000);
  const least = [1, 2, 4, 8, 16, 32, 60, 60, 60];
  expect(waits.map((wait, i) => wait >= least[i] && wait <= least[i] + 2)).toEqual(
    least.map(() => true),
  );
});

it.each([
  ['a database that is not there', snapshotOf({ a: 'b' }, 99), 'database 99'],
  [
    'a large file that is cut off',
    snapshotOf({
      a: Array.from({ length: 300_000 }, (_, i) => (i * 7919).toString(36)).join(''),
    }).slice(0, -9),
    'incomplete',
  ],
  ['an unknown version', Buffer.from('REDIS0099\xff', 'latin1'), 'version 99'],
])('a snapshot with %s leaves the data and their offset', (_name, snapshot, reason) => {
  const primary = new MockPrimary();
  primary.send('SET k v');
  const { offset } = primary;
  primary.snapshot = snapshot;
  primary.send('FROBNICATE');
  primary.replica.time.advance(20_000);
  expect(primary.syncs).toHaveLength(5);
  expect(primary.info('master_link_stall_reason')).toContain(reason);
  expect(primary.replica.run('GET old')).toBe(OLD);
  expect(primary.replica.server.replication.offsetForRank).toBe(offset);
  expect(primary.acknowledged).toBe(offset);
});

describe('a transaction that fails after a write', () => {
  const TORN = ['MULTI', 'XADD half 1-1 a b', 'SET k v FROBNICATE', 'SET rest v', 'EXEC'];

  it('is not served, saved or passed on until a snapshot has replaced it', () => {
    const primary = new MockPrimary('save 1 1');
    const { replica } = primary;
    const [follower, blocked] = [replica.connect(), replica.connect()];
    follower.write(`PSYNC ${primary.info('master_replid')} 1\r\n`);
    blocked.write('XREAD BLOCK 0 STREAMS half $\r\n');
    replica.settle();
    const { snapshot } = primary;
    const { writes } = replica.files;
    primary.snapshot = new Uint8Array(20);
    primary.send(...TORN);
    replica.time.advance(5000);
    expect(replica.run('XLEN half')).toMatch(/^-MASTERDOWN .* part of a transaction/);
    expect(replica.run('KEYS *')).toMatch(/^-MASTERDOWN/);
    expect(replica.run("EVAL \"return redis.call('XLEN', 'half')\" 0")).toMatch(/^-/);
    expect(blocked.received).toMatch(/^-UNBLOCKED/);
    expect([follower.received, follower.isClosed]).toEqual(['+CONTINUE\r\n', true]);
    expect(replica.files.writes).toBe(writes);
    expect(primary.acknowledged).toBe(0);
    expect(primary.syncs.map(({ kind }) => kind)).not.toContain('partial');

    primary.snapshot = snapshot;
    replica.time.advance(5000);
    expect(replica.run('KEYS *')).toBe('*1\r\n$3\r\nold\r\n');
  });

  it('is noticed where the write was not to a key', () => {
    const primary = new MockPrimary();
    primary.send('MULTI', 'FUNCTION FLUSH', 'SELECT 99', 'EXEC');
    expect(primary.replica.run('GET old')).toMatch(/^-MASTERDOWN/);
  });
});

describe('when its primary dies', () => {
  const REPLICA = 3;

  /** The first primary sends its replica these commands, and dies. */
  function stalled(...lines: string[]): MemoryCluster {
    const directives = { 'cluster-node-timeout': '2000', 'cluster-replica-validity-factor': '0' };
    const cluster = new MemoryCluster({ replicas: 1, directives });
    cluster.call(0, 'SET', 'b', 'old');
    const { machine } = cluster.nodes[0].server.replication;
    machine.append(0, encodeCommands(lines.map((line) => line.split(' '))));
    cluster.call(0, 'SET', 'b', 'new');
    cluster.advance(10);
    cluster.nodes[0].kill();
    cluster.advance(15_000);
    return cluster;
  }

  it('a stalled replica is elected like one that lags', () => {
    expect(plain(stalled('FROBNICATE').call(REPLICA, 'GET', 'b'))).toBe('old');
  });

  it('a replica with a part of a transaction is promoted only by TAKEOVER', () => {
    const cluster = stalled('MULTI', 'SET b half', 'SELECT 1', 'EXEC');
    cluster.call(REPLICA, 'CLUSTER', 'FAILOVER', 'FORCE');
    cluster.advance(3000);
    expect(cluster.nodes[REPLICA].server.replication.role).toBe('replica');
    cluster.call(REPLICA, 'CLUSTER', 'FAILOVER', 'TAKEOVER');
    cluster.agree();
    expect(plain(cluster.call(REPLICA, 'GET', 'b'))).toBe('half');
  });
});

describe('settings', () => {
  it.each(['panic', 'panic-on-replicas'])(
    'propagation-error-behavior %s ends the process',
    (word) => {
      const primary = new MockPrimary(`propagation-error-behavior ${word}`);
      expect(() => primary.send('FROBNICATE')).toThrow(/propagation-error-behavior.*FROBNICATE/);
    },
  );

  it.each([
    ['yes', '$1\r\nv\r\n', undefined],
    ['no', NOTHING, expect.stringContaining('MISCONF')],
  ])('replica-ignore-disk-write-errors %s', (word, value, reason) => {
    const primary = new MockPrimary(`save 3600 1\nreplica-ignore-disk-write-errors ${word}`);
    primary.replica.files.failure = DISK_FULL;
    primary.replica.run('BGSAVE');
    primary.send('SET k v');
    expect(primary.replica.run('GET k')).toBe(value);
    expect(primary.info('master_link_stall_reason')).toEqual(reason);
  });

  it('the limits for clients do not apply to the stream or to files', () => {
    const limits = 'proto-max-bulk-len 1mb\nclient-query-buffer-limit 1mb';
    const primary = new MockPrimary(`${limits}\nenable-debug-command yes`);
    primary.send(
      `SET a ${'x'.repeat(2_000_000)}`,
      'APPEND a x',
      'SETRANGE b 2000000 x',
      'SETBIT c 16000000 1',
      'BITFIELD d SET u8 16000000 1',
    );
    expect(primary.acknowledged).toBe(primary.offset);
    expect(primary.replica.run('DEBUG RELOAD')).toBe('+OK\r\n');
    for (const key of 'abcd') expect(primary.replica.run(`STRLEN ${key}`)).toBe(':2000001\r\n');
  });

  it('a string of 1 GiB in a snapshot is not refused for its length', () => {
    const primary = new MockPrimary();
    primary.snapshot = Buffer.from('REDIS0010\0\x01k\x80\x40\0\0\0', 'latin1');
    primary.replica.run('REPLICAOF NO ONE\r\nFLUSHALL\r\nREPLICAOF 192.0.2.11 6379');
    expect(primary.info('master_link_stall_reason')).toContain('the file is incomplete');
  });
});
