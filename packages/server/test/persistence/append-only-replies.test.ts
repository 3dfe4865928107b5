// When replies leave while the disk of the append-only file is slow or fails.

import { describe, expect, it } from 'vitest';
import { appending, failing, holding, incremental, kill } from '../support/appending.ts';
import { LoneServer } from '../support/lone-server.ts';

const OK = '+OK\r\n';

describe('appendfsync always', () => {
  it('holds a write, and the reads that saw it, until the fsync has ended', () => {
    const node = appending('appendfsync always');
    node.run('SET other 0');
    node.time.advance(1000);
    const disk = holding(node, 'sync');
    const [writer, reader, counter] = [node.connect(), node.connect(), node.connect()];
    writer.write('SET a 1\r\n');
    node.settle();
    reader.write('GET a\r\n');
    counter.write('DBSIZE\r\n');
    node.time.advance(5000);
    expect([writer.received, reader.received, counter.received]).toEqual(['', '', '']);
    expect(node.run('PING\r\nGET other')).toBe('+PONG\r\n$1\r\n0\r\n');
    disk.open();
    expect([writer.received, reader.received, counter.received]).toEqual([
      OK,
      '$1\r\n1\r\n',
      ':2\r\n',
    ]);
  });

  it('answers a client that never stops sending', () => {
    const node = appending('appendfsync always');
    node.time.advance(1000);
    const disk = holding(node, 'sync');
    const client = node.connect();
    client.write('INCR n\r\n');
    node.settle();
    let expected = '';
    for (let n = 1; n <= 5; n++) {
      client.write('INCR n\r\n');
      node.settle();
      disk.next();
      expected += `:${n}\r\n`;
      expect(client.received).toBe(expected);
    }
  });

  it('stops reading a client while the replies of many turns wait, and answers all of them later', () => {
    const node = appending('appendfsync always');
    node.time.advance(1000);
    const disk = holding(node, 'sync');
    const client = node.connect();
    for (let n = 0; n < 1100; n++) {
      client.write('SET a 1\r\n');
      node.settle();
    }
    expect(node.run('INFO commandstats')).toContain('cmdstat_set:calls=1025,');
    disk.open();
    node.time.advance(1000);
    expect(client.received).toBe(OK.repeat(1100));
  });

  it('syncs the writes of many clients together', () => {
    const node = appending('appendfsync always');
    node.time.advance(1000);
    const disk = holding(node, 'sync');
    const clients = Array.from({ length: 20 }, () => node.connect());
    for (const client of clients) {
      client.write('SET a 1\r\n');
      node.settle();
    }
    disk.next();
    disk.next();
    expect(clients.map(({ received }) => received)).toEqual(clients.map(() => OK));
  });

  it('holds what a write causes: the reply to a blocked client, and a keyspace event', () => {
    const node = appending('appendfsync always\nnotify-keyspace-events KA');
    const [blocked, subscriber, writer] = [node.connect(), node.connect(), node.connect()];
    blocked.write('BLPOP jobs 0\r\n');
    subscriber.write('SUBSCRIBE __keyspace@0__:jobs\r\n');
    node.settle();
    const disk = holding(node, 'sync');
    writer.write('RPUSH jobs one\r\nQUIT\r\n');
    node.time.advance(10_000);
    expect([blocked.received, writer.received, writer.isClosed]).toEqual(['', '', false]);
    expect(subscriber.received).not.toContain('rpush');
    disk.open();
    expect(blocked.received).toContain('one');
    expect(subscriber.received).toContain('rpush');
    expect([writer.received, writer.isClosed]).toEqual([`:1\r\n${OK}`, true]);
  });

  it('never acknowledges a write whose fsync has failed, and writes its bytes again', () => {
    const node = appending('appendfsync always');
    node.time.advance(1000);
    const { length } = node.files.disk.files.get(incremental(1)) as Uint8Array;
    const repair = failing(node, 'sync', 'EIO');
    const client = node.connect();
    client.write('SET a 1\r\n');
    node.settle();
    expect([client.received, client.isClosed]).toEqual(['', true]);
    expect(node.run('SET b 1')).toMatch(/^-MISCONF Errors writing to the AOF file: Input\/output/);
    node.files.disk.files.get(incremental(1))?.fill(0, length);
    repair();
    node.time.advance(2000);
    expect(node.run('SET b 2')).toBe(OK);
    expect(appending('', kill(node)).run('MGET a b')).toBe('*2\r\n$1\r\n1\r\n$1\r\n2\r\n');
  });

  describe('shows no data after a crash until it has synced them', () => {
    function restart() {
      const before = appending('appendfsync always');
      holding(before, 'sync');
      before.run('SET a 1');
      const config = 'appendonly yes\nappendfsync always';
      const node = new LoneServer({ config, after: kill(before) });
      const repair = failing(node, 'sync', 'EIO');
      node.start(() => undefined);
      node.time.advance(5000);
      expect(node.run('GET a')).toMatch(/^-LOADING/);
      expect(node.lines.filter((line) => line.includes("Can't sync"))).toHaveLength(1);
      return { node, repair };
    }

    it('and writes them again when the disk works', () => {
      const { node, repair } = restart();
      const file = node.files.disk.files.get(incremental(1)) as Uint8Array;
      file.fill(0, Buffer.from(file).indexOf('SET'));
      repair();
      node.time.advance(2000);
      expect(node.run('GET a')).toBe('$1\r\n1\r\n');
      expect(appending('', kill(node)).run('GET a')).toBe('$1\r\n1\r\n');
    });

    it('unless an operator accepts everysec', () => {
      const { node } = restart();
      expect(node.run('CONFIG SET appendfsync everysec')).toBe(OK);
      node.time.advance(2000);
      expect(node.run('GET a')).toBe('$1\r\n1\r\n');
    });

    it('and can be shut down meanwhile', () => {
      const { node } = restart();
      node.run('SHUTDOWN');
      node.time.advance(2000);
      expect(node.server.state).toBe('over');
    });
  });
});

