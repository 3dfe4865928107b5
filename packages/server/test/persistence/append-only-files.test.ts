// The folder of the append-only file through starts, rewrites and ends.

import { describe, expect, it } from 'vitest';
import { shutdownRequest } from '../../src/shutdown.ts';
import {
  appending,
  FOLDER,
  failing,
  holding,
  incremental,
  kill,
  MANIFEST,
} from '../support/appending.ts';
import { LoneServer } from '../support/lone-server.ts';

const bulk = (text: string) => `$${text.length}\r\n${text}\r\n`;
const line = (name: string, type: string) =>
  `file appendonly.aof.${name} seq ${Number.parseInt(name, 10)} type ${type}\n`;
const namesIn = ({ files }: LoneServer) => files.folders.list(FOLDER)?.map(({ name }) => name);

function rewrite(node: LoneServer): void {
  expect(node.run('BGREWRITEAOF')).toContain('rewriting started');
}

function stop(node: LoneServer, ...words: string[]): boolean | null {
  let result: boolean | null = null;
  node.server.stop(shutdownRequest(words), (hasEnded) => {
    result = hasEnded;
  });
  node.time.advance(3000);
  return result;
}

function refusal(after: LoneServer): string | undefined {
  const node = new LoneServer({ config: 'appendonly yes', after });
  let message: string | undefined;
  node.start((error) => {
    message = error?.message;
  });
  node.time.advance(1000);
  return message;
}

describe('the start', () => {
  it('creates the folder as Redis does, and finds the data again after a clean stop', () => {
    const node = appending();
    expect(node.files.text(MANIFEST)).toBe(line('1.base.rdb', 'b') + line('1.incr.aof', 'i'));
    node.run('SELECT 3\r\nMULTI\r\nSET a 1\r\nINCR a\r\nEXEC');
    expect(stop(node)).toBe(true);
    expect(appending('', node).run('SELECT 3\r\nGET a')).toBe(`+OK\r\n${bulk('2')}`);
  });

  it('replays commands that the default user may not run', () => {
    const node = appending();
    node.run('SET a 1\r\nMULTI\r\nINCR a\r\nSET b 1\r\nEXEC');
    expect(stop(node)).toBe(true);
    const restricted = appending('user default on nopass ~a +get +dbsize +debug', node);
    expect(restricted.run('SET a 3')).toMatch(/^-NOPERM/);
    expect(restricted.run('GET a\r\nDBSIZE')).toBe(`${bulk('2')}:2\r\n`);
    expect(restricted.run('DEBUG LOADAOF\r\nDBSIZE')).toBe('+OK\r\n:2\r\n');
  });

  it('makes an RDB file the first base', () => {
    const before = LoneServer.running();
    before.run('SET a 1\r\nSAVE');
    const node = appending('', kill(before));
    node.files.disk.files.delete('/dump.rdb');
    expect(appending('', kill(node)).run('GET a')).toBe(bulk('1'));
  });

  it('lets an early client wait for the file instead of answering LOADING', () => {
    const node = new LoneServer({ config: 'appendonly yes' });
    const disk = holding(node, 'sync');
    node.start(() => undefined);
    node.settle();
    const client = node.connect();
    client.write('SET a 1\r\n');
    node.time.advance(100);
    disk.open();
    expect(client.received).toBe('+OK\r\n');
  });

  it('syncs what it has loaded even if the disk is full, because clients will read it', () => {
    const before = appending();
    before.run('SET a 1');
    const node = new LoneServer({ config: 'appendonly yes', after: kill(before) });
    const steps: string[] = [];
    node.files.disk.intercept = ({ step }, proceed) => {
      steps.push(step);
      proceed(step === 'write' ? { code: 'ENOSPC', step } : undefined);
    };
    node.start(() => undefined);
    node.settle();
    expect(steps).toEqual(['openAppend', 'sync', 'write']);
    expect(node.run('GET a\r\nSET a 2')).toMatch(/^\$1\r\n1\r\n-MISCONF/);
  });

  it('is refused while another server uses the files', () => {
    expect(refusal(appending())).toMatch(/appendonly.aof is in use by process/);
  });

  it('is refused if the manifest was lost', () => {
    const node = appending();
    rewrite(node);
    kill(node).files.disk.files.delete(MANIFEST);
    expect(refusal(node)).toMatch(/manifest is missing, but the folder has appendonly.aof.2/);
  });

  it('is refused if the manifest has lost the line of an incremental file', () => {
    const node = kill(appending());
    node.files.disk.files.set(MANIFEST, Buffer.from(line('1.base.rdb', 'b')));
    expect(refusal(node)).toMatch(/lacks the incremental file with seq 1/);
  });

  it('is refused if our RDB file is newer than the append-only file of another server', () => {
    const node = LoneServer.running();
    node.files.disk.files.set('/appendonly.aof', Buffer.from('*2\r\n$4\r\nINCR\r\n$1\r\na\r\n'));
    node.run('SET a 2\r\nSAVE');
    expect(refusal(kill(node))).toMatch(/dump.rdb was saved by slotmesh and is newer than/);
    node.files.disk.files.delete('/dump.rdb');
    expect(appending('', node).run('GET a')).toBe(bulk('1'));
  });

  it.each([
    ['while the append-only file was off', 'CONFIG SET appendonly no', 'PING', 1],
    ['beside the append-only file', 'PING', 'PING', 0],
    [
      'before the append-only file was on again',
      'CONFIG SET appendonly no',
      'CONFIG SET appendonly yes',
      0,
    ],
  ])('keeps the writes of an RDB file that was saved %s', (_, before, after, fileCount) => {
    let node = appending();
    for (const line of ['SET a 1', before, 'SET a 2', 'SAVE', after]) node.run(line);
    const saved = node.files.disk.files.get('/dump.rdb');
    for (let start = 0; start < 2; start++) {
      node = appending('', kill(node));
      const aside = [...node.files.disk.files].filter(([path]) => path.endsWith('.1-keys.rdb'));
      expect(aside.map(([, bytes]) => bytes)).toEqual(Array(fileCount).fill(saved));
      expect(node.run('GET a')).toBe(bulk(fileCount > 0 ? '1' : '2'));
    }
  });

  it('names the folder in the log if appendonly is no', () => {
    const { lines } = LoneServer.running({ after: kill(appending()) });
    expect(lines.join('\n')).toContain(`${FOLDER} has an append-only file. It is not loaded`);
  });
});

