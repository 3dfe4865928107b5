// Whole folders: their check, and the plan of a restore. Each write is `SET name 1`, so data are a list of names.

import { RdbWriter } from '@slotmesh/rdb';
import { describe, expect, test } from 'vitest';
import {
  type AofFiles,
  BASE_FIELDS,
  checkFolder,
  formatManifest,
  parseManifest,
  planRestore,
  type RestoreOptions,
  type RestorePlan,
} from '../src/index.ts';
import {
  bytesOf,
  check,
  chunksOf,
  commandsOf,
  REAL_FOLDERS,
  resp,
  SealedFile,
  textOf,
} from './support/files.ts';

type Folder = Record<string, string>;

const MANIFEST = 'appendonly.aof.manifest';
const ID = 'ab'.repeat(20);
const base = (sequence: number): string => `appendonly.aof.${sequence}.base.rdb`;
const incr = (sequence: number): string => `appendonly.aof.${sequence}.incr.aof`;
const line = (name: string, type: string): string =>
  `file ${name} seq ${/\d+/.exec(name)?.[0] ?? 1} type ${type}\n`;
const set = (name: string): string => `SET ${name} 1`;

function filesOf(folder: Folder): AofFiles {
  return {
    sizeOf: (name) => folder[name]?.length ?? null,
    read: (name, start, end) => chunksOf((folder[name] ?? '').slice(start, end), [4096]),
  };
}

const manifestOf = (folder: Folder) => parseManifest(bytesOf(folder[MANIFEST]));
const report = (folder: Folder) => checkFolder(manifestOf(folder), filesOf(folder));
const spans = (folder: Folder) => report(folder).spans.map(({ fromMs, toMs }) => [fromMs, toMs]);
const problems = (folder: Folder) =>
  report(folder).files.flatMap(({ name, problem }) => (problem ? [`${name} ${problem.kind}`] : []));

function rdb(names: string, timeMs: number, next: number): string {
  const writer = new RdbWriter();
  writer.aux(BASE_FIELDS.timeMs, `${timeMs}`);
  writer.aux(BASE_FIELDS.nextSequence, `${next}`);
  for (const name of names) writer.stringEntry(bytesOf(`<${name}>`), 0, 3, bytesOf('1'), 0, 1);
  writer.finish();
  return textOf(writer.take());
}

/** One write each 100 ms after `timeMs`. The offset is ten times the time. */
function log(names: string, timeMs: number, previous?: string): string {
  const at = (ms: number) => ({ timeMs: ms, history: { id: ID, offset: 10 * ms, streamDb: 0 } });
  const file = new SealedFile('', { ...at(timeMs), previousBytes: previous?.length });
  for (const [i, name] of [...names].entries())
    file.add(set(name)).seal(at(timeMs + 100 * (i + 1)));
  return file.seal(at(timeMs + 100 * names.length + 50)).text;
}

/** Three generations, at 1000, 2000 and 3000. The rewrite at 2500 has failed. */
function ourFolder({ hasGap = false } = {}): Folder {
  const first = log('ab', 1000);
  const second = log('c', 2000, first);
  const third = log('d', 2500, second);
  return {
    [base(1)]: rdb('', 1000, 1),
    [incr(1)]: first,
    [base(2)]: rdb('ab', 2000, 2),
    [incr(2)]: second,
    [incr(3)]: third,
    [base(3)]: rdb('abcd', 3000, 4),
    [incr(4)]: log('ef', 3000, hasGap ? undefined : third),
    [MANIFEST]:
      line(base(3), 'b') +
      [incr(3), incr(2), base(2), incr(1), base(1)].map((name) => line(name, 'h')).join('') +
      line(incr(4), 'i'),
  };
}

function foreignFolder(text: string): Folder {
  return { [incr(1)]: text, [MANIFEST]: line(incr(1), 'i') };
}

function plan(folder: Folder, until: number | RestoreOptions['until']) {
  const limit = typeof until === 'number' ? { timeMs: until } : until;
  const options = { until: limit, stem: 'appendonly.aof', nowMs: 2e12, seed: 5 };
  return planRestore(manifestOf(folder), filesOf(folder), options);
}

function folderOf({ manifest, copies, lastFile }: RestorePlan, old: Folder): Folder {
  return Object.fromEntries([
    [MANIFEST, textOf(formatManifest(manifest))],
    ...copies.map(({ name, sizeBytes }) => [name, old[name].slice(0, sizeBytes)]),
    [lastFile.name, lastFile.pieces.map(textOf).join('')],
  ]);
}

