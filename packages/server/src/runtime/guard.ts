// What happens to an exception that no other code handles. An AssertionError says that the server's own data are wrong, so it
// must end the process. Every other exception ends only the piece of work that threw it: it is logged, and the server goes on.

import type { HostTime, Log } from './host.ts';
import { RepeatFilter } from './repeat-filter.ts';

/** The code of an AssertionError of `@slotmesh/machine`, whichever copy of that package threw it. */
const ASSERTION = 'ASSERTION';

/** Whether the process must not go on after this error. */
export function endsProcess(error: unknown): boolean {
  return (error as { code?: unknown } | null)?.code === ASSERTION;
}

/** Runs timers and callbacks, so that an exception in one of them does not stop the others. */
export class Guard {
  readonly #log: Log;
  readonly #filter: RepeatFilter;

  constructor(log: Log, time: HostTime) {
    this.#log = log;
    this.#filter = new RepeatFilter(time);
  }

  /** Runs `work`. `doing` completes the sentence "Error while ...". Throws only what must end the process. */
  run(doing: string, work: () => void): void {
    try {
      work();
    } catch (error) {
      this.caught(doing, error);
    }
  }

  /** Handles an exception that a hot path has caught itself. */
  caught(doing: string, error: unknown): void {
    if (endsProcess(error)) throw error;
    this.report(doing, error);
  }

  /** Logs an error with its stack. */
  report(doing: string, error: unknown): void {
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
    if (!this.#filter.passes(`${doing}: ${text}`)) return;
    const [first, ...rest] = text.split('\n');
    this.#log.warning(`Error while ${doing}, the server goes on: ${first}`);
    for (const line of rest) this.#log.warning(line);
  }
}
