// Starts from damaged append-only files, ours and those without seals. `checkFolder` has to predict each start, and `planRestore` has
// to lead out of each refusal.

import {
  type AofFiles,
  checkFolder,
  formatManifest,
  parseManifest,
  planRestore,
  type RestorePlan,
} from '@slotmesh/aof';
import { UNIX_START_MS } from '@slotmesh/memory-host';
import { describe, expect, it } from 'vitest';
import { bytesOf, chunksOf, resp, SealedFile, textOf } from '../../../aof/test/support/files.ts';
import { appending, FOLDER, incremental, kill, MANIFEST } from '../support/appending.ts';
import { LoneServer } from '../support/lone-server.ts';

const LONG = 'v'.repeat(100);
const WRITES = ['SET a 1', 'MULTI', 'INCR a', 'INCR a', 'EXEC', `SET long ${LONG}`, 'INCR a'];
const LAST = incremental(1);
const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`;

const read = ({ files }: LoneServer, path: string): string => textOf(files.disk.files.get(path)!);
const write = ({ files }: LoneServer, path: string, text: string): unknown =>
  files.disk.files.set(path, bytesOf(text));
const edit = (node: LoneServer, path: string, change: (text: string) => string): unknown =>
  write(node, path, change(read(node, path)));
const pathsOf = ({ files }: LoneServer): string[] =>
  [...files.disk.files.keys()].filter((path) => path.startsWith(`${FOLDER}/`));
const folderOf = (node: LoneServer) => pathsOf(node).map((path) => [path, read(node, path)]);

function filesOf(node: LoneServer): AofFiles {
  return {
    sizeOf: (name) => node.files.disk.files.get(`${FOLDER}/${name}`)?.length ?? null,
    read: (name, start, end) => chunksOf(read(node, `${FOLDER}/${name}`).slice(start, end)),
  };
}

const manifestOf = (node: LoneServer) => parseManifest(bytesOf(read(node, MANIFEST)));
const problemsOf = (node: LoneServer) =>
  checkFolder(manifestOf(node), filesOf(node)).files.flatMap(({ problem }) => problem?.kind ?? []);

/** A stopped server whose disk has only the restored folder. */
function restored(node: LoneServer, timeMs = Infinity): LoneServer {
  const options = { until: { timeMs }, stem: 'appendonly.aof', nowMs: 0, seed: 1 };
  const plan = planRestore(manifestOf(node), filesOf(node), options) as RestorePlan;
  const copy = kill(appending());
  for (const path of pathsOf(copy)) copy.files.disk.files.delete(path);
  write(copy, MANIFEST, textOf(formatManifest(plan.manifest)));
  for (const { name, sizeBytes } of plan.copies) {
    write(copy, `${FOLDER}/${name}`, read(node, `${FOLDER}/${name}`).slice(0, sizeBytes));
  }
  write(copy, `${FOLDER}/${plan.lastFile.name}`, plan.lastFile.pieces.map(textOf).join(''));
  return copy;
}

/** Starts twice. Both starts must be refused with these words, and change nothing. */
function expectRefused(stopped: LoneServer, words: RegExp, config = ''): void {
  const before = folderOf(stopped);
  for (let i = 0; i < 2; i++) {
    const node = new LoneServer({ config: `appendonly yes\n${config}`, after: stopped });
    let message = 'it has started';
    node.start((error) => {
      message = error?.message ?? message;
    });
    node.time.advance(1000);
    kill(node);
    expect(message).toMatch(words);
  }
  expect(folderOf(stopped)).toEqual(before);
}

/** A killed server whose files have these commands. */
function withSeals(commands: readonly string[]): LoneServer {
  const node = kill(appending());
  const file = new SealedFile();
  for (const command of commands) {
    if (file.add(command).writer.hasCommands) file.seal();
  }
  write(node, LAST, file.seal().text);
  return node;
}

function fromServer(): LoneServer {
  const node = appending('appendfsync always');
  for (const batch of [WRITES.slice(0, 5), WRITES.slice(5)]) node.run(batch.join('\r\n'));
  node.time.advance(2000);
  return kill(node);
}

function withoutSeals(commands: readonly string[]): LoneServer {
  const node = kill(appending());
  write(node, LAST, resp('SELECT 0', ...commands));
  return node;
}

it('a start removes the bytes that were cut off more than 30 days ago', () => {
  const stopped = fromServer();
  const [old, recent] = [31, 29].map(
    (days) => `${LAST}.cut-9-${UNIX_START_MS - days * 86_400_000}`,
  );
  const kept = [recent, `${old}.mine`, `${FOLDER}/other.aof.1.incr.aof.cut-9-1`];
  for (const path of [old, ...kept]) write(stopped, path, 'x');
  expect(pathsOf(appending('', stopped)).filter((path) => path.includes('.cut-'))).toEqual(kept);
});

describe.each([
  ['our file', fromServer, withSeals],
  ['a file without seals', () => withoutSeals(WRITES), withoutSeals],
])('%s', (_, written, withCommands) => {
  const TAILS = [
    ['half a command', '*2\r\n$4\r\nINCR\r\n$1'],
    ['MULTI without EXEC', resp('MULTI', 'INCR a')],
    ['zeros', '\0'.repeat(4096)],
    ['half a command and zeros', '*2\r\n$4\r\nIN'.padEnd(4096, '\0')],
    ['half a comment', '#TS:17'],
  ];

  it.each(TAILS)('that ends in %s is cut, and loads again after more writes', (_, tail) => {
    const stopped = written();
    edit(stopped, LAST, (text) => text + tail);
    expect(problemsOf(stopped)).toEqual(['tail']);
    expectRefused(stopped, /Unexpected end of file.*aof-load-truncated/, 'aof-load-truncated no');
    const node = appending('', stopped);
    expect(node.run('INCR a')).toBe(':5\r\n');
    const sideFiles = folderOf(node).filter(([path]) => path.includes('.cut-'));
    expect(sideFiles.map(([, text]) => text)).toEqual([tail]);
    expect(appending('aof-load-truncated no', kill(node)).run('GET a')).toBe(bulk('5'));
  });

  it.each(TAILS)('that ends in %s is refused if another file follows', (_, tail) => {
    const stopped = written();
    edit(stopped, LAST, (text) => text + tail);
    write(stopped, incremental(2), resp('SET a later'));
    edit(stopped, MANIFEST, (text) => `${text}file appendonly.aof.2.incr.aof seq 2 type i\n`);
    expect(problemsOf(stopped)).toEqual(['damage']);
    expectRefused(stopped, /1\.incr\.aof: .*byte \d+.*another file follows/);
    expect(appending('', restored(stopped)).run('GET a')).toBe(bulk('4'));
  });

  it.each([
    ['a length that has grown', '$100', '$900'],
    ['a broken line end', `${LONG}\r`, `${LONG}x`],
    ['zeros in its middle', '$4\r\nlong', '\0'.repeat(8)],
    ['a lost byte', LONG, LONG.slice(1)],
  ])('with %s is refused', (_, from, to) => {
    const stopped = written();
    edit(stopped, LAST, (text) => text.replace(from, to));
    expect(problemsOf(stopped)).toEqual(['damage']);
    expectRefused(stopped, /Bad file format .*1\.incr\.aof: .*byte \d+/);
    expect(appending('', restored(stopped)).run('MGET a long')).toBe(`*2\r\n${bulk('3')}$-1\r\n`);
  });

  it.each([LAST, `${FOLDER}/appendonly.aof.1.base.rdb`])('is refused without %s', (path) => {
    const stopped = written();
    stopped.files.disk.files.delete(path);
    expect(problemsOf(stopped)).toEqual(['missing']);
    expectRefused(stopped, new RegExp(`${path}.*No such file`));
  });

  it.each([[['NOSUCH a']], [['MULTI', 'INCR a', 'NOSUCH a', 'EXEC']]])(
    'with %j is refused',
    (commands) => {
      const stopped = withCommands([...WRITES, ...commands, 'INCR a']);
      edit(stopped, LAST, (text) => `${text}*1\r\n`);
      expectRefused(stopped, /1\.incr\.aof at byte \d+: .*unknown command 'NOSUCH'/);
    },
  );

  it('with a command that fails loads the others, and counts it', () => {
    const node = appending('', withCommands(['SET a 1', 'LPUSH a x', 'INCR a']));
    expect(node.run('GET a')).toBe(bulk('2'));
    expect(node.run('INFO persistence')).toContain('aof_last_load_commands_failed:1\r');
    expect(node.lines.join('\n')).toContain('WRONGTYPE');
  });

  it.each([false, true])(
    'pauses a slow script, so that clients get LOADING (in MULTI: %s)',
    (isQueued) => {
      const lua = "for i = 1, 2000 do redis.call('INCR', KEYS[1]) end redis.call('HLEN', KEYS[1])";
      const commands = [`EVAL ${lua.replaceAll(' ', '\t')} 1 a`, 'INCR a'];
      const after = withCommands(isQueued ? ['MULTI', ...commands, 'EXEC'] : commands);
      const node = new LoneServer({ config: 'appendonly yes\nbusy-reply-threshold 5', after });
      node.slowDown();
      node.start(() => undefined);
      let pauses = 0;
      const look = (): void => {
        if (node.server.processor.isBusy) pauses++;
        if (node.server.state !== 'running') node.hostTime.soon(look);
      };
      node.hostTime.soon(look);
      node.time.advance(1000);
      expect(pauses).toBeGreaterThan(1);
      expect(node.run('GET a')).toBe(bulk('2001'));
      expect(node.run('INFO persistence')).toContain('aof_last_load_commands_failed:1\r');
    },
  );

  it('loads its transaction although a client would need a password', () => {
    const node = appending('requirepass secret', written());
    expect(node.run('AUTH secret\r\nGET a')).toBe(`+OK\r\n${bulk('4')}`);
  });

  it('lets no key expire that a later command needs', () => {
    const commands = ['SET a 1 PXAT 1', 'INCR a', 'PERSIST a', 'SET gone 1 PXAT 1', 'INCR gone'];
    const node = appending('', withCommands(commands));
    expect(node.run('MGET a gone')).toBe(`*2\r\n${bulk('2')}$-1\r\n`);
  });

  it('loads as an old single file, again and again', () => {
    const stopped = written();
    write(stopped, '/appendonly.aof', read(stopped, LAST));
    for (const path of pathsOf(stopped)) stopped.files.disk.files.delete(path);
    const node = appending('', stopped);
    expect(node.run('INCR a')).toBe(':5\r\n');
    expect(problemsOf(kill(node))).toEqual([]);
    expect(appending('', node).run('GET a')).toBe(bulk('5'));
  });
});

describe('a changed byte in a value', () => {
  const change = (text: string): string => text.replace('vvv', 'vXv');

  it('is refused in our incremental file, whatever aof-load-corrupt-tail-max-size allows', () => {
    const stopped = fromServer();
    edit(stopped, LAST, change);
    expectRefused(stopped, /do not match their checksum/, 'aof-load-corrupt-tail-max-size 1000000');
  });

  it('goes unnoticed without seals, and the check reports those commands as unchecked', () => {
    const stopped = withoutSeals(WRITES);
    edit(stopped, LAST, change);
    const { files } = checkFolder(manifestOf(stopped), filesOf(stopped));
    expect(files[1]).toMatchObject({ problem: null, uncheckedCount: WRITES.length + 1 });
    expect(appending('', stopped).run('GETRANGE long 0 2')).toBe(bulk('vXv'));
  });

  it.each([
    ['yes', 'rdb'],
    ['no', 'aof'],
  ])('is refused in a base (preamble %s), and the history replaces that', (preamble, suffix) => {
    const config = `aof-use-rdb-preamble ${preamble}\nrdbcompression no\nslotmesh-aof-history-seconds 100`;
    const node = appending(config);
    node.time.advance(1000);
    for (const line of [WRITES.join('\r\n'), 'BGREWRITEAOF', 'INCR a']) node.run(line);
    edit(kill(node), `${FOLDER}/appendonly.aof.2.base.${suffix}`, change);
    expect(problemsOf(node)).toEqual(['damage']);
    expectRefused(node, /2\.base\.\w+: .*checksum/);
    expect(appending('', restored(node)).run('GET a\r\nGET long')).toBe(bulk('5') + bulk(LONG));
  });
});

it('a base of commands that has lost its end is refused', () => {
  const node = appending('aof-use-rdb-preamble no');
  for (const line of ['SET a 1', 'BGREWRITEAOF']) node.run(line);
  edit(kill(node), `${FOLDER}/appendonly.aof.2.base.aof`, (text) =>
    text.slice(0, text.indexOf('*')),
  );
  expect(problemsOf(node)).toEqual(['damage']);
  expectRefused(node, /Unexpected end of file .*2\.base\.aof/);
});

it('without a folder, an RDB file is loaded and becomes the base', () => {
  const before = LoneServer.running();
  before.run('SET a 1\r\nSAVE');
  const node = kill(appending('', kill(before)));
  expect(checkFolder(manifestOf(node), filesOf(node)).files[0].rdb?.keyCount).toBe(1);
});

describe.each(['yes', 'no'])('a restore, with aof-use-rdb-preamble %s,', (preamble) => {
  const config = `aof-use-rdb-preamble ${preamble}\nslotmesh-aof-history-seconds 1000`;

  /** Runs each line and lets two seconds pass. Returns the times in the middle of those seconds. */
  function live(node: LoneServer, lines: readonly string[]): number[] {
    return lines.map((line) => {
      node.run(line);
      node.time.advance(1000);
      const timeMs = node.hostTime.wallMs();
      node.time.advance(1000);
      return timeMs;
    });
  }

  it('has the data of each moment, across rewrites', () => {
    const node = appending(config);
    const lines = ['INCR a', 'BGREWRITEAOF', 'INCR a', 'INCR a\r\nBGREWRITEAOF', 'FLUSHALL'];
    const values = live(node, lines).map((timeMs) =>
      appending('', restored(node, timeMs)).run('GET a'),
    );
    expect(values).toEqual([...['1', '1', '2', '3'].map(bulk), '$-1\r\n']);
    expect(checkFolder(manifestOf(node), filesOf(node)).spans).toHaveLength(1);
  });

  it('refuses a time at which the file was off', () => {
    const node = appending(config);
    const lines = ['INCR a', 'CONFIG SET appendonly no\r\nINCR a', 'CONFIG SET appendonly yes'];
    const [before, off, after] = live(node, lines);
    const options = { until: { timeMs: off }, stem: 'appendonly.aof', nowMs: 0, seed: 1 };
    expect(planRestore(manifestOf(node), filesOf(node), options).kind).toBe('gap');
    expect(appending('', restored(node, before)).run('GET a')).toBe(bulk('1'));
    expect(appending('', restored(node, after)).run('GET a')).toBe(bulk('2'));
  });
});
