// Under maxmemory, the stream that waits for a replica's snapshot is kept in files.

import { describe, expect, it } from 'vitest';
import { DISK_FULL } from '../support/controlled-files.ts';
import { LoneServer } from '../support/lone-server.ts';

const MIB = 2 ** 20;
const VALUE_BYTES = 50_000;
const WRITES = 400;

const command = (...words) =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;

/** A primary that has taken 20 MB of writes while its snapshot stood still. `alter` may break each temporary file. */
function primaryWithWaitingStream({ maxmemory = '64mb', alter = (_file) => {} } = {}) {
  const one = LoneServer.running({
    config: `maxmemory ${maxmemory}\nrepl-diskless-sync-delay 0\nrdb-key-save-delay 1000000`,
  });
  const openFiles = new Set();
  const temporary = one.files.temporary.bind(one.files);
  one.files.temporary = (path) => {
    const file = temporary(path);
    const close = file.close.bind(file);
    alter(file);
    openFiles.add(file);
    file.close = () => {
      openFiles.delete(file);
      close();
    };
    return file;
  };
  one.run(`MSET ${Array.from({ length: 100 }, (_, i) => `k${i} v`).join(' ')}`);
  const replica = one.connect();
  replica.write('REPLCONF capa eof capa psync2\r\n');
  one.settle();
  replica.write('PSYNC ? -1\r\n');
  one.time.advance(200);
  const writer = one.connect();
  let stream = '';
  for (let i = 0; i < WRITES; i++) {
    const write = command('SET', 'large', `${i},`.repeat(VALUE_BYTES).slice(0, VALUE_BYTES));
    stream += write;
    writer.write(write);
    one.settle();
  }
  const bufferBytes = () =>
    Number(/mem_total_replication_buffers:(\d+)/.exec(one.run('INFO memory'))[1]);
  const finish = () => {
    one.run('CONFIG SET rdb-key-save-delay 0');
    one.time.advance(3000);
    replica.write('REPLCONF ACK 0\r\n');
    one.time.advance(1000);
  };
  const linesWith = (text) => one.lines.filter((line) => line.includes(text));
  return { one, replica, stream, openFiles, bufferBytes, finish, linesWith };
}

describe('the stream behind a slow snapshot', () => {
  it('waits in files, and reaches the replica whole', () => {
    const { replica, stream, openFiles, bufferBytes, finish } = primaryWithWaitingStream();
    expect(bufferBytes()).toBeLessThan(7 * MIB);
    expect(openFiles.size).toBeGreaterThan(10);
    finish();
    expect(replica.received.includes(stream)).toBe(true);
    expect(openFiles.size).toBe(0);
    expect(bufferBytes()).toBeLessThan(3 * MIB);
  });

  it('stays in memory without maxmemory', () => {
    const { stream, openFiles, bufferBytes } = primaryWithWaitingStream({ maxmemory: '0' });
    expect(bufferBytes()).toBeGreaterThan(stream.length);
    expect(openFiles.size).toBe(0);
  });

  it.each([
    [
      'cannot be opened',
      () => {
        throw DISK_FULL;
      },
    ],
    [
      'cannot be written',
      (file) => {
        const whenWritten = file.whenWritten.bind(file);
        file.whenWritten = (done) => whenWritten(() => done(DISK_FULL));
      },
    ],
  ])('stays in memory if the files %s, and the log says so once', (_name, alter) => {
    const scene = primaryWithWaitingStream({ alter });
    expect(scene.bufferBytes()).toBeGreaterThan(scene.stream.length);
    scene.finish();
    expect(scene.replica.received.includes(scene.stream)).toBe(true);
    expect(scene.linesWith('stays in memory')).toHaveLength(1);
    expect(scene.openFiles.size).toBe(0);
  });

  it('ends before a file that cannot be read, and has no gap', () => {
    const alter = (file) => {
      file.readInto = (_bytes, done) => file.whenWritten(() => done({ code: 'EIO', step: 'read' }));
    };
    const { replica, stream, openFiles, finish, linesWith } = primaryWithWaitingStream({ alter });
    finish();
    const received = replica.received.slice(replica.received.indexOf('*3\r\n$3\r\nSET'));
    expect([replica.isClosed, stream.startsWith(received)]).toEqual([true, true]);
    expect(linesWith('Closing the connections of the replicas')[0]).toMatch(/EIO|Input\/output/);
    expect(openFiles.size).toBe(0);
  });

  it.each(['CLIENT KILL TYPE replica', 'SHUTDOWN NOSAVE NOW'])(
    'leaves no file after %s',
    (line) => {
      const { one, openFiles } = primaryWithWaitingStream();
      one.run(line);
      one.time.advance(200);
      expect(openFiles.size).toBe(0);
    },
  );
});
