// When the cost of a step counts as a fault.

/** Ten times the size may cost twice as much per item. */
const GROWTH_MAX = 2;
export const SIZE_FACTOR = 10;
/** A garbage collection or a compilation may fall into any step. Differences up to these are noise. */
const NOISE_CPU_MS = 150;
const NOISE_BYTES = 32 * 1024 * 1024;
const BACKGROUND_PAUSE_MS_MAX = 25;
/** A new process runs code that V8 has not compiled yet. */
const NEW_PROCESS_PAUSE_MS_MAX = 50;

/** The longest time of a step in which one node or proxy has computed without serving others. */
export interface Pause {
  readonly ms: number;
  /** Steps that have begun since the process started, including this one. Zero if this step has started it. */
  readonly stepsBegun: number;
}

/** What one step has cost. */
export interface Cost {
  /** Of all processes and threads. */
  readonly cpuMs: number;
  /** One for each process. */
  readonly pauses: readonly Pause[];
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

/** A process is new until the end of the first step that begins after its start. */
function pauseMsAllowed({ stepsBegun }: Pause): number {
  return stepsBegun <= 1 ? NEW_PROCESS_PAUSE_MS_MAX : BACKGROUND_PAUSE_MS_MAX;
}

export function longestMs(pauses: readonly Pause[]): number {
  return Math.max(0, ...pauses.map(({ ms }) => ms));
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
  const pauses = [small, large].flatMap((one) => (one?.isBackground ? one.pauses : []));
  const tooLong = pauses.filter((pause) => pause.ms > pauseMsAllowed(pause));
  if (tooLong.length > 0) faults.push(`a pause of ${Math.round(longestMs(tooLong))} ms`);
  if (small === undefined || large === undefined) return faults;
  if (large.cpuMs > cpuMsAllowed(small)) {
    faults.push(`${growth(small.cpuMs, large.cpuMs).toFixed(1)} times the CPU time per item`);
  }
  if (large.peakBytes > small.peakBytes * SIZE_FACTOR * GROWTH_MAX + NOISE_BYTES) {
    faults.push(`${growth(small.peakBytes, large.peakBytes).toFixed(1)} times the memory per item`);
  }
  return faults;
}
