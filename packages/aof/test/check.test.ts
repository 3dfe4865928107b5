// What a check makes of crashes and of damage.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { forTest, testFolder } from '../../../scripts/testing/lifetimes.ts';
import { describeWithRedis, runRedisCli, startRedis } from '../../../scripts/testing/real-redis.ts';
import { type AofVerdict, AofWriter } from '../src/index.ts';
import { bytesOf, check, commandsOf, resp, SealedFile, textOf } from './support/files.ts';

const SECTOR_BYTES = 512;
/** A change in these bytes turns the first seal into a comment, which does no harm to the commands behind it. */
const PREFIX_BYTES = '#SEAL:'.length;
const RUNS = Number(process.env.SLOTMESH_SEEDS ?? 150);
const HISTORY = { id: 'ab'.repeat(20), offset: 4567, streamDb: 0 };
const FOREIGN = resp('SELECT 0', 'SET a 1', 'MULTI', 'INCR b', 'INCR c', 'EXEC', 'SET d 4');

const value = fc.oneof(
  fc.string({ unit: fc.constantFrom(...'ab*$#1\r\n\0'), maxLength: 20 }),
  fc.integer({ min: 100, max: 1500 }).map((length) => 'v'.repeat(length)),
);
const command = value.map((one) => ['SET', 'key', one]);
const unit = fc.oneof(
  command.map((one) => [one]),
  fc.array(command, { maxLength: 3 }).map((inner) => [['MULTI'], ...inner, ['EXEC']]),
);
const batch = fc.array(unit, { maxLength: 4 }).map((units) => units.flat());
const batches = fc.array(batch, { maxLength: 4 });
const chunkSizes = fc.array(fc.integer({ min: 7, max: 700 }), { minLength: 1 });

const replaced = (text: string, at: number, by: string): string =>
  text.slice(0, at) + by + text.slice(at + by.length);

function sealed(list: readonly string[][][], before = ''): SealedFile {
  const file = new SealedFile(before);
  for (const commands of list) file.add(...commands).seal();
  return file;
}

/** Checks what a crash has left of `written`: it may be cut, to a prefix that has all synced bytes and is sound. */
function expectPrefix(left: string, written: string, synced: number, sizes?: number[]): void {
  const verdict = check(left);
  const good = left.slice(0, verdict.goodBytes);
  expect(verdict.flaw?.isDamage ?? false).toBe(false);
  expect(good).toBe(written.slice(0, good.length));
  expect(good.length).toBeGreaterThanOrEqual(synced);
  expect(check(good).flaw).toBeNull();
  if (sizes !== undefined) expect(check(left, sizes)).toEqual(verdict);
}

const outcome = ({ flaw }: AofVerdict): string =>
  flaw === null ? 'sound' : flaw.isDamage ? 'damage' : 'cut';

describe('a changed byte in synced data', () => {
  test('is damage, at every position of a file', () => {
    const file = sealed([[['SET', 'a', 'x'.repeat(100)]], [['MULTI'], ['INCR', 'b'], ['EXEC']]]);
    const synced = file.text.length;
    const { text } = file.seal();
    const missed: string[] = [];
    for (let at = 0; at < synced; at++) {
      for (const byte of new Set([
        '\0',
        '\n',
        '#',
        '9',
        String.fromCharCode(text.charCodeAt(at) ^ 32),
      ])) {
        if (byte === text[at]) continue;
        const { flaw, goodBytes } = check(replaced(text, at, byte));
        if (!flaw?.isDamage || (at >= PREFIX_BYTES && goodBytes > at))
          missed.push(`${at}: ${JSON.stringify(byte)}`);
      }
    }
    expect(missed).toEqual([]);
  });

  test('is a flaw where it turns the last seal into a plain comment', () => {
    const { text } = sealed([[['SET', 'a', '1']]]).seal();
    expect(check(replaced(text, text.lastIndexOf('SEAL'), 'R')).flaw?.kind).toBe('checksum');
  });

  test('is damage, in any file', () => {
    const isDamage = (list: string[][][], place: number, bits: number, sizes: number[]): void => {
      const file = sealed(list);
      const at = place % file.text.length;
      const { text } = file.seal();
      const changed = replaced(text, at, String.fromCharCode(text.charCodeAt(at) ^ bits));
      const verdict = check(changed, sizes);
      expect(outcome(verdict)).toBe('damage');
      if (at >= PREFIX_BYTES) expect(verdict.goodBytes).toBeLessThanOrEqual(at);
    };
    const bits = fc.integer({ min: 1, max: 255 });
    fc.assert(fc.property(batches, fc.nat(), bits, chunkSizes, isDamage), {
      seed: 1,
      numRuns: RUNS,
    });
  });

  test('is damage where a length has grown to swallow exactly the rest', () => {
    const { text } = sealed([[['SET', 'a', 'x'.repeat(100)]]]).seal();
    const length = text.length - text.indexOf('xxx') - 2;
    expect(outcome(check(text.replace('$100', `$${length}`)))).toBe('damage');
  });

  test('is damage if it was removed or inserted, as by an editor', () => {
    const file = sealed([[['SET', 'a', '1']], [['FLUSHALL']], [['SET', 'b', '2']]]);
    const synced = file.text.length;
    const { text } = file.seal();
    const edits = [text.replace(resp('FLUSHALL'), ''), text.replaceAll('\r\n', '\n')];
    for (let at = 0; at < synced; at++) {
      edits.push(text.slice(0, at) + text.slice(at + 1), `${text.slice(0, at)}x${text.slice(at)}`);
    }
    expect(edits.filter((edited) => outcome(check(edited)) !== 'damage')).toEqual([]);
  });

  test('is damage where a batch is missing, or stands twice', () => {
    const file = sealed([[['INCR', 'a']]]);
    const start = file.text.length;
    const middle = file.add('INCR b').seal().text.slice(start);
    const { text } = file.add('INCR c').seal().seal();
    for (const other of ['', middle + middle]) {
      expect(outcome(check(text.replace(middle, other)))).toBe('damage');
    }
  });
});

