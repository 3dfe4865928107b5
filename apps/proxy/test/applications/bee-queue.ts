// Jobs of `bee-queue`: ordinary, delayed and failing ones, and a job whose worker has died.

import BeeQueue from 'bee-queue';
import { expect } from 'vitest';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { connectIoredis, type Deployment } from './deployment.ts';

const JOB_COUNT = 20;
const DELAY_MS = 50;
/** After this time without a sign of life another worker gets the job. */
const STALL_MS = 50;

export async function useBeeQueue(deployment: Deployment, name: string): Promise<void> {
  const settings = {
    ...{ redis: { port: deployment.port }, prefix: `{${name}}`, stallInterval: STALL_MS },
    ...{ activateDelayedJobs: true, delayedDebounce: 1 },
  };
  const [producer, consumer] = ['producer', 'consumer'].map(
    (role) => new BeeQueue<string>('jobs', { ...settings, isWorker: role === 'consumer' }),
  );
  // Without a listener an error ends the process. Workers report that their server is gone, and try again.
  for (const queue of [producer, consumer]) queue.on('error', () => undefined);
  const texts = Array.from({ length: JOB_COUNT }, (_, i) => `job ${i}`);

  await producer.createJob('taken').save();
  const dead = await connectIoredis(deployment);
  await dead.rpoplpush(`{${name}}:jobs:waiting`, `{${name}}:jobs:active`);
  await dead.quit();

  const done: string[] = [];
  const attempts = new Map<string, number>();
  // On a busy machine a slow job counts as stalled, and runs once more.
  let stalledCount = 0;
  consumer.on('stalled', () => stalledCount++);
  consumer.process(3, async ({ id, data }) => {
    attempts.set(id, (attempts.get(id) ?? 0) + 1);
    if (data === 'failing' && attempts.get(id) === 1) throw new Error('the first attempt');
    done.push(data);
    return data.length;
  });
  const failing = producer.createJob<string>('failing').retries(1).backoff('fixed', 1);
  const delayed = producer.createJob<string>('delayed').delayUntil(Date.now() + DELAY_MS);
  const results = new Promise((resolve) => delayed.on('succeeded', resolve));
  expect((await producer.saveAll([failing, delayed])).size).toBe(0);
  expect(await results).toBe('delayed'.length);

  expect((await producer.saveAll(texts.map((text) => producer.createJob(text)))).size).toBe(0);
  await deployment.disturb?.(`{${name}}`);
  await producer.createJob('last').save();
  await eventually(
    'all jobs are done',
    async () => {
      await consumer.checkStalledJobs();
      const once = [...new Set(done)];
      expect(once.toSorted()).toEqual([...texts, 'taken', 'failing', 'delayed', 'last'].sort());
      // A job also runs again if its end could not be reported. One stalled job is that of the dead worker.
      if (deployment.disturb === undefined) {
        expect(done.length - once.length).toBeLessThan(stalledCount);
      }
      expect(await producer.checkHealth()).toMatchObject({ waiting: 0, delayed: 0, failed: 0 });
    },
    { intervalMs: 10 },
  );
  await consumer.close();
  await producer.destroy();
  await producer.close();
}
