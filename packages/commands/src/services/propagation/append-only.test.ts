// What the append-only file is fed, what replies depend on, and the commands about the file.

import { keySlot } from '@slotmesh/crc16-slots';
import { describe, expect, test } from 'vitest';
import { testCluster } from '../../../test/support/cluster-node.ts';
import { set } from '../../../test/support/replicating.ts';
import { appending, load, TestFile } from '../../../test/support/test-file.ts';
import { TestReplication } from '../../../test/support/test-replication.ts';
import { words } from '../../../test/support/transcript.ts';

describe('the feed', () => {
  test('each sink has its own MULTI and EXEC', () => {
    const { client, file, replication } = appending();
    const script = `
      redis.call('set', 'both', 1)
      redis.set_repl(redis.REPL_AOF) redis.call('set', 'file', 1)
      redis.set_repl(redis.REPL_NONE) redis.call('set', 'none', 1)`;
    client.run('EVAL', script, '0');
    expect(file.take()).toEqual(['MULTI', '0 set both 1', '0 set file 1', 'EXEC']);
    expect(replication.take()).toEqual(['0 set both 1']);
    client.run('EVAL', "redis.set_repl(redis.REPL_REPLICA) redis.call('del', 'both')", '0');
    for (const line of ['MULTI', 'PUBLISH c m', 'SET a 1', 'EXEC', 'SPUBLISH c m']) {
      client.run(...words(line));
    }
    expect(file.take()).toEqual(['0 SET a 1']);
    expect(replication.take()).toEqual([
      '0 del both',
      'MULTI',
      '0 PUBLISH c m',
      '0 SET a 1',
      'EXEC',
      '0 SPUBLISH c m',
    ]);
  });

  test('needs no replica for expiry, eviction and fields that expire', () => {
    const { node, client, file, replication } = appending();
    replication.feed.isActive = false;
    client.run('SET', 'a', '1', 'PX', '5');
    client.run('HSETEX', 'h', 'PX', '5', 'FIELDS', '1', 'f', 'v');
    client.run('SET', 'b', '1');
    file.take();
    node.nowMs += 10;
    client.run('GET', 'a');
    client.run('HGET', 'h', 'f');
    set(node, 'maxmemory-policy', 'allkeys-random');
    set(node, 'maxmemory', '1');
    node.processor.evictKeys();
    expect(file.take()).toEqual(['0 DEL a', '0 HDEL h f', '0 DEL b']);
    expect(replication.take()).toEqual([]);
  });

  test("a replica feeds its primary's changes and its own, with absolute times", () => {
    const { node, client, file, fromPrimary } = appending('replica');
    for (const line of [
      'PING',
      'SELECT 2',
      'MULTI',
      'SETEX a 1 v',
      'INCR n',
      'EXEC',
      'PUBLISH c m',
    ]) {
      fromPrimary(...words(line));
    }
    set(node, 'replica-read-only', 'no');
    client.run('SET', 'own', '1');
    expect(file.take()).toEqual([
      'MULTI',
      `2 SET a v PXAT ${node.nowMs + 1000}`,
      '2 INCR n',
      'EXEC',
      '0 SET own 1',
    ]);
  });

  test('a paused script that a change of role ends has its EXEC in the file', () => {
    const { node, client, file, replication } = appending();
    let nowUs = 0;
    node.monotonicUs = () => (nowUs += 1000);
    set(node, 'busy-reply-threshold', '1');
    client.run('EVAL', "redis.call('incr', 'n') while true do end", '0');
    expect(file.take()).toEqual(['MULTI', '0 incr n']);
    replication.follow('h', 1);
    while (node.later.length > 0) node.later.shift()!();
    expect(file.take()).toEqual(['EXEC']);
    expect(client.session.awaitedPosition).toBe(file.position);
  });

  test('a paused script that outlasts the backlog leaves no EXEC for the next replica', () => {
    const { node, client, file, replication } = appending();
    let nowUs = 0;
    node.monotonicUs = () => (nowUs += 1000);
    set(node, 'busy-reply-threshold', '1');
    file.feed.isActive = false;
    client.run('EVAL', "redis.call('incr', 'n') for i = 1, 500 do redis.call('ping') end", '0');
    expect(replication.take()).toEqual(['MULTI', '0 incr n']);
    replication.feed.isActive = false;
    while (node.later.length > 0) node.later.shift()!();
    replication.feed.isActive = true;
    client.run('SET', 'a', '1');
    expect(replication.take()).toEqual(['0 SET a 1']);
  });

  test('only data that are discarded for good are flushed in the file', () => {
    const { node, file, replication } = appending();
    node.processor.emptyData();
    expect(file.take()).toEqual([]);
    node.processor.discardData();
    expect(file.take()).toEqual(['0 FLUSHALL']);
    expect(replication.take()).toEqual([]);
  });

  test.each(['DEBUG RELOAD', `CLUSTER FLUSHSLOT ${keySlot(Buffer.from('l'))}`])(
    'an expired key that %s drops does not swallow a later write',
    (line) => {
      const file = new TestFile();
      const { node, settle } = testCluster({ appendOnly: file, debug: 'yes' });
      const client = node.connect();
      client.run('CLUSTER', 'ADDSLOTSRANGE', '0', '16383');
      settle(5000);
      client.run('RPUSH', 'l', 'old');
      client.run('PEXPIRE', 'l', '5');
      node.nowMs += 10;
      // A pause keeps the key from expiring. FLUSHSLOT would wait for its end.
      if (line === 'DEBUG RELOAD') node.processor.pauseWrites('disk');
      expect(client.run(...words(line))).toBe('+OK\r\n');
      node.processor.resumeWrites('disk');
      client.run('RPUSH', 'l', 'new');
      const loaded = load(appending().node, file.bytes);
      loaded.nowMs = node.nowMs;
      expect(loaded.connect().run('LRANGE', 'l', '0', '-1')).toBe('*1\r\n$3\r\nnew\r\n');
    },
  );

  test("a replica's file names the slots that migrate to its shard", () => {
    const file = new TestFile();
    const replication = new TestReplication();
    replication.role = 'replica';
    const link = testCluster({ appendOnly: file, replication }).node.connect({
      isPrimaryLink: true,
    });
    const imports = (): string[] =>
      load(testCluster().node, file.bytes).processor.slotImports.map(
        ({ name, slots }) => `${name} ${slots.count}`,
      );
    link.run(...words('CLUSTER SYNCSLOTS ESTABLISH SOURCE s NAME one SLOTSRANGE 0 9 20 20'));
    link.run(...words('CLUSTER SYNCSLOTS ESTABLISH SOURCE s NAME two SLOTSRANGE 30 31'));
    expect(imports()).toEqual(['one 11', 'two 2']);
    link.run(...words('CLUSTER SYNCSLOTS FINISH STATE SUCCESS NAME one'));
    expect(imports()).toEqual(['two 2']);
    expect(new Set(file.commands.map(({ words }) => words[0]))).toEqual(new Set(['ECHO']));
  });
});

