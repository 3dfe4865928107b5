// A worker thread: runs the seeds that it receives.

import { parentPort } from 'node:worker_threads';
import { runSeed } from '../run-seed.ts';
import type { SeedTask } from './pool.ts';

parentPort?.on('message', ({ seed, settings, base }: SeedTask) => {
  parentPort?.postMessage(runSeed(seed, settings, { base }));
});