describe('a crash', () => {
  test('may leave whole commands of a deleted file behind the last seal', () => {
    const { text } = sealed([[['SET', 'a', 'new']]]);
    const verdict = check(text + resp('SET a old'));
    expect([outcome(verdict), verdict.goodBytes]).toEqual(['cut', text.length]);
  });

  test('may leave old bytes of the disk in place of the seal that reopens a file', () => {
    const { text } = sealed([[['SET', 'a', '1']]]).seal({ mark: 'close' });
    expectPrefix(`${text}et\r\n$3\r\nold\r\n*3`, text, text.length);
    expect(outcome(check(`${text}${FOREIGN.replace('*', '+')}`))).toBe('damage');
  });

  test('leaves a prefix, wherever the file ends, also in zeros', () => {
    const { text } = sealed([[['SET', 'a', '1']], [['MULTI'], ['INCR', 'b'], ['EXEC']]]);
    for (const written of [text, `#TS:1700000000\r\n${FOREIGN}`]) {
      for (let end = 0; end <= written.length; end++) {
        expectPrefix(written.slice(0, end), written, 0);
        expectPrefix(written.slice(0, end).padEnd(600, '\0'), written, 0);
      }
    }
  });

  test('leaves a prefix, whichever sectors were lost that were not synced', () => {
    const losses = fc.array(fc.oneof(fc.constantFrom(0, SECTOR_BYTES), fc.nat(SECTOR_BYTES)), {
      minLength: 1,
    });
    const crashes = fc.record({
      before: batches,
      after: batches,
      losses,
      cut: fc.nat(200),
      chunkSizes,
    });
    const property = fc.property(crashes, (crash) => {
      const file = sealed(crash.before);
      const syncedBytes = file.text.length;
      for (const commands of crash.after) file.add(...commands).seal({ syncedBytes });
      let left = file.text;
      // A sector may also have an older content, which ends anywhere.
      for (let end = SECTOR_BYTES, i = 0; end - SECTOR_BYTES < left.length; end += SECTOR_BYTES) {
        const from = Math.max(syncedBytes, end - crash.losses[i++ % crash.losses.length]);
        if (from < Math.min(end, left.length)) left = replaced(left, from, '\0'.repeat(end - from));
      }
      left = left.slice(0, Math.max(syncedBytes, file.text.length - crash.cut));
      expectPrefix(left, file.text, syncedBytes, crash.chunkSizes);
    });
    fc.assert(property, { seed: 1, numRuns: RUNS });
  });

  test('does not keep a short value that has lost its middle', () => {
    const file = new SealedFile();
    const left = file.text + resp(['SET', 'a', 'before\0\0\0after']);
    expect(check(left)).toMatchObject({ goodBytes: file.text.length, flaw: { isDamage: false } });
  });

  test.each([
    ['an empty file', ''],
    ['a file of another server', FOREIGN],
    ['a closed file', sealed([[['SET', 'a', '1']]]).seal({ mark: 'close' }).text],
  ])('may tear the seal that opens %s', (_, before) => {
    const { text } = new SealedFile(before, { history: HISTORY });
    for (let edge = before.length + 1; edge < text.length; edge++) {
      expectPrefix(text.slice(0, edge).padEnd(text.length, '\0'), text, before.length);
      expectPrefix(before.padEnd(edge, '\0') + text.slice(edge), text, before.length);
    }
  });

  test('keeps the history at the cost of commands without a seal', () => {
    const file = new SealedFile().add('SET a 1').seal({ history: HISTORY });
    for (const rest of ['*3\r\n$3', resp('SET b 2'), resp('SET b 2', 'MULTI')]) {
      const verdict = check(file.text + rest);
      expect(verdict).toMatchObject({ history: HISTORY, goodBytes: file.text.length });
      expect(outcome(verdict)).toBe('cut');
    }
  });
});

