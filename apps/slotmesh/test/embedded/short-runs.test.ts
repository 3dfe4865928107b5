// What a database must do differently from a server, because its program is small, full or soon over. The programs use the built package.

import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { forTest, testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { runTool } from '../../../../scripts/testing/real-redis.ts';
import { open } from '../../src/index.ts';

const ENTRY = new URL('../../dist/program/index.js', import.meta.url).href;
const hasNoUlimit = process.platform === 'win32';

function sizeOf(folder: string): number {
  const files = join(folder, 'appendonlydir');
  return readdirSync(files).reduce((sum, name) => sum + statSync(join(files, name)).size, 0);
}

const program = (code: string) => [
  '--input-type=module',
  '-e',
  `const { open } = await import(${JSON.stringify(ENTRY)}); ${code}`,
];

/** Runs a program whose files cannot grow beyond 100 blocks. */
const runOnSmallDisk = (code: string) =>
  runTool('sh', ['-c', 'ulimit -f 100; exec "$@"', 'sh', process.execPath, ...program(code)], {
    timeoutMs: 100_000,
  });

it('has rewritten a grown file when open resolves, so that the run may end at once', async () => {
  const folder = testFolder();
  for (let run = 0; run < 8; run++) {
    const db = await open(folder, { port: false });
    expect(sizeOf(folder)).toBeLessThanOrEqual(1024 * 1024);
    expect(await db.call('INCR', 'runs')).toBe(run + 1);
    await db.call('SET', 'cache', 'x'.repeat(400_000));
    await db.close();
  }
});

it.each([{ 'auto-aof-rewrite-percentage': 0 }, { 'auto-aof-rewrite-min-size': '64mb' }])(
  'leaves the file alone with %o',
  async (config) => {
    const folder = testFolder();
    for (let run = 0; run < 2; run++) {
      const db = await open(folder, { port: false, config });
      await db.call('SET', 'cache', 'x'.repeat(1_100_000));
      await db.close();
    }
    expect(sizeOf(folder)).toBeGreaterThan(2_200_000);
  },
);

it('writes the calls that start together as one batch', async () => {
  const folder = testFolder();
  const db = await open(folder, { port: false });
  const before = sizeOf(folder);
  await Promise.all(Array.from({ length: 100 }, () => db.call('INCR', 'n')));
  const bytesPerCall = (sizeOf(folder) - before) / 100;
  await db.close();
  // The command has 21 bytes, and the seal of a batch about 80.
  expect(bytesPerCall).toBeGreaterThanOrEqual(21);
  expect(bytesPerCall).toBeLessThan(50);
});

it.skipIf(hasNoUlimit).each([
  ['everysec', 500_000],
  ['no', 1000],
])('acknowledges no refused write under %s, with values of %i bytes', async (policy, size) => {
  const folder = testFolder();
  const { stdout } = await runOnSmallDisk(`
    const db = await open(${JSON.stringify(folder)}, { config: { appendfsync: '${policy}' } });
    await db.call('SET', 'first', 'kept');
    const push = () => db.call('RPUSH', 'list', 'x'.repeat(${size})).catch((error) => error);
    let [count, reply] = [0, await push()];
    while (typeof reply === 'number') [count, reply] = [reply, await push()];
    const after = [await db.call('GET', 'first'), (await push()).code];
    console.log(JSON.stringify({ count, code: reply.code, message: reply.message, after }));`);
  const { count, ...refusal } = JSON.parse(stdout);
  expect(refusal).toEqual({
    code: 'NO_REPLY',
    message: expect.stringMatching(/append-only file cannot be written: .*too large/i),
    after: ['kept', 'MISCONF'],
  });
  const db = forTest(await open(folder, { port: false }));
  expect(await db.call('LLEN', 'list')).toBeGreaterThanOrEqual(count);
});

it.skipIf(hasNoUlimit)('opens a grown file that the disk cannot rewrite', async () => {
  const folder = testFolder();
  const db = await open(folder, { port: false });
  await db.call('SET', 'cache', 'x'.repeat(1_100_000));
  await db.close();
  const { stdout } = await runOnSmallDisk(
    `console.log(await (await open(${JSON.stringify(folder)})).call('STRLEN', 'cache'));`,
  );
  expect(stdout).toBe('1100000\n');
});

it('runs a script in a container while the heap is less than three quarters full', async () => {
  const code = `
    process.constrainedMemory = () => 256 * 2 ** 20;
    const db = await open({ port: false });
    const run = (script) => db.call('EVAL', script, 0, 'x'.repeat(100_000)).catch((error) => error.code);
    await run('return 1');
    globalThis.own = Array.from({ length: 100 }, () => new Array(131_072).fill(0));
    console.log(await run('return #ARGV[1]'), await run('local t = {} while true do t[#t + 1] = {} end'));`;
  const ended = await runTool(process.execPath, ['--max-old-space-size=200', ...program(code)], {
    timeoutMs: 100_000,
  });
  expect(ended).toMatchObject({ code: 0, stdout: '100000 OOM\n' });
});