/** The names in the restored folder and why it stops, or why there is none. */
function restored(folder: Folder, until: number | RestoreOptions['until']): string {
  const outcome = plan(folder, until);
  if (outcome.kind !== 'plan') return `refused: ${outcome.kind}`;
  const copy = folderOf(outcome, folder);
  expect(problems(copy)).toEqual([]);
  const names = report(copy).files.flatMap(({ name, rdb }) => [
    ...(rdb === null ? [] : (copy[name].slice(0, rdb.sizeBytes - 8).match(/(?<=<).(?=>)/g) ?? [])),
    ...commandsOf(copy[name].slice(rdb?.sizeBytes)).flatMap((words) => words.slice(1, 2)),
  ]);
  return `${names.join('')} ${outcome.stop}`;
}

const damaged = (folder: Folder, name: string, from: string, to: string): Folder => {
  expect(folder[name]).toContain(from);
  return { ...folder, [name]: folder[name].replace(from, to) };
};

describe('our folder', () => {
  test.each([
    [999, 'refused: tooEarly'],
    [1000, ' until'],
    [1199, 'a until'],
    [1200, 'ab until'],
    [1999, 'ab until'],
    [2100, 'abc until'],
    [2999, 'abcd until'],
    [3100, 'abcde until'],
    [Infinity, 'abcdef end'],
  ])('until %d', (timeMs, expected) => {
    expect(restored(ourFolder(), timeMs)).toBe(expected);
  });

  test.each([
    [9999, 'refused: noOffset'],
    [11_000, 'a until'],
    [11_999, 'a until'],
    [19_000, 'ab until'],
    [31_000, 'abcde until'],
    [99_000, 'abcdef end'],
  ])('until offset %d', (offset, expected) => {
    expect(restored(ourFolder(), { offset })).toBe(expected);
  });

  test('is copied from the newest base that fits, and ends closed and without a history', () => {
    const folder = ourFolder();
    for (const until of [2600, { offset: 26_000 }]) {
      const copy = folderOf(plan(folder, until) as RestorePlan, folder);
      expect(Object.keys(copy)).toEqual([MANIFEST, base(2), incr(2), incr(3), incr(4)]);
      expect(check(copy[incr(4)])).toMatchObject({ isClosed: true, history: null });
      expect(restored(copy, 2100)).toBe('abc until');
    }
  });

  test('has one span, or two with a gap, which is not crossed', () => {
    expect(spans(ourFolder())).toEqual([[1000, 3250]]);
    const folder = ourFolder({ hasGap: true });
    expect(spans(folder)).toEqual([
      [1000, 2650],
      [3000, 3250],
    ]);
    expect(plan(folder, 2900)).toEqual({ kind: 'gap', lastMs: 2650 });
    expect(restored(folder, { offset: 29_000 })).toBe('refused: noOffset');
    expect(restored(folder, 2650)).toBe('abcd until');
    expect(restored(folder, 3000)).toBe('abcd until');
  });

  test('with a damaged write keeps what is before it', () => {
    const folder = damaged(ourFolder(), incr(4), '\nf\r', '\nx\r');
    expect(problems(folder)).toEqual([`${incr(4)} damage`]);
    expect(restored(folder, Infinity)).toBe('abcde damage');
    expect(restored(folder, 3050)).toBe('abcd until');
  });

  test('with a damaged base uses an older one, up to a gap', () => {
    const folder = damaged(ourFolder(), base(3), '<c>', '<x>');
    expect(problems(folder)).toEqual([`${base(3)} damage`]);
    expect(restored(folder, Infinity)).toBe('abcdef end');
    const withGap = damaged(ourFolder({ hasGap: true }), base(3), '<c>', '<x>');
    expect(restored(withGap, Infinity)).toBe('abcd damage');
    const alone = { ...folder, [MANIFEST]: line(base(3), 'b') + line(incr(4), 'i') };
    expect(restored(alone, Infinity)).toBe('refused: damage');
  });

  test('with damage in its history has the times behind the next base', () => {
    const folder = damaged(ourFolder(), incr(1), '\nb\r', '\nx\r');
    expect(spans(folder)).toEqual([
      [1000, 1100],
      [2000, 3250],
    ]);
    expect(restored(folder, 1500)).toBe('a damage');
    expect(restored(folder, Infinity)).toBe('abcdef end');
  });

  test('never bridges a file that is missing, unlisted, or has lost its end', () => {
    const folder = ourFolder();
    const { [incr(2)]: second, ...missing } = folder;
    expect(restored(missing, 2900)).toBe('ab damage');
    expect(restored(damaged(folder, MANIFEST, line(incr(2), 'h'), ''), 2900)).toBe('ab damage');
    const short = { ...folder, [incr(2)]: second.slice(0, second.indexOf('*')) };
    expect(problems(short)).toEqual([`${incr(3)} damage`]);
    expect(restored(short, 2900)).toBe('ab damage');
  });

  test('after a crash has an unfinished end, whose unsealed writes are not restored', () => {
    const { text } = new SealedFile().add(set('a')).seal();
    const folder = foreignFolder(text + resp(set('b'), 'MULTI', set('c')));
    expect(problems(folder)).toEqual([`${incr(1)} tail`]);
    expect(restored(folder, 5000)).toBe('a end');
    expect(restored(folder, Infinity)).toBe('a end');
  });

  test('does not lend its `#TS:` line to what another server appends', () => {
    const file = new SealedFile('#TS:1\r\n', { timeMs: 1500 });
    const folder = foreignFolder(file.text + resp('SELECT 0', set('a')));
    expect(plan(folder, 1600)).toEqual({ kind: 'untimed', lastMs: 1500 });
  });

  test('follows its seals where it has `#TS:` lines too', () => {
    const file = new SealedFile();
    file.writer.timestamp(5900);
    file.add(set('a')).writer.timestamp(6000);
    const folder = foreignFolder(file.add(set('b')).seal({ timeMs: 6001 }).text);
    expect([restored(folder, 5500), restored(folder, 6001)]).toEqual([' until', 'ab end']);
  });
});

