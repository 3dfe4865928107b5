// The append-only file where it meets other features. Each scene compares the data before and after they are loaded from the file.

import { MemoryClient } from '@slotmesh/memory-host';
import type { Reply } from '@slotmesh/resp';
import { describe, expect, it } from 'vitest';
import type { FileFailure } from '../../src/runtime/host.ts';
import { appending, holding, kill } from '../support/appending.ts';
import type { LoneServer } from '../support/lone-server.ts';
import { keyOf, Moving, plain, SOURCE, TARGET } from '../support/moving.ts';

const SOURCE_REPLICA = 3;
const TARGET_REPLICA = 4;
const EMPTY = '0'.repeat(40);

describe('one server', () => {
  const digestOf = (node: LoneServer): string => node.run('DEBUG DIGEST');

  /** Returns the server that has started after kill -9. */
  function expectSameData(node: LoneServer): LoneServer {
    const digest = digestOf(node);
    const next = appending('', kill(node));
    expect(digestOf(next)).toBe(digest);
    expect(next.run('DEBUG LOADAOF')).toBe('+OK\r\n');
    expect(digestOf(next)).toBe(digest);
    return next;
  }

  it.each(['yes', 'no'])(
    'scripts, transactions and blocked clients around a rewrite (aof-use-rdb-preamble %s)',
    (value) => {
      const node = appending(`aof-use-rdb-preamble ${value}`);
      const sha = node.run('SCRIPT LOAD "return 7"').split('\r\n')[1];
      node.run(
        `FUNCTION LOAD "#!lua name=l\\nredis.register_function('f', function() return redis.call('incr', 'n') end)"`,
      );
      node.run('XGROUP CREATE s g $ MKSTREAM\r\nSADD set a b c d');
      for (const line of ['BLMOVE a b LEFT LEFT 0', 'XREADGROUP GROUP g c BLOCK 0 STREAMS s >']) {
        node.connect().write(`${line}\r\n`);
      }
      const queue = ['INCR n', 'BGREWRITEAOF', 'SELECT 3', 'INCR n', 'SWAPDB 3 4', 'SELECT 0'];
      node.run(['MULTI', ...queue, 'RPUSH a 1 2', 'FCALL f 0', 'EXEC'].join('\r\n'));
      node.run(`EVAL "redis.call('xadd', 's', '*', 'f', redis.call('spop', 'set'))" 0`);
      node.time.advance(100);
      expect(node.run('INFO persistence')).toContain('aof_rewrites:1');
      const next = expectSameData(node);
      expect(next.run(`FCALL f 0\r\nEVALSHA ${sha} 0\r\nLLEN b`)).toBe(':3\r\n:7\r\n:1\r\n');
      expect(next.run('XPENDING s g')).toMatch(/^\*4\r\n:1\r\n/);
    },
  );

  it('a transaction that turns the file off and on', () => {
    const node = appending();
    const off = ['INCR n', 'INCR n', 'CONFIG SET appendonly no', 'INCR n'];
    node.run(
      ['MULTI', ...off, 'CONFIG SET appendonly yes', 'INCR n', 'INCR n', 'EXEC'].join('\r\n'),
    );
    node.run('INCR n');
    node.time.advance(1000);
    expect(expectSameData(node).run('GET n')).toBe('$1\r\n6\r\n');
  });

  it('a transaction that turns the file on', () => {
    const node = appending();
    node.run('CONFIG SET appendonly no');
    node.run('MULTI\r\nINCR n\r\nCONFIG SET appendonly yes\r\nINCR n\r\nEXEC');
    node.time.advance(1000);
    expect(expectSameData(node).run('GET n')).toBe('$1\r\n2\r\n');
  });

  it('keys and fields that expire before and while the server is down', () => {
    const node = appending();
    node.run('SET a 1 PX 50\r\nHSETEX h PX 50 FIELDS 1 f 1\r\nSET kept 1 PX 50\r\nPERSIST kept');
    node.time.advance(200);
    node.run('INCR a\r\nHINCRBY h f 1');
    const next = expectSameData(node);
    expect(next.run('MGET a kept\r\nHGET h f')).toBe('*2\r\n$1\r\n1\r\n$1\r\n1\r\n$1\r\n1\r\n');
  });

  it('a slow script that SHUTDOWN NOSAVE ends leaves none of its writes', () => {
    const node = appending('busy-reply-threshold 1');
    node.run('SET n 1');
    node.slowDown();
    const [busy, other] = [node.connect(), node.connect()];
    other.onReceived = () =>
      node.server.stop({ save: 'nosave', now: true, force: false }, () => undefined);
    busy.write(`EVAL "redis.call('incr', 'n') for i = 1, 1e8 do end" 0\r\n`);
    other.write('GET n\r\n');
    node.time.advance(100);
    expect(other.received).toMatch(/^-BUSY/);
    expect(node.server.state).toBe('over');
    expect(appending('', node).run('GET n')).toBe('$1\r\n1\r\n');
  });

  it('WAITAOF waits for the first base, and for a write that DEBUG delays', () => {
    const node = appending();
    node.run('CONFIG SET appendonly no\r\nSET a 1');
    const disk = holding(node, 'sync');
    const client = node.connect();
    client.write('CONFIG SET appendonly yes\r\nWAITAOF 1 0 0\r\nBGREWRITEAOF\r\n');
    node.time.advance(3000);
    expect(client.received).toBe('+OK\r\n');
    disk.open();
    expect(client.received).toMatch(/^\+OK\r\n\*2\r\n:1\r\n:0\r\n\+Background/);
    client.received = '';
    client.write('DEBUG AOF-FLUSH-SLEEP 5000000\r\nSET a 2\r\nWAITAOF 1 0 0\r\n');
    node.time.advance(4000);
    expect(client.received).toBe('');
    node.time.advance(8000);
    expect(client.received).toBe('+OK\r\n+OK\r\n*2\r\n:1\r\n:0\r\n');
  });
});

