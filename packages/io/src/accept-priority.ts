// Hot path (per turn). Node.js accepts one connection per listener in each round of its event loop. The rounds of a busy process are
// long, so new connections would wait in the kernel's queue until their clients give up and try again.
//
// So while every round accepts one, the ends of turns are put off for some milliseconds. Clients that wait for a reply send nothing
// meanwhile, and the rounds become short.

/** How much CPU time may pass before the tasks that were put off run. */
const DELAY_MS_MAX = 4;

export interface EventLoop {
  /** Runs a task after the I/O of this round. A task that another one adds runs in the next round. */
  soon(task: () => void): void;
  cpuMs(): number;
}

export class AcceptPriority {
  readonly #loop: EventLoop;
  readonly #delayed: (() => void)[] = [];
  #hasAccepted = false;
  /** The rounds in a row that have accepted a connection, without the present one. A single one shows no queue. */
  #rounds = 0;
  #untilCpuMs: number | null = null;

  constructor(loop: EventLoop) {
    this.#loop = loop;
  }

  noteAccept(): void {
    if (!this.#hasAccepted && this.#rounds === 0) this.#loop.soon(this.#endRound);
    this.#hasAccepted = true;
  }

  /** Returns true if the task will run later. Otherwise the caller schedules it. */
  delays(task: () => void): boolean {
    if (this.#rounds < 2) return false;
    this.#delayed.push(task);
    return true;
  }

  readonly #endRound = (): void => {
    const loop = this.#loop;
    this.#rounds = this.#hasAccepted ? this.#rounds + 1 : 0;
    this.#hasAccepted = false;
    if (this.#rounds > 0) loop.soon(this.#endRound);
    if (this.#delayed.length === 0) return;
    const cpuMs = loop.cpuMs();
    this.#untilCpuMs ??= cpuMs + DELAY_MS_MAX;
    if (this.#rounds > 0 && cpuMs < this.#untilCpuMs) return;
    this.#untilCpuMs = null;
    for (const task of this.#delayed.splice(0)) loop.soon(task);
  };
}

export function processCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** All listeners of a thread share its event loop. It keeps the real `setImmediate`, even if a test replaces the global one later. */
export const acceptPriority: AcceptPriority = new AcceptPriority({
  soon: setImmediate,
  cpuMs: processCpuMs,
});
