// Hot path: per reply. How long something takes.

import type { Labels, MetricFamily, MetricsPage } from '@slotmesh/metrics';

/** Each bucket is twice as long as the one before. The last one has no end. */
const BUCKET_COUNT = 24;

/** Counts durations in buckets from 1 microsecond to 4 seconds, and above. */
export class Histogram {
  /** Durations from `2 ** (i - 1)` to below `2 ** i` microseconds, in bucket `i`. */
  readonly counts: Float64Array = new Float64Array(BUCKET_COUNT);
  sumMs = 0;

  add(durationMs: number): void {
    this.sumMs += durationMs;
    const bucket = 32 - Math.clz32(Math.min(durationMs * 1000, 0x7fffffff));
    this.counts[bucket < BUCKET_COUNT ? bucket : BUCKET_COUNT - 1]++;
  }

  /** Adds the samples of a Prometheus histogram, in seconds. */
  addTo(page: MetricsPage, family: MetricFamily, labels: Labels): void {
    let total = 0;
    for (let i = 0; i < BUCKET_COUNT; i++) {
      total += this.counts[i];
      const le = i === BUCKET_COUNT - 1 ? '+Inf' : String(2 ** i / 1e6);
      page.add(family, total, { ...labels, le }, '_bucket');
    }
    page.add(family, this.sumMs / 1000, labels, '_sum');
    page.add(family, total, labels, '_count');
  }
}
