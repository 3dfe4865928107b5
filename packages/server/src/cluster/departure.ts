// The first step of a shutdown in a cluster. With FAILOVER a primary lets a replica take its place, and serves its clients until then.
// With SAFE the shutdown is called off if the node still has slots.

import type { OperatorCommand } from '@slotmesh/cluster-core';
import type { ClusterCore } from '@slotmesh/cluster-core/internal';
import type { ShutdownRequest } from '@slotmesh/commands';
import type { Log } from '../runtime/host.ts';

export interface DepartureParts {
  readonly core: ClusterCore;
  readonly log: Log;
  readonly execute: (command: OperatorCommand) => void;
  /** Runs a task outside of the current batch of the rules. */
  readonly later: (task: () => void) => void;
}

export class Departure {
  readonly #parts: DepartureParts;
  /** The shutdown that waits for a successor. */
  #waiting: ((isAborted: boolean) => void) | null = null;

  constructor(parts: DepartureParts) {
    this.#parts = parts;
  }

  /** `done` is told whether the shutdown may continue. */
  prepare(request: ShutdownRequest, done: (mayEnd: boolean) => void): void {
    const { core, execute } = this.#parts;
    if (request.failover) execute({ kind: 'seekSuccessor', isWanted: true });
    if (core.seeksSuccessor)
      this.#waiting = (isAborted) => done(!isAborted && this.#mayEnd(request));
    else done(this.#mayEnd(request));
  }

  /** To be called after each batch of the rules. */
  settled(): void {
    if (this.#waiting !== null && !this.#parts.core.seeksSuccessor) this.#resume(false);
  }

  /** Calls off a shutdown that waits for a successor; true if there was one. A manual failover that has begun continues. */
  abort(): boolean {
    if (this.#waiting === null) return false;
    this.#parts.log.warning('Shutdown manually aborted.');
    this.#resume(true);
    this.#parts.execute({ kind: 'seekSuccessor', isWanted: false });
    return true;
  }

  #resume(isAborted: boolean): void {
    const waiting = this.#waiting;
    this.#waiting = null;
    this.#parts.later(() => waiting?.(isAborted));
  }

  #mayEnd({ safe, force }: ShutdownRequest): boolean {
    const { core, log } = this.#parts;
    const { count } = core.topology.slotsOf(core.topology.self);
    if (!safe || count === 0) return true;
    const outcome = force ? 'Exiting anyway.' : "Can't exit.";
    log.warning(`This primary serves ${count} hash slots, so the cluster may go down. ${outcome}`);
    return force;
  }
}