describe('a value that imitates a seal', () => {
  /** A SET whose value is a seal for its very position, which reports everything as synced. */
  function imitation(position: number, seed: number): string[] {
    const line = (at: number): string => {
      const writer = new AofWriter({ seed, position: at });
      return textOf(writer.seal({ timeMs: 1, syncedBytes: 10 ** 9, mark: 'open' })[0]).padEnd(100);
    };
    return ['SET', 'a', line(position + resp(['SET', 'a', line(0)]).indexOf('#'))];
  }

  test.each([[1], [50], [1000]])('means nothing, in chunks of %i', (size) => {
    const file = sealed([[['SET', 'a', '1']]]);
    const ours = file.add(imitation(file.text.length, 7)).seal().text;
    const foreign = FOREIGN + resp(imitation(FOREIGN.length, 7));
    for (const text of [ours, foreign, sealed([[['SET', 'b', '2']]], foreign).text]) {
      expect(outcome(check(text, [size]))).toBe('sound');
      expect(outcome(check(`${text}*3\r\n$3\r\nSE`, [size]))).toBe('cut');
    }
  });

  test('means nothing if it is a copy of the file itself', () => {
    const file = sealed([[['SET', 'a', '1']]]).seal();
    const { text } = file.add(['SET', 'copy', file.text]).seal();
    expect(outcome(check(text))).toBe('sound');
    expect(outcome(check(text.slice(0, text.lastIndexOf('#') - 1)))).toBe('cut');
  });
});

describe('a file without seals', () => {
  const long = resp(['SET', 'e', 'x'.repeat(100)], 'SET f 6');

  test.each([
    ['half a command', `${FOREIGN}*3\r\n$3\r\nSET`, 'cut'],
    ['MULTI without EXEC', FOREIGN + resp('MULTI', 'INCR b'), 'cut'],
    ['half a comment', `${FOREIGN}#TS:17`, 'cut'],
    ['zeros at the end', FOREIGN + '\0'.repeat(5000), 'cut'],
    ['zeros in the middle', FOREIGN + '\0'.repeat(50) + long, 'damage'],
    ['text at the end', `${FOREIGN}hello\r\n`, 'damage'],
    ['a length that has grown', FOREIGN + long.replace('$100', '$900'), 'damage'],
  ])('with %s', (_, text, expected) => {
    for (const sizes of [[1], [10_000]]) {
      const verdict = check(text, sizes);
      expect([outcome(verdict), verdict.goodBytes]).toEqual([expected, FOREIGN.length]);
    }
  });

  test('is damaged if a length swallows the seals that were appended', () => {
    const { text } = new SealedFile(resp(['SET', 'e', 'x'.repeat(100)]));
    expect(outcome(check(text.replace('$100', '$900')))).toBe('damage');
  });
});

describeWithRedis('redis-server', () => {
  test.each(['close', undefined] as const)('appends to our file, last mark: %s', async (mark) => {
    const directory = testFolder();
    const { text } = new SealedFile().add('SET a 1').seal({ mark, history: HISTORY });
    writeFileSync(join(directory, 'appendonly.aof'), bytesOf(text));
    const server = forTest(await startRedis({ dir: directory, args: ['--appendonly', 'yes'] }));
    await runRedisCli(['-p', `${server.port}`, 'APPEND', 'a', 'x'.repeat(600)]);
    await server.stop();
    const read = (name: string): string =>
      readFileSync(join(directory, 'appendonlydir', name), 'latin1');
    // An old single file becomes the base. What the server has written behind it is what it would append.
    const both = read('appendonly.aof') + read('appendonly.aof.1.incr.aof');
    const expected = { flaw: null, uncheckedCount: 2, isClosed: false };
    expect(check(both)).toMatchObject({ ...expected, history: null });
    const reopened = sealed([[['DEL', 'a']]], both).text;
    expect(check(reopened)).toMatchObject(expected);
    expect(commandsOf(reopened).map(([name]) => name)).toEqual(['SET', 'APPEND', 'DEL']);
  });
});
