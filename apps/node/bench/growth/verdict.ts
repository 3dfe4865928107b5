// When the cost of a step counts as a fault.

/** Ten times the size may cost twice as much per item. */
const GROWTH_MAX = 2;
export const SIZE_FACTOR = 10;
/** A garbage collection or a compilation may fall into any step. Differences up to these are noise. */
const NOISE_CPU_MS = 150;
const NOISE_BYTES = 32 * 1024 * 1024;
const BACKGROUND_PAUSE_MS_MAX = 25;

/** What one step has cost. */
export interface Cost {
  /** Of all processes and threads. */
  readonly cpuMs: number;
  /** The longest time in which a node or the proxy has computed without serving others. */
  readonly pauseMs: number;
  /** The most resident memory of one process, above what it took when it was empty. */
  readonly peakBytes: number;
  readonly isBackground: boolean;
  /** Why the step has not succeeded, or null. */
  readonly failure: string | null;
}

/** The CPU time that a step may take at the larger size. */
export function cpuMsAllowed(small: Cost): number {
  return small.cpuMs * SIZE_FACTOR * GROWTH_MAX + NOISE_CPU_MS;
}

/** The cost per item at the larger size, as a multiple of that at the smaller one. */
export function growth(small: number, large: number): number {
  return large / SIZE_FACTOR / small;
}

/** The faults of a step. A cost is missing if its scene has failed at an earlier step. */
export function findFaults(small: Cost | undefined, large: Cost | undefined): string[] {
  const failure = small?.failure ?? large?.failure ?? null;
  if (failure !== null) return [failure];
  const faults: string[] = [];
  const pauseMs = Math.max(...[small, large].map((one) => (one?.isBackground ? one.pauseMs : 0)));
  if (pauseMs > BACKGROUND_PAUSE_MS_MAX) faults.push(`a pause of ${Math.round(pauseMs)} ms`);
  if (small === undefined || large === undefined) return faults;
  if (large.cpuMs > cpuMsAllowed(small)) {
    faults.push(`${growth(small.cpuMs, large.cpuMs).toFixed(1)} times the CPU time per item`);
  }
  if (large.peakBytes > small.peakBytes * SIZE_FACTOR * GROWTH_MAX + NOISE_BYTES) {
    faults.push(`${growth(small.peakBytes, large.peakBytes).toFixed(1)} times the memory per item`);
  }
  return faults;
}
