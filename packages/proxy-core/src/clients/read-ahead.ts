// Hot path: per input. Decides whether a client is read on, into its backlog, while its commands cannot be executed.
//
// Many clients write a whole pipeline before they read a reply, and would wait for ever if nothing were read. And only reading shows
// that a client has left.

import type { Connection } from '../runtime/host.ts';
import type { Backlog } from './backlog.ts';
import type { CommandRunner } from './command-runner.ts';
import type { OutageWatch } from './outage-watch.ts';
import type { StallWatch } from './stall-watch.ts';

/** While a command runs for which later ones wait, reading goes on up to this. */
export const WAITING_INPUT_BYTES_MAX: number = 1024 * 1024;
/** The same while a command blocks, or the nodes do not answer. */
const BLOCKED_INPUT_BYTES_MAX = 64 * 1024 * 1024;

/** The parts of a session that know why its commands wait. */
interface Waits {
  readonly backlog: Backlog;
  readonly stall: StallWatch;
  readonly outage: OutageWatch;
  readonly commands: CommandRunner;
}

export class ReadAhead {
  readonly #connection: Connection;
  readonly #waits: Waits;
  #isPaused = false;

  constructor(connection: Connection, waits: Waits) {
    this.#connection = connection;
    this.#waits = waits;
  }

  /** Pauses or resumes the connection. `isStopped`: input cannot be executed. `isWaiting`: the cause is one command. */
  update(isStopped: boolean, isWaiting: boolean): void {
    const isPaused = isStopped && !this.#readsOn(isWaiting);
    if (isPaused === this.#isPaused) return;
    this.#isPaused = isPaused;
    this.#waits.outage.setPaused(isPaused);
    if (isPaused) this.#connection.pause();
    else this.#connection.resume();
  }

  #readsOn(isWaiting: boolean): boolean {
    const { backlog, stall, outage, commands } = this.#waits;
    const { size, isFull } = backlog;
    if (isFull) return false;
    if (stall.stalledMs > 0) return true;
    if (commands.blocked.isBlocked || outage.isQuiet) return size <= BLOCKED_INPUT_BYTES_MAX;
    return !commands.awaitsSubscribers && size <= (isWaiting ? WAITING_INPUT_BYTES_MAX : 0);
  }
}