describe('the position that a reply depends on', () => {
  /** Of a new client after these commands. */
  function awaited({ node }: ReturnType<typeof appending>, ...lines: string[]): number {
    const client = node.connect();
    for (const line of lines) client.run(...words(line));
    return client.session.awaitedPosition;
  }

  test('is that of the last write to the keys that were read', () => {
    const server = appending();
    expect(awaited(server, 'SET a 1')).toBe(1);
    expect(awaited(server, 'MULTI', 'SET b 1', 'SET c 1', 'EXEC')).toBe(5);
    expect(awaited(server, 'SET d 1')).toBe(6);
    expect(awaited(server, 'GET a')).toBe(1);
    expect(awaited(server, 'SETNX a 2')).toBe(1);
    expect(awaited(server, 'MGET a b', 'GET a')).toBe(5);
    expect(awaited(server, 'GET other', 'PING', 'INFO', 'CONFIG GET save', 'PUBLISH c m')).toBe(0);
  });

  test('of a script or a transaction is that of the keys that it has read', () => {
    const server = appending();
    for (const key of ['a', 'b', 'c']) awaited(server, `SET ${key} 1`);
    expect(awaited(server, 'EVAL_RO return(1) 1 c')).toBe(0);
    expect(awaited(server, "EVAL return(redis.call('GET','b')) 1 c")).toBe(2);
    expect(awaited(server, 'MULTI', 'GET b', 'GET a', 'EXEC')).toBe(2);
  });

  test.each([
    'KEYS *',
    'SCAN 0',
    'DBSIZE',
    'RANDOMKEY',
    'SORT_RO l BY *',
    "EVAL_RO return(redis.call('DBSIZE')) 0",
    'FUNCTION LIST',
  ])('%s depends on all writes', (line) => {
    const server = appending();
    awaited(server, 'SET a 1');
    expect(awaited(server, line)).toBe(1);
  });

  test.each(['FLUSHALL', 'SWAPDB 0 1'])('every read depends on %s', (line) => {
    const server = appending();
    awaited(server, line);
    expect(awaited(server, 'GET any')).toBe(1);
  });

  test('a client that is woken depends on what woke it', () => {
    const server = appending();
    const { node, file } = server;
    awaited(server, 'XGROUP CREATE s g $ MKSTREAM');
    const [popper, reader] = [node.connect(), node.connect()];
    popper.run('BLPOP', 'l', '0');
    reader.run(...words('XREADGROUP GROUP g c BLOCK 0 STREAMS s >'));
    awaited(server, 'RPUSH l a');
    expect(popper.session.awaitedPosition).toBe(file.position);
    awaited(server, 'DEL s');
    expect(reader.take()).toMatch(/^-/);
    expect(reader.session.awaitedPosition).toBe(file.position);
  });

  test('reads count from the moment that they are held, with the writes before it', () => {
    const server = appending();
    const { file, node } = server;
    file.holdsReads = false;
    node.processor.stateChanged();
    expect(awaited(server, 'SET a 1')).toBe(1);
    expect(awaited(server, 'GET a')).toBe(0);
    file.holdsReads = true;
    node.processor.stateChanged();
    expect(awaited(server, 'GET a')).toBe(1);
  });
});