describe('appendfsync everysec', () => {
  it('acknowledges a write when the kernel has it, so the death of the process loses nothing', () => {
    const node = appending();
    const disk = holding(node, 'write');
    const client = node.connect();
    client.write('SET a 1\r\n');
    node.settle();
    expect([client.received, node.run('GET a')]).toEqual(['', '$1\r\n1\r\n']);
    disk.open();
    expect(client.received).toBe(OK);
    expect(appending('', kill(node)).run('GET a')).toBe('$1\r\n1\r\n');
  });

  it('holds writers when the fsync is two seconds behind, and still serves readers', () => {
    const node = appending();
    node.run('SET short 1 PX 2500');
    node.time.advance(100);
    const disk = holding(node, 'sync');
    node.time.advance(1700);
    expect(node.run('SET a 1')).toBe(OK);
    node.time.advance(300);
    const client = node.connect();
    client.write('SET a 2\r\n');
    node.run('DEBUG SET-ACTIVE-EXPIRE 0');
    node.time.advance(5000);
    expect(client.received).toBe('');
    expect(node.run('GET a\r\nGET short')).toBe('$1\r\n2\r\n$-1\r\n');
    disk.open();
    expect(client.received).toBe(OK);
  });

  it('refuses writes while the disk is full, and loses none', () => {
    const node = appending();
    const repair = failing(node, 'write', 'ENOSPC');
    expect(node.run('SET a 1')).toBe(OK);
    node.time.advance(5000);
    expect(node.run('SET b 1')).toMatch(/^-MISCONF .*No space left on device/);
    expect(node.run('GET a')).toBe('$1\r\n1\r\n');
    repair();
    node.time.advance(2000);
    expect(node.run('SET b 2')).toBe(OK);
    expect(appending('', kill(node)).run('MGET a b')).toBe('*2\r\n$1\r\n1\r\n$1\r\n2\r\n');
  });

  it('lets an operator turn a failing file off', () => {
    const node = appending();
    failing(node, 'write', 'EIO');
    node.run('SET a 1');
    expect(node.run('CONFIG SET appendonly no\r\nSET a 2')).toBe(OK + OK);
  });
});

it('pauses writes while 64 MiB are not synced', () => {
  const node = appending('appendfsync no\nauto-aof-rewrite-percentage 0');
  const disk = holding(node, 'write');
  const client = node.connect();
  const set = `*3\r\n$3\r\nSET\r\n$1\r\na\r\n$${2 ** 23}\r\n${'x'.repeat(2 ** 23)}\r\n`;
  for (let i = 0; i < 8; i++) {
    client.write(set);
    node.settle();
  }
  client.write('SET late 1\r\n');
  node.settle();
  expect(node.run('EXISTS late')).toBe(':0\r\n');
  disk.open();
  expect(client.received).toBe(OK.repeat(9));
});

describe('unsynced bytes', () => {
  it.each([
    ['0', 16],
    ['64mb', 4],
    ['512mb', 8],
    ['4gb', 16],
  ])('under maxmemory %s start an fsync at %i MiB', (maxmemory, mebibytes) => {
    const node = appending('appendfsync no');
    node.run(`CONFIG SET maxmemory ${maxmemory}`);
    const disk = holding(node, 'sync');
    const set = `*3\r\n$3\r\nSET\r\n$1\r\na\r\n$${2 ** 20}\r\n${'v'.repeat(2 ** 20)}`;
    let count = 0;
    for (; disk.held.length === 0 && count < 20; count++) node.run(set);
    expect(count).toBe(mebibytes);
  });
});
