// The longest pause of a node's event loop while many keys are written, every other with an expiry, and then expire.
// Nothing can be compared here: redis-server has no such loop to ask. The first writes have a row of their own: they run
// in V8's interpreter, and what follows waits for its compiler.

import { pump, SetBatch } from '../../../scripts/bench/loads.ts';
import { table } from '../../../scripts/bench-kit.ts';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { giveWay, type Pauses, WatchedNode } from './support/watched-node.ts';

const VALUE_BYTES = 64;
/** Two hundred commands at once from the one client: as 50 connections with pipelines of 16 send them in a turn. */
const BATCH = 200;

export async function run({ quick }: { quick: boolean }): Promise<void> {
  const keys = quick ? 2000 : 10_000_000;
  const firstKeys = quick ? 400 : 200_000;
  // Half of what is left expires while the rest is still written.
  const expiresAfterMs = quick ? 100 : 10_000;
  const node = await WatchedNode.start(0, 16383);
  if (!quick) giveWay();
  try {
    const { port, connection } = node;
    const lasting = new SetBatch(BATCH, VALUE_BYTES);
    const passing = new SetBatch(BATCH, VALUE_BYTES, expiresAfterMs);
    await eventually('the node serves', () => connection.call('GET', 'x'));
    await node.pauses(); // what its start and its first commands took does not count
    const startMs = performance.now();
    const batchOf = (i: number): Buffer => (i % 2 === 0 ? lasting : passing).from(i * BATCH);
    const firstBatches = firstKeys / BATCH;
    await pump(port, firstBatches, batchOf, BATCH);
    const beginning = await node.pauses();
    const begunMs = performance.now();
    await pump(port, keys / BATCH - firstBatches, (i) => batchOf(firstBatches + i), BATCH);
    const writing = await node.pauses();
    const writtenMs = performance.now();
    await eventually(
      'half of the keys have expired',
      async () => {
        const left = await connection.call('DBSIZE');
        if (left !== keys / 2) throw new Error(`${left} keys are left`);
      },
      { timeoutMs: 120_000 },
    );
    const expiring = await node.pauses();
    const expiredMs = performance.now();
    console.log(`${keys} keys are written, half of them with an expiry; pauses in milliseconds`);
    table([
      row(`the first ${firstKeys}`, beginning, begunMs - startMs),
      row('while the others are written', writing, writtenMs - begunMs),
      row('until half of them are gone', expiring, expiredMs - writtenMs),
    ]);
  } finally {
    await node.stop();
  }
}

function row(phase: string, { longestMs, p999Ms }: Pauses, tookMs: number) {
  const seconds = (tookMs / 1000).toFixed(1);
  return { phase, seconds, 'p99.9': p999Ms.toFixed(2), longest: longestMs.toFixed(2) };
}