describe('a rewrite', () => {
  it.each(['yes', 'no'])('keeps the writes made meanwhile (aof-use-rdb-preamble %s)', (value) => {
    const node = appending(`aof-use-rdb-preamble ${value}`);
    node.run('RPUSH list a');
    const disk = holding(node, 'replace');
    rewrite(node);
    const client = node.connect();
    while (disk.held.length > 0) {
      client.write('RPUSH list b\r\n');
      node.settle();
      disk.next();
    }
    const base = `2.base.${value === 'yes' ? 'rdb' : 'aof'}`;
    expect(node.files.text(MANIFEST)).toBe(line(base, 'b') + line('2.incr.aof', 'i'));
    expect(namesIn(node)).toHaveLength(3);
    expect(client.received).toBe(':2\r\n:3\r\n:4\r\n:5\r\n');
    expect(appending('', kill(node)).run('LLEN list')).toBe(':5\r\n');
  });

  it('starts by itself when the files have grown', () => {
    const node = appending('auto-aof-rewrite-min-size 2kb');
    node.run(`SET a ${'x'.repeat(3000)}`);
    node.time.advance(1000);
    expect(node.files.text(MANIFEST)).toContain('2.base.rdb');
  });

  it('counts the growth of earlier runs', () => {
    const first = appending();
    first.run(`SET a ${'x'.repeat(3000)}`);
    const node = appending('auto-aof-rewrite-min-size 2kb', kill(first));
    node.time.advance(1000);
    expect(node.files.text(MANIFEST)).toContain('2.base.rdb');
  });

  it('that cannot create its file changes nothing', () => {
    const node = appending();
    const repair = failing(node, 'openAppend', 'EMFILE');
    rewrite(node);
    repair();
    expect(node.run('SET a 1')).toBe('+OK\r\n');
    expect(node.files.text(incremental(1))).toContain('SET');
    expect(node.lines.join('\n')).toContain('rewrite failed: openAppend: Too many open files');
  });

  it('of a missing base is repeated every second while it fails at once', () => {
    const node = appending();
    node.run('CONFIG SET appendonly no');
    const repair = failing(node, 'openAppend', 'ENOSPC');
    node.run('CONFIG SET appendonly yes');
    node.time.advance(6000);
    expect(node.run('INFO persistence')).toContain('aof_last_bgrewrite_status:err');
    repair();
    node.time.advance(2000);
    expect(node.run('INFO persistence')).toContain('aof_last_bgrewrite_status:ok');
  });

  it('keeps history files for the set time', () => {
    const node = appending('slotmesh-aof-history-seconds 100');
    node.time.advance(1000);
    rewrite(node);
    node.time.advance(60_000);
    rewrite(node);
    expect(namesIn(node)).toHaveLength(7);
    node.time.advance(60_000);
    expect(node.files.text(MANIFEST)).toBe(
      line('3.base.rdb', 'b') +
        line('2.incr.aof', 'h') +
        line('2.base.rdb', 'h') +
        line('3.incr.aof', 'i'),
    );
    node.time.advance(60_000);
    expect(namesIn(node)).toHaveLength(3);
  });
});

it('CONFIG SET turns the file on with the present data, off, and on again', () => {
  const node = LoneServer.running();
  node.run('SET a 1\r\nCONFIG SET appendonly yes\r\nINCR a');
  node.run('INCR a\r\nCONFIG SET appendonly no\r\nINCR a');
  node.run('MULTI\r\nINCR a\r\nCONFIG SET appendonly yes\r\nINCR a\r\nEXEC');
  node.time.advance(1000);
  node.run('INCR a');
  expect(appending('', kill(node)).run('GET a')).toBe(bulk('7'));
});

it('the first base is reported complete when the writes during its rewrite are synced', () => {
  const node = appending('appendfsync always');
  node.run('CONFIG SET appendonly no');
  const replacements = holding(node, 'replace');
  node.run('CONFIG SET appendonly yes');
  replacements.next();
  const syncs = holding(node, 'sync');
  expect(node.run('SET a 1')).toBe('+OK\r\n');
  replacements.next();
  expect(node.run('INFO persistence')).toContain('aof_rewrite_in_progress:1');
  syncs.open();
  expect(node.run('INFO persistence')).toContain('aof_rewrite_in_progress:0');
});

describe('the end', () => {
  it('waits for the first base', () => {
    const node = LoneServer.running();
    const disk = holding(node, 'replace');
    node.run('SET a 1\r\nCONFIG SET appendonly yes');
    expect(stop(node)).toBe(null);
    disk.open();
    expect(node.server.state).toBe('over');
    expect(appending('', node).run('GET a')).toBe(bulk('1'));
  });

  it('is called off if acknowledged writes cannot be synced, unless it is forced', () => {
    const node = appending();
    failing(node, 'sync', 'EIO');
    node.run('SET a 1');
    expect(stop(node)).toBe(false);
    expect(node.run('GET a')).toBe(bulk('1'));
    expect(stop(node, 'force')).toBe(true);
  });
});