describe('WAITAOF', () => {
  const counts = (local: number, replicas: number): string => `*2\r\n:${local}\r\n:${replicas}\r\n`;

  test('waits for the own file and for those of replicas', () => {
    const { node, client, file, replication } = appending();
    client.run('SET', 'a', '1');
    expect(client.run('WAITAOF', '0', '0', '0')).toBe(counts(0, 0));
    expect(client.run('WAITAOF', '1', '1', '0')).toBe('');
    expect(replication.calls).toEqual(['requestAcks']);
    replication.acknowledged.push(replication.offset);
    file.syncedPosition = file.position;
    node.processor.fileSynced();
    expect(client.take()).toBe('');
    replication.synced.push(replication.offset);
    node.processor.replicasAcknowledged();
    expect(client.take()).toBe(counts(1, 1));
  });

  test('answers at once in a transaction and in a script, and when its time is up', () => {
    const { node, client, replication } = appending();
    replication.synced.push(0);
    client.run('SET', 'a', '1');
    expect(client.run('EVAL', "return redis.call('waitaof', 1, 1, 0)", '0')).toBe(counts(0, 0));
    client.run('MULTI');
    client.run('WAITAOF', '1', '0', '0');
    expect(client.run('EXEC')).toBe(`*1\r\n${counts(0, 0)}`);
    client.run('WAITAOF', '1', '0', '50');
    node.nowMs += 50;
    node.processor.tick();
    expect(client.take()).toBe(counts(0, 0));
  });

  test('ends with an error when the file is turned off, or the node is demoted', () => {
    const { node, client, file, replication } = appending();
    const other = node.connect();
    client.run('SET', 'a', '1');
    client.run('WAITAOF', '1', '1', '0');
    other.run('WAITAOF', '0', '1', '0');
    file.isOn = false;
    node.processor.fileSynced();
    expect(client.take()).toContain('-ERR WAITAOF cannot be used when numlocal is set');
    expect(other.take()).toBe('');
    replication.follow('h', 1);
    expect(other.take()).toContain('-UNBLOCKED force unblock');
  });
});

