// Awaited commands through `db.call`, against ioredis to Valkey on loopback; and the time of `open` in a new process. Both use the built package.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { formatNs, interleave, median, ratio, table } from '../../../scripts/bench-kit.ts';
import { VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import { temporaryDirectory } from '../../../scripts/testing/ports.ts';
import { startRedis } from '../../../scripts/testing/redis-server.ts';

const BUNDLE = new URL('../dist/program/index.js', import.meta.url).href;
const KEYS = Array.from({ length: 1000 }, (_, i) => `key:${i}`);
const VALUE = 'x'.repeat(100);
const OPENER = `
const startMs = performance.now();
const { open } = await import(process.argv[1]);
const importedMs = performance.now();
const db = await open(process.argv[2]);
console.log(JSON.stringify({ import: importedMs - startMs, open: performance.now() - importedMs }));
await db.close();`;

type Send = (key: string) => Promise<unknown>;

export async function run({ quick }: { quick: boolean }): Promise<void> {
  const directory = temporaryDirectory('slotmesh-bench-');
  try {
    await measureCalls(join(directory.path, 'calls'), quick);
    measureOpen(directory.path, quick);
  } finally {
    await directory.remove();
  }
}

async function measureCalls(folder: string, quick: boolean): Promise<void> {
  const { open }: typeof import('../src/index.ts') = await import(BUNDLE);
  const db = await open(folder);
  const valkey = await startRedis({ command: VALKEY_9.command, args: ['--appendonly', 'yes'] });
  const redis = new Redis(valkey.port, '127.0.0.1');
  const compare = async (command: string, reply: string, ...sides: [ours: Send, theirs: Send]) => {
    const fullCount = command === 'SET' ? KEYS.length : 10_000;
    const operations = quick ? 10 : fullCount;
    const cases = sides.map((send) => ({
      name: command,
      operations,
      async run() {
        for (let i = 0; i < operations; i++) assert((await send(KEYS[i % KEYS.length])) === reply);
      },
    }));
    const results = await interleave({ rounds: quick ? 1 : 9, cases });
    const [ours, theirs] = results.map(({ nsPerOperation }) => nsPerOperation);
    return {
      command,
      'db.call': formatNs(ours),
      'ioredis to Valkey': formatNs(theirs),
      speed: ratio(ours, theirs),
    };
  };
  try {
    table([
      await compare(
        'SET',
        'OK',
        (key) => db.call('SET', key, VALUE),
        (key) => redis.set(key, VALUE),
      ),
      await compare(
        'GET',
        VALUE,
        (key) => db.call('GET', key),
        (key) => redis.get(key),
      ),
    ]);
  } finally {
    redis.disconnect();
    await Promise.all([db.close(), valkey.stop()]);
  }
}

function measureOpen(parent: string, quick: boolean): void {
  const runs = Array.from({ length: quick ? 1 : 9 }, (_, i): Record<string, number> => {
    const args = ['--input-type=module', '-e', OPENER, BUNDLE, join(parent, `empty-${i}`)];
    return JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' }));
  });
  table(
    ['import', 'open'].map((step) => {
      const timesMs = runs.map((one) => one[step]);
      return {
        step,
        'median ms': median(timesMs).toFixed(0),
        'longest ms': Math.max(...timesMs).toFixed(0),
      };
    }),
  );
}
