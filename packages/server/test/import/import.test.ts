// CLUSTER IMPORT at a durable shard in memory. The test plays the tool.

import { RdbWriter } from '@slotmesh/rdb';
import { encodeCommands } from '@slotmesh/resp';
import { describe, expect, it } from 'vitest';
import { ALWAYS, DurableCluster } from '../support/durable-cluster.ts';
import { plain } from '../support/moving.ts';

const ALL = '0-16383';
const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
const streamOf = (...lines: string[]) => encodeCommands(lines.map((line) => line.split(' ')));

class Shard extends DurableCluster {
  constructor(directives: Record<string, string> = {}, replicas = 2) {
    super({ primaries: 1, replicas, directives, isOn: replicas > 0 });
  }

  get primary(): number {
    return this.shard.length === 1 ? 0 : (this.leader ?? 0);
  }

  import(...words: (string | number | Uint8Array)[]): unknown {
    const args = words.map((word) => (typeof word === 'number' ? String(word) : word));
    return plain(this.call(this.primary, 'CLUSTER', 'IMPORT', ...args));
  }

  begin(source = ALL): unknown {
    const parts = [{ slots: source, position: null }];
    const record = { version: 1, id: 'i', source: 'old', state: 'copying', slots: ALL, parts };
    return this.import('BEGIN', JSON.stringify(record));
  }

  /** A snapshot at offset 100 with `kept`, and with `due`, which expired long ago. */
  load(): void {
    const writer = new RdbWriter();
    writer.selectDatabase(0);
    for (const [name, expireAtMs] of [
      ['kept', -1],
      ['due', 1],
    ] as const) {
      const key = bytesOf(name);
      writer.stringEntry(key, 0, key.length, bytesOf('1'), 0, 1, expireAtMs);
    }
    writer.finish();
    for (const [at, byte] of writer.take().entries()) {
      expect(this.import('SNAPSHOT', 'i', 0, at, Uint8Array.of(byte))).toBe('OK');
    }
    expect(this.import('LOADED', 'i', 0, 'h', 100)).toBe('OK');
  }

  stream(offset: number, bytes: Uint8Array): unknown {
    return this.import('STREAM', 'i', 0, 'h', offset, 'KEYS', bytes);
  }

  position(node = this.primary): unknown {
    const [, text] = /import_record:(.*)/.exec(String(this.ask(node, 'INFO slotmesh'))) ?? [];
    return JSON.parse(text).parts[0].position;
  }

  /** As the tool reads keys. */
  peek(command: string): unknown {
    const replies = this.send(this.primary, 'CLIENT IMPORT-SOURCE ON', command);
    this.until(() => replies.length === 2);
    return replies[1];
  }
}

function loaded(...args: ConstructorParameters<typeof Shard>): Shard {
  const shard = new Shard(...args);
  expect(shard.begin()).toBe('OK');
  shard.load();
  return shard;
}

