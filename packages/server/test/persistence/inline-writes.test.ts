// A host that can write the append-only file in the main thread: which writes take that way, and when their replies leave.

import { expect, it } from 'vitest';
import { appending, failing, holding, kill } from '../support/appending.ts';
import { LoneServer } from '../support/lone-server.ts';

const OK = '+OK\r\n';

/** `disk.ways` lists how each batch with a SET was written. An inline write takes `disk.inlineMs`. */
function started(config = '') {
  const node = new LoneServer({ config: `appendonly yes\n${config}` });
  const disk = { ways: [], inlineMs: 0, isFull: false, beforeWrite: () => undefined };
  const {
    folders,
    disk: { files },
  } = node.files;
  const openAppend = folders.openAppend.bind(folders);
  const monotonicMs = node.hostTime.monotonicMs.bind(node.hostTime);
  let lateMs = 0;
  node.hostTime.monotonicMs = () => monotonicMs() + lateMs;
  const note = (way, bytes) => Buffer.from(bytes).includes('SET') && disk.ways.push(way);
  const wrap = (path, file) => ({
    write(at, bytes, done) {
      note('thread', bytes);
      file.write(at, bytes, done);
    },
    writeInline(at, bytes) {
      note('inline', bytes);
      disk.beforeWrite();
      lateMs += disk.inlineMs;
      const taken = disk.isFull ? bytes.subarray(0, 7) : bytes;
      files.set(path, new Uint8Array(Buffer.concat([files.get(path).subarray(0, at), taken])));
      return !disk.isFull;
    },
    sync: (done) => file.sync(done),
    close: () => file.close(),
  });
  folders.openAppend = (path, keep, done) =>
    openAppend(path, keep, (file) => done(wrap(path, file), null));
  node.start(() => undefined);
  node.time.advance(3000);
  /** Returns the client, which may still wait. */
  const send = (command) => {
    const client = node.connect();
    client.write(`${command}\r\n`);
    node.settle();
    return client;
  };
  return { node, disk, send };
}

it('answers commands, transactions, scripts and woken clients without the thread, and kill -9 loses none', () => {
  const { node, send } = started();
  const thread = holding(node, 'write');
  const blocked = send('BLMOVE from to LEFT LEFT 0');
  expect(node.run('SET a 1')).toBe(OK);
  expect(node.run('MULTI\r\nSET b 1\r\nRPUSH from x\r\nEXEC')).toContain('*2\r\n');
  expect(node.run(`EVAL "return redis.call('SET', 'c', 1)" 0`)).toBe(OK);
  expect([blocked.received, thread.held]).toEqual(['$1\r\nx\r\n', []]);
  expect(appending('', kill(node)).run('EXISTS a b c to')).toBe(':4\r\n');
});

it('uses the thread during an fsync, and for a large batch', () => {
  const { node, disk } = started();
  const sync = holding(node, 'sync');
  expect(node.run('SET a 1') + node.run('SET b 1')).toBe(OK + OK);
  sync.open();
  node.run('SET c 1');
  node.run(`EVAL "redis.call('SET', 'd', string.rep('x', 600000))" 0`);
  expect(disk.ways).toEqual(['inline', 'thread', 'inline', 'thread']);
});

it('uses the thread after a slow write, and for as long as the writes stay slow', () => {
  const { node, disk } = started();
  disk.inlineMs = 100;
  node.run('SET a 1');
  const thread = holding(node, 'write');
  node.run('SET b 1');
  node.time.advance(1500);
  thread.open();
  node.run('SET c 1');
  node.time.advance(16_000);
  node.run('SET d 1');
  expect(disk.ways).toEqual(['inline', 'thread', 'thread', 'inline']);
});

it('under always, gives all commands during an fsync one write, and answers after the next fsync', () => {
  const { node, disk, send } = started('appendfsync always');
  const sync = holding(node, 'sync');
  const clients = ['a', 'b', 'c'].map((key) => send(`SET ${key} 1`));
  const replies = () => clients.map(({ received }) => received);
  expect(replies()).toEqual(['', '', '']);
  sync.next();
  expect(replies()).toEqual([OK, '', '']);
  sync.next();
  expect([replies(), disk.ways]).toEqual([
    [OK, OK, OK],
    ['inline', 'inline'],
  ]);
});

it('holds the reply of a short write until the thread has written all of it', () => {
  const { node, disk, send } = started();
  disk.isFull = true;
  const thread = holding(node, 'write');
  const client = send('SET a 1');
  expect(client.received).toBe('');
  thread.open();
  expect(client.received).toBe(OK);
  expect(appending('', kill(node)).run('EXISTS a')).toBe(':1\r\n');
});

it('writes all joined batches again after a failed fsync', () => {
  const { node, disk } = started();
  node.run('SET first 1');
  const { files } = node.files.disk;
  const synced = [...files];
  const heal = failing(node, 'sync', 'EIO');
  for (let i = 0; i < 200; i++) node.run(`SET k${i} 1`);
  expect(new Set(disk.ways)).toEqual(new Set(['inline']));
  node.time.advance(1500);
  for (const [path, bytes] of synced) files.set(path, bytes);
  heal();
  node.time.advance(3000);
  expect(appending('', kill(node)).run('DBSIZE')).toBe(':201\r\n');
});

it('sends a write to the replicas before it may stall on the disk', () => {
  const { node, disk, send } = started('repl-diskless-sync-delay 0');
  const replica = send('SYNC');
  node.time.advance(2000);
  const { transport } = [...node.server.processor.clients].find(({ isReplica }) => isReplica);
  const sentBytes = [];
  disk.beforeWrite = () => sentBytes.push(transport.sentBytes);
  node.run('SET late 1');
  expect(replica.received).toContain('late');
  expect(sentBytes).toEqual([transport.sentBytes]);
});
