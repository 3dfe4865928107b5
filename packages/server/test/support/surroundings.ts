// What parts of a server need to be tested alone: virtual time, and a log that can be read.

import { VirtualProcess, VirtualTime } from '@slotmesh/memory-host';
import { Guard } from '../../src/runtime/guard.ts';
import type { Log } from '../../src/runtime/host.ts';

/** A log that keeps its lines of all levels. */
export function recordedLog(): { readonly log: Log; readonly lines: string[] } {
  const lines: string[] = [];
  const write = (line: string): void => void lines.push(line);
  return { log: { debug: write, verbose: write, notice: write, warning: write }, lines };
}

export interface Surroundings {
  /** Passes when the test says so. */
  readonly time: VirtualTime;
  /** The same as a server sees it. */
  readonly hostTime: VirtualProcess;
  readonly guard: Guard;
  readonly log: Log;
  readonly lines: string[];
}

export function surroundings(): Surroundings {
  const time = new VirtualTime();
  const hostTime = new VirtualProcess(time);
  const { log, lines } = recordedLog();
  return { time, hostTime, guard: new Guard(log, hostTime), log, lines };
}
