// The program `slotmesh` as a process.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';

const BIN = fileURLToPath(new URL('../../bin/slotmesh', import.meta.url));

/** How a process ended, and what it has printed. */
export interface Ended {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly stdout: string;
  readonly stderr: string;
}

const running = new Set<Program>();

/** A process that is running or has ended. */
export class Program {
  readonly child: ChildProcess;
  readonly ended: Promise<Ended>;
  stdout = '';
  stderr = '';
  #wake: () => void = () => undefined;

  /** Starts `slotmesh` in a folder: that of the checkout, unless `bin` names another. */
  constructor(place: string | { directory: string; bin: string }, ...args: readonly string[]) {
    const { directory, bin } = typeof place === 'string' ? { directory: place, bin: BIN } : place;
    this.child = spawn(process.execPath, [bin, ...args], {
      cwd: directory,
      env: { ...process.env, INIT_CWD: directory },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    running.add(this);
    for (const name of ['stdout', 'stderr'] as const) {
      this.child[name]?.setEncoding('utf8').on('data', (text: string) => {
        this[name] += text;
        this.#wake();
      });
    }
    this.ended = once(this.child, 'close').then(([code, signal]) => {
      running.delete(this);
      this.#wake();
      return { code, signal, stdout: this.stdout, stderr: this.stderr };
    });
  }

  /** Resolves when standard output has the text. Rejects if the process ends without it. */
  printed(text: string): Promise<void> {
    return this.#until(() => this.stdout.includes(text));
  }

  /** The same for standard error. */
  complained(text: string): Promise<void> {
    return this.#until(() => this.stderr.includes(text));
  }

  async #until(isThere: () => boolean): Promise<void> {
    while (!isThere()) {
      if (!running.has(this)) throw new Error(`it ended:\n${this.stdout}${this.stderr}`);
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  /** Ends the process by a signal. */
  async end(signal: NodeJS.Signals = 'SIGTERM'): Promise<Ended> {
    if (running.has(this)) this.child.kill(signal);
    return this.ended;
  }
}

/** Ends what a test has left running. */
export async function endAll(): Promise<void> {
  await Promise.all([...running].map((program) => program.end()));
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