describe('a cluster', () => {
  function started(more: Record<string, string> = {}): Moving {
    const moving = new Moving(1, 0, { appendonly: 'yes', ...more });
    moving.fill(10, 10);
    moving.call(SOURCE, 'RPUSH', keyOf(1, 99), 'a', 'b');
    return moving;
  }

  const digestsOf = (moving: Moving): unknown[] =>
    moving.cluster.nodes.map((_, i) => moving.call(i, 'DEBUG', 'DIGEST'));

  function restart({ cluster }: Moving, ...indexes: number[]): void {
    for (const i of indexes) cluster.nodes[i].kill();
    for (const i of indexes) cluster.nodes[i].start();
    cluster.advance(500);
  }

  /** Each node starts alone, so that it has nothing but its own file. Returns the digests. */
  function expectSameData(moving: Moving): unknown[] {
    const { cluster } = moving;
    cluster.advance(200);
    const digests = digestsOf(moving);
    for (const node of cluster.nodes) node.kill();
    for (const [i, node] of cluster.nodes.entries()) {
      node.start();
      cluster.advance(10);
      expect(moving.call(i, 'DEBUG', 'DIGEST'), `node ${i}`).toBe(digests[i]);
      node.kill();
    }
    return digests;
  }

  /** Holds the fsyncs of a node until the returned function is called. */
  function holdSyncs({ cluster }: Moving, index: number): () => void {
    const { disk } = cluster.nodes[index];
    const held: ((failure?: FileFailure) => void)[] = [];
    disk.intercept = ({ step }, proceed) => (step === 'sync' ? void held.push(proceed) : proceed());
    return () => {
      disk.intercept = null;
      for (const proceed of held) proceed();
    };
  }

  /** The replies so far. */
  function send(client: MemoryClient, ...lines: string[]): unknown[] {
    const replies: unknown[] = [];
    const take = (reply: Reply | undefined): void => void replies.push(plain(reply));
    for (const line of lines) client.send(line.split(' '), take);
    return replies;
  }

  /** Begins a migration of ten slots that stops when the target has slot 0. */
  function beginImport(moving: Moving): void {
    moving.call(SOURCE, 'SET', keyOf(5, 0), 'x'.repeat(400_000));
    moving.call(SOURCE, 'CONFIG', 'SET', 'slotmesh-slot-migration-rate', '100000');
    moving.migrate(9);
    moving.cluster.advance(100);
    moving.call(SOURCE, 'CLUSTER', 'PAUSESLOTMIGRATIONS');
    expect(moving.call(TARGET, 'CLUSTER', 'COUNTKEYSINSLOT', '0')).toBe(10);
  }

  it.each(['node', 'proxy'])('WAITAOF at a %s waits for the fsync of the replica', (where) => {
    const moving = started();
    const { cluster } = moving;
    const proxy = where === 'proxy' ? cluster.startProxy() : null;
    cluster.advance(1500);
    const client =
      proxy === null
        ? cluster.connect(SOURCE)
        : new MemoryClient((handler) =>
            cluster.open({ host: proxy.address, port: proxy.port }, handler),
          );
    const release = holdSyncs(moving, SOURCE_REPLICA);
    const replies = send(client, `SET ${keyOf(0, 0)} new`, 'WAITAOF 1 1 0');
    // The primary sends PING meanwhile.
    cluster.advance(12_000);
    expect(replies).toEqual(['OK']);
    release();
    cluster.advance(1500);
    expect(replies).toEqual(['OK', [1, 1]]);
  });

  it('an atomic migration ends only when the target has synced the keys', () => {
    const moving = started();
    const [before] = digestsOf(moving);
    const release = holdSyncs(moving, TARGET);
    moving.migrate(9);
    moving.cluster.advance(300);
    expect(moving.sizes()).toEqual([101, 0]);
    release();
    moving.until('success');
    expect(expectSameData(moving)).toEqual([EMPTY, before, EMPTY, EMPTY, before, EMPTY]);
  });

  it('MIGRATE deletes a key only when the target has synced it', () => {
    const moving = started();
    const { address, port } = moving.cluster.nodes[TARGET];
    moving.call(TARGET, 'CLUSTER', 'SETSLOT', '1', 'IMPORTING', moving.id(SOURCE));
    moving.call(SOURCE, 'CLUSTER', 'SETSLOT', '1', 'MIGRATING', moving.id(TARGET));
    const release = holdSyncs(moving, TARGET);
    const line = `MIGRATE ${address} ${port} ${keyOf(1, 99)} 0 5000`;
    const replies = send(moving.cluster.connect(SOURCE), line);
    moving.cluster.advance(300);
    expect(replies).toEqual([]);
    release();
    moving.cluster.advance(10);
    expect(replies).toEqual(['OK']);
    expect(moving.sizes()).toEqual([100, 1]);
    expectSameData(moving);
  });

  it.each([
    [300, /^OK$/, [100, 1]],
    [700, /No key was sent/, [101, 0]],
  ])(
    'MIGRATE sends a key only when the source has synced it, which takes %i ms',
    (syncMs, reply, sizes) => {
      const moving = started();
      const { address, port } = moving.cluster.nodes[TARGET];
      moving.call(TARGET, 'CLUSTER', 'SETSLOT', '1', 'IMPORTING', moving.id(SOURCE));
      moving.call(SOURCE, 'CLUSTER', 'SETSLOT', '1', 'MIGRATING', moving.id(TARGET));
      const release = holdSyncs(moving, SOURCE);
      moving.call(SOURCE, 'SET', keyOf(1, 99), 'new');
      const replies = send(
        moving.cluster.connect(SOURCE),
        `MIGRATE ${address} ${port} ${keyOf(1, 99)} 0 500`,
      );
      moving.cluster.advance(syncMs);
      expect(moving.sizes()).toEqual([101, 0]);
      release();
      moving.cluster.advance(100);
      expect(String(replies)).toMatch(reply);
      expect(moving.sizes()).toEqual(sizes);
    },
  );

  it('a migration that is cancelled leaves no key in the files of the target', () => {
    const moving = started();
    beginImport(moving);
    moving.call(SOURCE, 'CLUSTER', 'CANCELSLOTMIGRATIONS');
    const digests = expectSameData(moving);
    expect([digests[TARGET], digests[TARGET_REPLICA]]).toEqual([EMPTY, EMPTY]);
  });

  it('a target that restarts during an import deletes its keys, and takes them again', () => {
    const moving = started();
    beginImport(moving);
    const [before] = digestsOf(moving);
    restart(moving, TARGET);
    moving.cluster.agree();
    for (const node of [TARGET, TARGET_REPLICA]) expect(moving.call(node, 'KEYS', '*')).toEqual([]);
    moving.call(SOURCE, 'CLUSTER', 'CANCELSLOTMIGRATIONS');
    moving.cluster.advance(1000);
    moving.call(SOURCE, 'CONFIG', 'SET', 'slotmesh-slot-migration-rate', '0');
    const isPrimary = (moving.call(TARGET, 'ROLE') as unknown[])[0] === 'master';
    expect(moving.migrate(9, isPrimary ? TARGET : TARGET_REPLICA)).toBe('OK');
    moving.until('success');
    expect(expectSameData(moving)).toEqual([EMPTY, before, EMPTY, EMPTY, before, EMPTY]);
  });

  it.each(['no rewrite', 'yes', 'no'])(
    'a replica that restarts hides the keys of an import until its end (%s)',
    (preamble) => {
      const moving = started({ 'aof-use-rdb-preamble': preamble === 'no' ? 'no' : 'yes' });
      const fullSyncs = () =>
        /sync_full:\d+/.exec(String(moving.call(TARGET, 'INFO', 'stats')))?.[0];
      const before = fullSyncs();
      beginImport(moving);
      if (preamble !== 'no rewrite') moving.call(TARGET_REPLICA, 'BGREWRITEAOF');
      moving.cluster.advance(100);
      restart(moving, TARGET_REPLICA);
      expect(moving.call(TARGET_REPLICA, 'CLUSTER', 'COUNTKEYSINSLOT', '0')).toBe(10);
      expect(moving.call(TARGET_REPLICA, 'DBSIZE')).toBe(0);
      moving.call(SOURCE, 'CONFIG', 'SET', 'slotmesh-slot-migration-rate', '0');
      moving.call(SOURCE, 'CLUSTER', 'RESUMESLOTMIGRATIONS');
      moving.until('success');
      moving.cluster.advance(100);
      restart(moving, TARGET_REPLICA);
      expect(moving.call(TARGET_REPLICA, 'DBSIZE')).toBe(101);
      expect(fullSyncs()).toBe(before);
    },
  );

  it('a primary that was replaced forgets the writes that its successor lacks', () => {
    const moving = started();
    const { cluster } = moving;
    cluster.advance(100);
    cluster.setCut(SOURCE, SOURCE_REPLICA, true);
    expect(moving.call(SOURCE, 'SET', keyOf(0, 0), 'lost')).toBe('OK');
    cluster.nodes[SOURCE].kill();
    cluster.advance(8000);
    cluster.mendCuts();
    expect(moving.call(SOURCE_REPLICA, 'SET', keyOf(0, 1), 'new')).toBe('OK');
    restart(moving, SOURCE);
    cluster.agree();
    const digests = expectSameData(moving);
    expect(digests[SOURCE]).toBe(digests[SOURCE_REPLICA]);
  });

  it('a manual failover between writes', () => {
    const moving = started();
    moving.call(SOURCE_REPLICA, 'CLUSTER', 'FAILOVER');
    moving.cluster.advance(1000);
    const script = "redis.call('incr', KEYS[1]) return redis.call('incr', KEYS[1])";
    expect(moving.call(SOURCE_REPLICA, 'EVAL', script, '1', keyOf(0, 50))).toBe(2);
    const digests = expectSameData(moving);
    expect(digests[SOURCE]).toBe(digests[SOURCE_REPLICA]);
  });

  it('CLUSTER RESET empties the file of a replica', () => {
    const moving = started();
    expect(moving.call(SOURCE_REPLICA, 'CLUSTER', 'RESET')).toBe('OK');
    expect(expectSameData(moving)[SOURCE_REPLICA]).toBe(EMPTY);
  });
});