describe('a shard that imports', () => {
  it('runs each command once, wherever a failover cuts the stream', () => {
    const bytes = streamOf('INCR kept', 'MULTI', 'INCR kept', 'RENAME due b', 'EXEC', 'INCR kept');
    const first = streamOf('INCR kept').length;
    for (const cut of [first - 1, first, first + 40, bytes.length - first - 1]) {
      const shard = loaded();
      const applied = cut < first ? 0 : first;
      expect(shard.stream(100, bytes.subarray(0, cut))).toContain(100 + applied);
      shard.kill(0);
      shard.settled(2);
      expect(shard.position()).toEqual({ history: 'h', offset: 100 + applied, database: 0 });
      for (const offset of [0, cut].filter((one) => one !== applied)) {
        expect(String(shard.stream(100 + offset, bytes.subarray(offset)))).toContain(
          'IMPORTPOSITION',
        );
      }
      expect(shard.stream(100 + applied, bytes.subarray(applied))).toContain(100 + bytes.length);
      expect([shard.peek('GET kept'), shard.peek('GET b')]).toEqual(['4', '1']);
    }
  });

  it.each([
    ['its append-only file', ALWAYS, null],
    ['a rewritten file', ALWAYS, 'BGREWRITEAOF'],
    ['a file of commands', { ...ALWAYS, 'aof-use-rdb-preamble': 'no' }, 'BGREWRITEAOF'],
    ['an RDB file', {}, 'SAVE'],
  ])('comes back from %s with its place and its expired keys', (_, directives, save) => {
    const shard = loaded(directives, 0);
    const bytes = streamOf('INCR kept');
    shard.stream(100, bytes);
    if (save !== null) shard.ask(0, save);
    shard.advance(2000);
    shard.kill(0);
    shard.start(0);
    shard.advance(5000);
    expect(String(shard.ask(0, 'GET kept'))).toContain('LOADING The cluster is importing');
    expect(shard.stream(100 + bytes.length, streamOf('PERSIST due'))).toContainEqual([0, 'due']);
    expect(shard.import('FINISH', 'i', 100)).toBe('OK');
    shard.kill(0);
    shard.start(0);
    shard.advance(5000);
    // Without an append-only file the node is back before the cut-over, and must not serve.
    if (save === 'SAVE') expect(String(shard.ask(0, 'GET due'))).toContain('LOADING');
    else expect([shard.ask(0, 'GET kept'), shard.ask(0, 'GET due')]).toEqual(['2', '1']);
  });

  it('takes no propagated step from a client', () => {
    const shard = loaded();
    for (const step of ['RECORD', 'KEYS']) {
      expect(String(shard.import(step, ''))).toContain('syntax error');
    }
  });

  it('waits while a replica is online that would skip its commands', () => {
    const shard = new Shard({ 'repl-diskless-sync-delay': '0' }, 0);
    const replica = shard.connect(0);
    replica.send(['PSYNC', '?', '-1'], () => undefined);
    shard.until(() => String(shard.ask(0, 'INFO replication')).includes('state=online'));
    expect(String(shard.begin())).toContain('has not announced the extension slotmesh-import');
    shard.ask(0, 'CLIENT KILL TYPE replica');
    expect(shard.begin()).toBe('OK');
  });

  it('passes its record to a replica that synchronizes later', () => {
    const shard = loaded();
    shard.kill(2);
    shard.settled(2);
    shard.stream(100, streamOf('INCR kept'));
    shard.start(2);
    shard.settled(3);
    expect(shard.position(2)).toEqual(shard.position(0));
  });

  it('serves no client before the cut-over, and expires keys after it', () => {
    const shard = new Shard();
    const popped = shard.send(0, 'BLPOP list 0');
    shard.advance(100);
    shard.begin();
    shard.load();
    shard.stream(100, streamOf('RPUSH list 1'));
    expect(String(popped[0])).toContain('UNBLOCKED');
    for (const command of ['GET kept', 'FLUSHALL', "EVAL return(redis.call('DEL','kept')) 0"]) {
      expect(String(shard.ask(0, command))).toContain('LOADING');
    }
    const move = `CLUSTER MIGRATESLOTS SLOTSRANGE 0 1 NODE ${shard.idOf(1)}`;
    expect(String(shard.ask(0, move))).toContain('before the cut-over');
    expect(String(shard.import('FINISH', 'i', 9999))).toContain('has lost a part');
    shard.advance(1000);
    expect(shard.ask(0, 'DBSIZE')).toBe(3);
    expect(shard.import('FINISH', 'i', 100)).toBe('OK');
    expect(shard.import('ABORT')).toBe('OK');
    shard.kill(0);
    const leader = shard.settled(2);
    shard.advance(1000);
    expect([shard.ask(leader, 'DBSIZE'), shard.ask(leader, 'LPOP list')]).toEqual([2, '1']);
  });

  it('evicts nothing, and takes the same bytes when there is room', () => {
    const shard = loaded({ 'maxmemory-policy': 'allkeys-lru' }, 0);
    shard.ask(0, 'CONFIG SET maxmemory 1');
    shard.advance(1000);
    expect(String(shard.stream(100, streamOf('INCR kept')))).toContain('OOM');
    shard.ask(0, 'CONFIG SET maxmemory 0');
    shard.stream(100, streamOf('INCR kept'));
    expect(shard.peek('GET kept')).toBe('2');
  });

  it.each([
    [streamOf('TS.ADD a 1 1'), 'unknown command'],
    [streamOf('MULTI', 'INCR kept', 'LPUSH kept 1', 'EXEC'), 'WRONGTYPE'],
    [streamOf('SELECT 3', 'SET a 1'), 'database 3'],
    [streamOf('SET a'), 'unknown form'],
    [bytesOf('*1\r\n?\r\n'), 'malformed'],
  ])('skips no command, but asks for a new snapshot: %#', (bytes, cause) => {
    const shard = loaded();
    expect(String(shard.stream(100, bytes))).toMatch(new RegExp(`IMPORTFAILED .*${cause}`));
    expect([shard.position(0), shard.position(1)]).toEqual([null, null]);
    expect(String(shard.import('FINISH', 'i', 0))).toContain('IMPORTFAILED');
    shard.load();
    expect(shard.peek('GET kept')).toBe('1');
  });

  it('stops when the source writes to a slot of another of its shards', () => {
    const shard = new Shard();
    shard.begin('0-8000');
    shard.load();
    expect(String(shard.stream(100, streamOf('SET a 1')))).toContain('slot 15495 moves');
  });

  it('refuses wrong words, a damaged snapshot, and a shard with keys', () => {
    const shard = new Shard();
    for (const words of [['BEGIN', '{'], ['BEGIN', 'null'], ['BEGIN', '{"version":2}'], ['NEW']]) {
      expect(String(shard.import(...words))).toContain('syntax error');
    }
    shard.ask(0, 'SET own 1');
    expect(String(shard.begin())).toContain('has keys');
    shard.ask(0, 'DEL own');
    shard.begin();
    expect(String(shard.import('SNAPSHOT', 'i', 1, 0, 'x'))).toContain('syntax error');
    expect(String(shard.import('SNAPSHOT', 'i', 0, 0, 'no RDB file at all'))).toContain(
      'IMPORTFAILED',
    );
    expect(shard.import('SNAPSHOT', 'i', 0, 0, 'REDIS0010')).toBe('OK');
    expect(String(shard.import('LOADED', 'i', 0, 'h', 0))).toContain('incomplete');
  });
});
