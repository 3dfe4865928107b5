// `slotmesh aof` on real files. What is restored from which files is tested in the package `aof`.

import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { parseManifest, planRestore, type RestorePlan } from '@slotmesh/aof';
import { locate, Source } from '@slotmesh/cluster/internal';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { commandsOf, resp, SealedFile } from '../../../../packages/aof/test/support/files.ts';
import { testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { main } from '../../src/aof/main.ts';
import { writeFolder } from '../../src/aof/new-folder.ts';
import { Program } from '../support/program.ts';

const FOLDER = 'old/appendonlydir';
const MANIFEST = `${FOLDER}/appendonly.aof.manifest`;
const LOG = `${FOLDER}/appendonly.aof.1.incr.aof`;
const TIME_MS = Date.UTC(2024, 2, 1, 12);
const WRITES = new SealedFile('', { timeMs: TIME_MS })
  .add('SET a first')
  .seal({ timeMs: TIME_MS + 1000 })
  .add('SET b second')
  .seal({ timeMs: TIME_MS + 2000 })
  .seal({ timeMs: TIME_MS + 3000 }).text;

let directory: string;
const at = (path: string): string => join(directory, path);

function write(path: string, text: string): void {
  mkdirSync(dirname(at(path)), { recursive: true });
  writeFileSync(at(path), text, 'latin1');
}

beforeEach(() => {
  directory = testFolder();
  write(MANIFEST, 'file appendonly.aof.1.incr.aof seq 1 type i\n');
  write(LOG, WRITES);
});

/** Runs the command in this process. Words that begin with `old` or `new` are paths. */
async function aof(line: string): Promise<{ code: unknown; text: string }> {
  let text = '';
  const spies = [process.stdout, process.stderr].map((stream) =>
    vi.spyOn(stream, 'write').mockImplementation((chunk) => {
      text += chunk;
      return true;
    }),
  );
  try {
    await main(line.split(' ').map((word) => (/^(old|new)/.test(word) ? at(word) : word)));
    return { code: process.exitCode, text: text.replaceAll(`${directory}/`, '') };
  } finally {
    process.exitCode = undefined;
    for (const spy of spies) spy.mockRestore();
  }
}

const failure = (code: number, words: string) => ({ code, text: expect.stringContaining(words) });
const keysIn = (path: string): string[] =>
  commandsOf(readFileSync(at(path), 'latin1')).map(([, key]) => key);

test.each([
  [` --until ${TIME_MS + 1500}`, true],
  ['', false],
])('aof restore%s marks the folder as a rollback: %s', async (limit, isRollback) => {
  await aof(`restore old --to new${limit}`);
  const manifest = parseManifest(readFileSync(at(MANIFEST.replace('old', 'new'))));
  expect(manifest.isRollback ?? false).toBe(isRollback);
});

describe('aof check', () => {
  test('reports a sound folder', async () => {
    expect(await aof('check old')).toMatchInlineSnapshot(`
      {
        "code": 0,
        "text": "old/appendonlydir/appendonly.aof.manifest
        appendonly.aof.1.incr.aof: 378 bytes, 3 commands

      Sound. A start loads everything.
      Restorable: 2024-03-01T12:00:00.000Z to 2024-03-01T12:00:03.000Z
      ",
      }
    `);
  });

  test.each([FOLDER, MANIFEST, LOG])('takes %s', async (path) => {
    const { code, text } = await aof(`check ${path} --json`);
    expect(code).toBe(0);
    expect(JSON.parse(text)).toMatchObject({ status: 'sound', files: [{ commandCount: 3 }] });
  });

  test('reports an unfinished end, and what has no checksum', async () => {
    write(LOG, `${resp('SET a 1')}*3\r\n`);
    expect(await aof('check old')).toMatchInlineSnapshot(`
      {
        "code": 1,
        "text": "old/appendonlydir/appendonly.aof.manifest
        appendonly.aof.1.incr.aof: 31 bytes, 1 command
          unfinished end: the file ends inside the command at byte 27

      appendonly.aof.1.incr.aof ends as after a crash, or is being written. A start cuts 4 bytes off at byte 27, and keeps them in a side file (aof-load-truncated yes).
      Unchecked: 1 command. Without a checksum, a changed value goes unnoticed.
      Restorable: no point in time.
      ",
      }
    `);
  });

  test('reports damage with the way out', async () => {
    write(LOG, WRITES.replace('second', 'secant'));
    expect(await aof('check old')).toMatchInlineSnapshot(`
      {
        "code": 3,
        "text": "old/appendonlydir/appendonly.aof.manifest
        appendonly.aof.1.incr.aof: 378 bytes, 2 commands
          damage: the bytes from 201 to 306 do not match their checksum

      A start would be refused: appendonly.aof.1.incr.aof is damaged at byte 201.
      Way out: a replica or a backup. Otherwise "slotmesh aof restore old --to NEWDIR" copies everything before that place.
      Restorable: 2024-03-01T12:00:00.000Z to 2024-03-01T12:00:01.000Z
      ",
      }
    `);
  });

  test.each([
    [LOG, resp('TS.ADD a * 1'), "unknown command 'TS.ADD' at byte 0"],
    [LOG, resp('SLOTMESH.PATCH a limiter ratelimit COMPLETE'), 'a value of the extension limiter'],
    [LOG, resp('SET a'), 'wrong number of arguments for set'],
    [MANIFEST, 'file other seq 1 type i\n', 'other is missing'],
    [MANIFEST, 'file other seq 0 type i\n', 'a seq above 0 (line 1)'],
  ])('reports what else ends a start: %#', async (path, content, words) => {
    write(path, content);
    expect(await aof('check old')).toEqual(failure(3, words));
  });

  test('says so if there is no manifest, no file, or more than one', async () => {
    write(`${FOLDER}/second.aof.manifest`, '');
    expect(await aof('check old')).toEqual(failure(2, 'several manifests'));
    for (const name of [MANIFEST, `${FOLDER}/second.aof.manifest`]) rmSync(at(name));
    expect(await aof('check old')).toEqual(failure(3, 'has no manifest'));
    rmSync(at(LOG));
    expect(await aof('check old')).toEqual(failure(2, 'has no append-only file'));
    expect(await aof('check new')).toEqual(failure(2, 'does not exist'));
  });

  test('finds a single file that an upgrade has not moved yet', async () => {
    write('old/appendonly.aof', resp('SET a 1'));
    write(MANIFEST, 'file appendonly.aof seq 1 type b\n');
    expect(await aof('check old')).toEqual(failure(0, '1 command'));
  });
});

describe('aof restore', () => {
  test('writes a sound folder that is as private as the old one, which stays as it is', async () => {
    chmodSync(at(LOG), 0o600);
    expect(
      await aof('restore old --to new/dir --until 2024-03-01T12:00:01.5Z'),
    ).toMatchInlineSnapshot(`
      {
        "code": 0,
        "text": "Wrote new/dir/appendonlydir.
      It has the data of 2024-03-01T12:00:01.000Z.
      Keys whose expiry has passed expire at the start. For replicas and clusters see slotmesh aof --help.
      Start it as a primary: slotmesh --dir new/dir --appendonly yes
      ",
      }
    `);
    const copy = LOG.replace('old', 'new/dir');
    expect(keysIn(copy)).toEqual(['a']);
    expect(statSync(at(copy)).mode & 0o777).toBe(0o600);
    expect((await aof('check new/dir')).code).toBe(0);
    expect(readFileSync(at(LOG), 'latin1')).toBe(WRITES);
    expect(readdirSync(at(FOLDER))).toHaveLength(2);
  });

  test('is the way out of damage', async () => {
    write(LOG, WRITES.replace('second', 'secant'));
    expect(await aof('restore old --to new')).toEqual(failure(0, 'WARNING: it stops early'));
    expect(keysIn(LOG.replace('old', 'new'))).toEqual(['a']);
  });

  test('keeps the names that the server is configured with', async () => {
    renameSync(at(MANIFEST), at(`${FOLDER}/my.aof.manifest`));
    renameSync(at(FOLDER), at('old/logs'));
    const options = '--appenddirname logs --appendfilename my.aof';
    expect(await aof('restore old --to new')).toEqual(failure(0, options));
    expect(existsSync(at('new/logs/my.aof.2.incr.aof'))).toBe(true);
  });

  test('turns a single file into a folder', async () => {
    write('old/backup.aof', `#TS:5\r\n${resp('SET a 1')}#TS:6\r\n${resp('SET b 1')}`);
    const { text } = await aof('restore old/backup.aof --to new --until 5 --json');
    expect(JSON.parse(text)).toMatchObject({ timeMs: 5000, isWholeSecond: true, stop: 'until' });
    expect(keysIn('new/appendonlydir/appendonly.aof')).toEqual(['a']);
  });

  test.each([
    ['old --to old', 2, 'exists and is not an empty folder'],
    [`old --to ${LOG}`, 2, 'exists and is not an empty folder'],
    [`old --to ${FOLDER}/new`, 2, 'is inside the folder'],
    ['old --to old-link/new', 2, 'is inside the folder'],
    [`${LOG} --to new`, 2, 'only a part of the data'],
    ['old --to new --until 2024-03-01T11:00Z', 3, 'the files begin later'],
    ['old --to new --offset 7', 3, 'do not have offset 7'],
  ])('refuses %s', async (line, code, words) => {
    symlinkSync(at(FOLDER), at('old-link'));
    expect(await aof(`restore ${line}`)).toEqual(failure(code, words));
    expect(existsSync(at('new'))).toBe(false);
    expect(readdirSync(at(FOLDER))).toHaveLength(2);
  });

  test.each([
    ['restore old', 'needs --to'],
    ['restore old --to new --until 1 --offset 1', 'exclude each other'],
    ['restore old --to new --until 2024-03-01 12:00', 'unexpected argument 12:00'],
    ['restore old --to new --offset x', 'must be a number'],
    ['check old --until 5', 'is an option of aof restore'],
    ['check', 'needs a folder'],
    ['repair old', 'needs check or restore'],
  ])('%s is wrong usage', (line, words) => expect(aof(line)).rejects.toThrow(words));

  describe('while the old folder changes', () => {
    function opened(): { source: Source; plan: RestorePlan } {
      const source = new Source(locate(at('old')));
      const options = { until: { timeMs: Infinity }, stem: source.stem, nowMs: 0, seed: 1 };
      return { source, plan: planRestore(source.manifest, source, options) as RestorePlan };
    }

    test('copies files that were deleted, and its half folder is never sound', async () => {
      const { source, plan } = opened();
      rmSync(at('old'), { recursive: true });
      const read = source.read.bind(source);
      const listed: string[] = [];
      source.read = function* (...args) {
        yield* read(...args);
        listed.push(...readdirSync(at('new/appendonlydir')));
      };
      writeFolder(at('new/appendonlydir'), plan, source);
      source.close();
      expect(listed).toContain('appendonly.aof.manifest');
      expect(listed).not.toContain(plan.lastFile.name);
      expect(keysIn(LOG.replace('old', 'new'))).toEqual(['a', 'b']);
    });

    test.each([WRITES.slice(0, 100), WRITES.replace('first', 'worst')])(
      'leaves nothing after an error: %#',
      (text) => {
        const { source, plan } = opened();
        write(LOG, text);
        expect(() => writeFolder(at('new/dir/appendonlydir'), plan, source)).toThrow('Try again');
        source.close();
        expect(existsSync(at('new'))).toBe(false);
      },
    );
  });
});

test('the program has the command, and its exit code', async () => {
  write(LOG, `${WRITES}*`);
  const { code, stdout } = await new Program(directory, 'aof', 'check', 'old').ended;
  expect([code, stdout]).toEqual([1, expect.stringContaining('A start cuts 1 byte off')]);
});

test.each([
  [`check ${FOLDER}/appendonly.aof`, 0, 'only this file was checked'],
  [`restore ${FOLDER}/appendonly.aof --to new`, 2, 'only a part of the data'],
  ['check old/appendonly.aof', 0, 'may be stale'],
  ['restore old/appendonly.aof --to new', 0, 'may be stale'],
])('aof %s names the later writes of a folder that was upgraded', async (line, code, words) => {
  write(
    MANIFEST,
    'file appendonly.aof seq 1 type b\nfile appendonly.aof.1.incr.aof seq 1 type i\n',
  );
  for (const folder of ['old', FOLDER]) write(`${folder}/appendonly.aof`, resp('SET a old'));
  expect(await aof(line)).toEqual(failure(code, words));
});
