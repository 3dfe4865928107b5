// Celery, RQ, Sidekiq and django-redis with their default settings, all at once through one proxy.
//
// Each program starts its own workers, and ends when its jobs are done. A job writes a line to a file whenever it runs.

import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, it } from 'vitest';
import {
  FRAMEWORKS,
  missingPrograms,
  PYTHON,
  thisMachine,
} from '../../../../scripts/testing/install-programs.ts';
import { useFolder } from '../../../../scripts/testing/lifetimes.ts';
import { startCluster, type TestCluster } from '../../../slotmesh/src/testing/index.ts';
import { RedisProxy } from '../../src/index.ts';

const HERE = fileURLToPath(new URL('.', import.meta.url));
const TIMEOUT_MS = 180_000;
const isSkipped = process.env.CI !== 'true' && missingPrograms(thisMachine, FRAMEWORKS).length > 0;
const needed = FRAMEWORKS.flatMap(({ packages }) => packages).join(', ');

const numbered = (name: string, count: number) =>
  Array.from({ length: count }, (_, i) => `${name} ${i}`);

describe.skipIf(isSkipped).each([
  ['three shards and --cross-slot', false],
  ['a single shard', true],
])(`frameworks with %s (they need ${needed})`, { timeout: TIMEOUT_MS }, (_name, singleShard) => {
  let cluster: TestCluster;
  let proxy: RedisProxy;
  const folder = useFolder();

  beforeAll(async () => {
    // On a busy machine a short timeout would reconnect the cluster bus, which loses published messages.
    const config = { 'cluster-node-timeout': String(TIMEOUT_MS) };
    cluster = await startCluster({ replicas: 0, singleShard, config });
    const settings = { port: 0, crossSlot: !singleShard, logLevel: 'warning' } as const;
    proxy = await RedisProxy.start({ cluster: cluster.nodes, ...settings });
  });

  afterAll(async () => {
    await proxy.stop();
    await cluster.stop();
  });

  /** Returns the last line of the output as JSON, and the sorted lines of the jobs. */
  async function run(interpreter: string, file: string) {
    const env = {
      ...process.env,
      REDIS_URL: `redis://127.0.0.1:${proxy.port}`,
      RUNS: join(folder, file),
      PYTHONDONTWRITEBYTECODE: '1',
    };
    const options = {
      cwd: HERE,
      env,
      timeout: TIMEOUT_MS - 10_000,
      killSignal: 'SIGINT',
    } as const;
    const runs = () =>
      readFileSync(env.RUNS, { encoding: 'utf8', flag: 'a+' }).split('\n').slice(0, -1);
    const { stdout } = await promisify(execFile)(interpreter, [file], options).catch((error) => {
      throw new Error(`${error.message}\nThese jobs have run: ${runs().join(', ')}`);
    });
    return { result: JSON.parse(stdout.trim().split('\n').at(-1) ?? ''), runs: runs().sort() };
  }

  it.concurrent('Celery', async ({ expect }) => {
    const { result, runs } = await run(PYTHON, 'celery_jobs.py');
    expect(result).toEqual({
      plain: 30,
      retried: 'second attempt',
      delayed: 'delayed',
      chain: 'chained',
      chord: 6,
      workers: 1,
      restored: 1,
    });
    const others = ['retried 0', 'retried 1', 'delayed', 'chained', 'chained', 'count'];
    expect(runs).toEqual([...numbered('plain', 30), ...numbered('part', 6), ...others].sort());
  });

  it.concurrent('RQ', async ({ expect }) => {
    const { result, runs } = await run(PYTHON, 'rq_jobs.py');
    expect(result).toEqual({ value: 'plain 0', failed: 1, deferred: 0, queued: 0, workers: 2 });
    const jobs = [...numbered('plain', 12), ...numbered('many', 4), ...numbered('child', 12)];
    const others = ['fan-in', 'scheduled', 'retried', 'retried', 'broken'];
    expect(runs).toEqual([...jobs, ...others].sort());
  });

  it.concurrent('Sidekiq', async ({ expect }) => {
    const { result, runs } = await run('ruby', 'sidekiq_jobs.rb');
    expect(result).toEqual({ processes: 1, enqueued: 0, retries: 0, dead: 1, errors: [] });
    const others = ['scheduled', 'retried', 'retried', 'broken'];
    expect(runs).toEqual([...numbered('plain', 60), ...numbered('bulk', 10), ...others].sort());
  });

  it.concurrent('django-redis', async ({ expect }) => {
    const { result } = await run(PYTHON, 'django_cache.py');
    expect(result).toEqual({
      many: { a: 1, b: 2, c: 3 },
      counted: 11,
      expires: true,
      keys: ['a', 'b', 'c'],
      locked: true,
      deleted: 20,
      cleared: [],
      otherDatabase: 'kept',
    });
  });
});
