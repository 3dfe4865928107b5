// Awaited commands through `db.call`, against ioredis to Valkey on loopback; and the time from the import to the first reply in a new process.
// Both use the built package.
//
//   EMBEDDED_CHECKOUT=PATH   another built checkout, whose start is measured in the same run

import assert from 'node:assert/strict';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Redis } from 'ioredis';
import { takeTurns } from '../../../scripts/bench/rounds.ts';
import { formatNs, interleave, ratio, table } from '../../../scripts/bench-kit.ts';
import { VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import { temporaryDirectory } from '../../../scripts/testing/ports.ts';
import { outputOf, startRedis } from '../../../scripts/testing/redis-server.ts';

const ENTRY = 'dist/program/index.js';
const BUNDLE = new URL(`../${ENTRY}`, import.meta.url).href;
const KEYS = Array.from({ length: 1000 }, (_, i) => `key:${i}`);
const VALUE = 'x'.repeat(100);
const STARTER = `
const cpuBefore = process.cpuUsage();
const startMs = performance.now();
const { open } = await import(process.argv[1]);
const importMs = performance.now() - startMs;
const db = await open(process.argv[2]);
if ((await db.call('SET', 'key', 'value')) !== 'OK') throw new Error('wrong reply');
const replyMs = performance.now() - startMs;
const { user, system } = process.cpuUsage(cpuBefore);
console.log(JSON.stringify({ import: importMs, 'first reply': replyMs, 'its CPU': (user + system) / 1000 }));
await db.close();`;

type Send = (key: string) => Promise<unknown>;

export async function run({ quick }: { quick: boolean }): Promise<void> {
  const directory = temporaryDirectory('slotmesh-bench-');
  try {
    await measureCalls(join(directory.path, 'calls'), quick);
    await measureStart(directory.path, quick);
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
    const operations = quick ? 10 : 10_000;
    const cases = sides.map((send) => ({
      name: command,
      operations,
      async run() {
        for (let i = 0; i < operations; i++) assert((await send(KEYS[i % KEYS.length])) === reply);
      },
    }));
    const results = await interleave({ rounds: quick ? 1 : 11, cases });
    const [ours, theirs] = results.map(({ nsPerOperation }) => nsPerOperation);
    return {
      command,
      'db.call': formatNs(ours),
      'ioredis to Valkey': formatNs(theirs),
      speed: ratio(ours, theirs),
      'CPU of db.call': formatNs(results[0].cpuNsPerOperation),
      'of ioredis alone': formatNs(results[1].cpuNsPerOperation),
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

/** The checkouts take turns. A ratio is the median of ours divided by the other's in the same round. */
async function measureStart(parent: string, quick: boolean): Promise<void> {
  const other = process.env.EMBEDDED_CHECKOUT;
  const bundles = [BUNDLE];
  if (other) bundles.push(pathToFileURL(resolve(other, 'apps/slotmesh', ENTRY)).href);
  const results = await takeTurns(
    bundles,
    { rounds: 21, quick },
    async (bundle, { index, round }) => {
      const args = [
        '--input-type=module',
        '-e',
        STARTER,
        bundle,
        join(parent, `${round}-${index}`),
      ];
      return JSON.parse(await outputOf(process.execPath, args)) as Record<string, number>;
    },
  );
  table(
    Object.keys(results.samples[0][0]).map((step) => ({
      'from the start to': step,
      ...results.of(step).cells('median ms', 'other checkout', 0),
    })),
  );
}
