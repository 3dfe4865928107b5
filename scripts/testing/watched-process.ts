// A child process whose output tests read and wait for.

import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { once } from 'node:events';

/** How a process ended, and what it has printed. */
export interface Ended {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** A process that is running or has ended. */
export class WatchedProcess {
  readonly child: ChildProcess;
  readonly ended: Promise<Ended>;
  stdout = '';
  stderr = '';
  #isRunning = true;
  #wake: () => void = () => undefined;

  constructor([file, ...args]: readonly string[], options: SpawnOptions) {
    this.child = spawn(file, args, options);
    for (const name of ['stdout', 'stderr'] as const) {
      this.child[name]?.setEncoding('utf8').on('data', (text: string) => {
        this[name] += text;
        this.#wake();
      });
    }
    this.ended = once(this.child, 'close').then(([code, signal]) => {
      this.#isRunning = false;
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
      if (!this.#isRunning) throw new Error(`it ended:\n${this.stdout}${this.stderr}`);
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  /** Ends the process by a signal. */
  async end(signal: NodeJS.Signals = 'SIGTERM'): Promise<Ended> {
    if (this.#isRunning) this.child.kill(signal);
    return this.ended;
  }
}
