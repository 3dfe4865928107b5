// Jobs of `bullmq`: ordinary, delayed, repeated and failing ones, flows, a rate limit, and a job whose worker has stalled.

import { FlowProducer, type Job, Queue, Worker } from 'bullmq';
import { expect } from 'vitest';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { connectIoredis, type Deployment } from './deployment.ts';

const DELAY_MS = 50;
const REPEAT_COUNT = 3;
const LIMIT = { max: 2, duration: 50 };
/** Jobs of the queue with the limit. */
const LIMITED_COUNT = 5;
/** After this time without a sign of life another worker gets the job. */
const LOCK_MS = 100;

const soon = (what: string, check: () => unknown): Promise<unknown> =>
  eventually(what, check, { intervalMs: 10 });

/** With the default `prefix`, all keys of a queue, and of the queues of a flow, are in one slot. */
export async function useBullmq(
  deployment: Deployment,
  name: string,
  prefix: string = `{${name}}`,
): Promise<void> {
  // The package demands the option for blocking commands.
  const connection = await connectIoredis(deployment, { maxRetriesPerRequest: null });
  const options = { connection, prefix };
  const queue = new Queue('jobs', options);
  const limited = new Queue('limited', options);
  const flows = new FlowProducer(options);

  const stalled = await queue.add('stalled', {});
  const stalling = new Worker('jobs', null, { ...options, lockDuration: LOCK_MS });
  expect((await stalling.getNextJob('a token'))?.id).toBe(stalled.id);

  const done: string[] = [];
  const startedMs: number[] = [];
  const work = async (job: Job): Promise<unknown> => {
    if (job.name === 'failing' && job.attemptsMade === 0) throw new Error('the first attempt');
    const parts = Object.values(await job.getChildrenValues());
    done.push(job.name);
    return job.name === 'whole' ? parts.sort().join() : job.name;
  };
  const workers = [
    new Worker('jobs', work, { ...options, concurrency: 3, stalledInterval: LOCK_MS }),
    new Worker(
      'limited',
      async ({ processedOn }) => {
        startedMs.push(processedOn as number);
      },
      { ...options, limiter: LIMIT },
    ),
  ];

  const delayed = await queue.add('delayed', {}, { delay: DELAY_MS });
  await queue.add('failing', {}, { attempts: 2, backoff: { type: 'fixed', delay: 10 } });
  await queue.upsertJobScheduler('clock', { every: 20, limit: REPEAT_COUNT }, { name: 'repeated' });
  await limited.addBulk(Array.from({ length: LIMITED_COUNT }, () => ({ name: 'some', data: {} })));
  await deployment.disturb?.(options.prefix);
  const { job: whole } = await flows.add({
    name: 'whole',
    queueName: 'jobs',
    children: ['part 1', 'part 2'].map((part) => ({ name: part, queueName: 'jobs' })),
  });

  const all = ['delayed', 'failing', 'part 1', 'part 2', 'stalled', 'whole'];
  await soon('all jobs are done', async () => {
    expect(await queue.getJobCounts('active', 'delayed', 'wait', 'waiting-children')).toEqual({
      ...{ active: 0, delayed: 0, wait: 0, 'waiting-children': 0 },
    });
    expect(done.toSorted()).toEqual([...all, ...Array(REPEAT_COUNT).fill('repeated')].sort());
    expect(startedMs).toHaveLength(LIMITED_COUNT);
  });
  const { processedOn, timestamp } = (await queue.getJob(delayed.id as string)) as Job;
  expect(processedOn).toBeGreaterThanOrEqual(timestamp + DELAY_MS);
  expect((await queue.getJob(whole.id as string))?.returnvalue).toBe('part 1,part 2');
  // They take two whole periods and the beginning of a third.
  expect(Math.max(...startedMs) - Math.min(...startedMs)).toBeGreaterThan(LIMIT.duration);

  await Promise.all([...workers, stalling].map((worker) => worker.close()));
  await Promise.all([queue.obliterate(), limited.obliterate()]);
  await Promise.all([queue, limited, flows].map((part) => part.close()));
  await connection.quit();
}
