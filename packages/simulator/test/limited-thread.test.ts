import { Worker } from 'node:worker_threads';
import { expect, it, onTestFinished } from 'vitest';
import { LimitedThread } from '../mutants/limited-thread.ts';

const WORKER = `
  const { parentPort } = require('node:worker_threads');
  parentPort.on('message', ({ loops, error }) => {
    while (loops);
    if (error) throw new Error(error);
    parentPort.postMessage('done');
  });`;

it('answers again after an endless loop and after an exception', async () => {
  const thread = new LimitedThread(() => new Worker(WORKER, { eval: true, execArgv: [] }));
  onTestFinished(() => thread.close());
  expect(await thread.ask({}, 100_000)).toBe('done');
  expect(await thread.ask({ loops: true }, 50)).toBe('timeout');
  await expect(thread.ask({ error: 'broken' }, 100_000)).rejects.toThrow('broken');
  expect(await thread.ask({}, 100_000)).toBe('done');
});
