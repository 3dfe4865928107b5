// BullMQ. Adds a job with the name on the command line, or is a worker without one. The job is that of job.py.

import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';

const options = { connection: { url: process.env.REDIS_URL } };

async function record({ name }) {
  const path = join(process.env.RUNS, name);
  writeFileSync(path, '');
  while (existsSync(path)) await sleep(50);
}

if (process.argv.length === 2) new Worker('jobs', record, options).on('error', console.error);
else {
  const queue = new Queue('jobs', options);
  await queue.add(process.argv[2], {});
  await queue.close();
}