describe.each(REAL_FOLDERS)('the folder of %s', (_, folder) => {
  const secondsOf = (name: string): number[] =>
    Array.from(folder[name].matchAll(/#TS:(\d+)/g), ([, seconds]) => 1000 * Number(seconds));

  test('is sound', () => {
    expect(problems(folder)).toEqual([]);
    expect(report(folder).files.at(-2)?.rdb).toMatchObject({ keyCount: 1, hasChecksum: true });
    expect(spans(folder).at(-1)?.[1]).toBe(secondsOf(incr(3))[1]);
  });

  test('is restored by whole seconds', () => {
    const [first, second] = secondsOf(incr(3));
    expect(restored(folder, first)).toBe('greetingemptysessioncounterlist until');
    expect(restored(folder, second)).toBe('greetingemptysessioncounterlistsetset end');
  });

  test('has a history, whose gaps are unknown', () => {
    const history = [incr(2), base(2), incr(1), base(1)].map((name) => line(name, 'h')).join('');
    const later = { ...folder, [base(3)]: rdb('', 2e12, 3) };
    expect(folder[MANIFEST].replaceAll(/ \w+offset \d+/g, '')).toContain(history);
    expect(plan(later, 1.9e12)).toMatchObject({
      stop: 'unknownGap',
      copies: [{ name: base(2) }, { name: incr(2) }],
    });
  });

  test('has a base whose checksum is verified', () => {
    expect(problems(damaged(folder, base(3), 'old', 'odd'))).toEqual([`${base(3)} damage`]);
  });
});

describe('a file without seals', () => {
  test('is not cut inside a transaction', () => {
    const text = `#TS:1\r\n${resp(set('a'), 'MULTI', set('b'))}#TS:2\r\n${resp(set('c'), 'EXEC')}`;
    const folder = foreignFolder(text);
    expect([restored(folder, 1999), restored(folder, 2000)]).toEqual(['a until', 'abc end']);
  });

  test('and without times is restored only as a whole', () => {
    const folder = foreignFolder(`${resp(set('a'), set('b'))}garbage`);
    expect(spans(folder)).toEqual([]);
    expect(restored(folder, 5000)).toBe('refused: untimed');
    expect(restored(folder, Infinity)).toBe('ab damage');
  });

  test('may be an old single file, with an RDB part or without', () => {
    const commands = `#TS:5\r\n${resp(set('b'))}#TS:6\r\n${resp(set('c'))}`;
    const single = (text: string) => ({ a: text, [MANIFEST]: line('a', 'b') });
    expect(restored(single(commands), 5000)).toBe('b until');
    expect(restored(single(`${commands}garbage`), Infinity)).toBe('bc damage');
    const preamble = REAL_FOLDERS[0][1][base(1)];
    expect(restored(single(preamble + resp(set('b'))), Infinity)).toBe('b end');
  });

  test('is refused by name if it is compressed', () => {
    const folder = { [base(1)]: '\x28\xb5\x2f\xfd compressed', [MANIFEST]: line(base(1), 'b') };
    const message = expect.stringContaining('Zstandard');
    expect(report(folder).files[0].problem).toMatchObject({ kind: 'unsupported', message });
  });
});
