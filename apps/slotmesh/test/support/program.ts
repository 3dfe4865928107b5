// The program `slotmesh` as a process.

import { fileURLToPath } from 'node:url';
import { WatchedProcess } from '../../../../scripts/testing/watched-process.ts';

const BIN = fileURLToPath(new URL('../../bin/slotmesh', import.meta.url));

interface Place {
  readonly directory: string;
  readonly bin?: string;
  readonly env?: NodeJS.ProcessEnv;
}

const started: Program[] = [];

export class Program extends WatchedProcess {
  /** Starts `slotmesh` in a folder: that of the checkout, unless `bin` names another. */
  constructor(place: string | Place, ...args: readonly string[]) {
    const {
      directory,
      bin = BIN,
      env,
    }: Place = typeof place === 'string' ? { directory: place } : place;
    super([process.execPath, bin, ...args], {
      cwd: directory,
      env: { ...(env ?? process.env), INIT_CWD: directory },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    started.push(this);
  }
}

/** Ends what a test has left running. */
export async function endAll(): Promise<void> {
  await Promise.all(started.splice(0).map((program) => program.end()));
}

/** The numbers of the nodes' processes and the proxy's, from the table that `slotmesh cluster` prints. */
export function processIds({ stdout }: Program): number[] {
  const rows = stdout.matchAll(/^ +\d+ +(\d+) +(.* [0-9a-f]{40}|proxy)$/gm);
  return [...rows].map(([, pid]) => Number(pid));
}

export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}
