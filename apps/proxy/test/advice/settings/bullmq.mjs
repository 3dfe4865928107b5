import { Queue, Worker } from 'bullmq';

// `connection` is a client of ioredis with the settings above.
export function openQueue(name, connection, work) {
  const prefix = `{${name}}`; // all keys of a queue in one slot
  const queue = new Queue(name, { connection, prefix });
  const worker = new Worker(name, work, {
    connection,
    prefix,
    runRetryDelay: 200, // the pause after a connection broke
  });
  return { queue, worker };
}
