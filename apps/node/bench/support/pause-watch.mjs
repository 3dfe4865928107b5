// Loaded into a node before its program: watches the event loop, and answers every message of the parent process with the pauses
// since the one before. A timer of a millisecond looks at the clock; what is no time of this process is left out.

import { isMainThread } from 'node:worker_threads';
import { OwnTime } from '../../../../scripts/lib/own-time.mjs';

const RESOLUTION_MS = 1;
/** Pauses are counted by their length. To sort a list of them would itself stop the node for ten milliseconds. */
const BUCKETS_PER_MS = 20;
const BUCKETS = 50 * BUCKETS_PER_MS;

if (isMainThread) watch();

function watch() {
  const counts = new Uint32Array(BUCKETS);
  let total = 0;
  let longestMs = 0;
  const ownTime = new OwnTime();
  setInterval(() => {
    const pauseMs = Math.max(0, ownTime.lap() - RESOLUTION_MS);
    counts[Math.min(Math.ceil(pauseMs * BUCKETS_PER_MS), BUCKETS - 1)]++;
    total++;
    longestMs = Math.max(longestMs, pauseMs);
  }, RESOLUTION_MS).unref();

  process.on('message', () => {
    let bucket = 0;
    for (let seen = counts[0]; seen < total * 0.999; seen += counts[bucket]) bucket++;
    process.send?.({ longestMs, p999Ms: Math.min(bucket / BUCKETS_PER_MS, longestMs) });
    counts.fill(0);
    total = 0;
    longestMs = 0;
  });
}