describe('a file that cannot be written', () => {
  const MISCONF = 'MISCONF Errors writing to the AOF file: No space left on device';

  function failing(role: 'primary' | 'replica'): ReturnType<typeof appending> {
    const server = appending(role);
    server.file.failure = 'No space left on device';
    server.node.processor.stateChanged();
    return server;
  }

  test('refuses writes and PING, and serves reads', () => {
    const { node, client, file } = failing('primary');
    expect(client.run('SET', 'a', '1')).toBe(`-${MISCONF}\r\n`);
    expect(client.run('PING')).toBe(`-${MISCONF}\r\n`);
    expect(client.run('EVAL', "redis.call('set', 'a', 1)", '0')).toContain(MISCONF);
    expect(client.run('EVAL', '#!lua\nreturn 1', '0')).toContain(MISCONF);
    expect(client.run('EVAL', "return redis.call('exists', 'a')", '0')).toBe(':0\r\n');
    expect(client.run('INFO', 'persistence')).toContain('aof_last_write_status:err');
    file.failure = null;
    node.processor.stateChanged();
    expect(client.run('SET', 'a', '1')).toBe('+OK\r\n');
  });

  test('stops a replica only with replica-ignore-disk-write-errors no', () => {
    const { node, client, replication, fromPrimary } = failing('replica');
    fromPrimary('INCR', 'n');
    set(node, 'replica-ignore-disk-write-errors', 'no');
    fromPrimary('INCR', 'n');
    expect(client.run('GET', 'n')).toBe('$1\r\n1\r\n');
    expect(replication.calls).toEqual([`stream failed: incr: ${MISCONF}`]);
  });
});

test('BGREWRITEAOF', () => {
  const { client, file } = appending();
  const text = 'Background append only file rewriting';
  expect(client.run('BGREWRITEAOF')).toBe(`+${text} started\r\n`);
  client.run('MULTI');
  client.run('BGREWRITEAOF');
  expect(client.run('EXEC')).toBe(`*1\r\n+${text} scheduled\r\n`);
  file.outcome = 'inProgress';
  expect(client.run('BGREWRITEAOF')).toBe(`-ERR ${text} already in progress\r\n`);
});

test('DEBUG LOADAOF blocks its client until the file is loaded', () => {
  const { client, file } = appending();
  expect(client.run('DEBUG', 'LOADAOF')).toBe('');
  file.reloads[0](null);
  expect(client.run('DEBUG', 'LOADAOF')).toBe('+OK\r\n');
  file.reloads[1]('a file is missing');
  expect(client.take()).toBe('-ERR Error trying to load the AOF files: a file is missing\r\n');
});

test('INFO has the sizes only while the file is on, and its buffers evict no keys', () => {
  const { client, file } = appending();
  file.more = { sizeBytes: 70, bufferBytes: 4096, rewrites: 2 };
  const fields = ['aof_enabled:1', 'aof_current_size:70', 'aof_rewrites:2', 'mem_aof_buffer:4096'];
  expect(client.run('INFO').split('\r\n')).toEqual(
    expect.arrayContaining([...fields, 'mem_not_counted_for_evict:4096']),
  );
  file.isOn = false;
  client.run('CONFIG', 'RESETSTAT');
  expect(client.run('INFO')).not.toContain('aof_current_size');
  expect(client.run('INFO')).toContain('aof_rewrites:0');
});
