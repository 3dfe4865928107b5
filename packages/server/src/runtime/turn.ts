// Hot path (per turn). What happened in a turn leaves the server when the turn is over, in one order:
//
//   1. Clients whose wait has ended run the commands that they had sent meanwhile. So a client that reads a reply of this turn cannot
//      overtake those commands. redis-server keeps the same order.
//   2. The cluster's rules settle: a save of nodes.conf starts if the table has changed.
//   3. The writes start for the append-only file. A write in this thread may stall, so it follows step 4.
//   4. Replicas are sent the writes.
//   5. Everything else that was written leaves: replies, and messages of the cluster.
//
// So replicas have a write before its client has the reply, and a node that is killed loses next to nothing that it has acknowledged.
// Replies that acknowledge something durable wait longer, until it is on the disk: see replies/reply-barrier.ts.
//
// Long replies leave before the turn is over. The client calls `settle` first, so that the order is the same.

import type { Guard } from './guard.ts';
import type { HostTime } from './host.ts';

/** A part of the server that collects what happens in a turn, and draws its conclusions at the end. */
export interface Stage {
  /** Something has happened since the last {@link settle}. */
  readonly isPending: boolean;
  settle(): void;
}

/** Bytes that are to leave when the turn is over. */
export interface Output {
  flush(): void;
}

/** Steps 2 to 4. */
const STAGES = ['cluster', 'appendOnly', 'replicas'] as const;

const NO_STAGE: Stage = { isPending: false, settle: () => undefined };
const NOTHING: Output = { flush: () => undefined };

export class Turn {
  readonly #time: HostTime;
  readonly #guard: Guard;
  readonly #stages: Stage[] = STAGES.map(() => NO_STAGE);
  #resumed: (() => void)[] = [];
  #outputs: Output[] = [];
  /** Takes the place of `#outputs` while those are written: emptying a list would give its memory away. */
  #spare: Output[] = [];
  #outputCount = 0;
  #isScheduled = false;

  constructor(time: HostTime, guard: Guard) {
    this.#time = time;
    this.#guard = guard;
  }

  setStage(name: (typeof STAGES)[number], stage: Stage): void {
    this.#stages[STAGES.indexOf(name)] = stage;
  }

  /** To be called when a stage becomes pending. */
  schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#time.soon(this.#end);
  }

  /** Calls `goOn` when the turn is over, before replies leave. If `goOn` ends the wait of other clients, those go on in the next turn. */
  addResumed(goOn: () => void): void {
    this.#resumed.push(goOn);
    this.schedule();
  }

  /** Calls `output.flush()` when the turn is over. The output itself makes sure that it is added once. */
  addOutput(output: Output): void {
    this.#outputs[this.#outputCount++] = output;
    this.schedule();
  }

  /** Steps 1 to 4 have nothing to do, so a reply that leaves now overtakes nothing. */
  get isSettled(): boolean {
    return this.#resumed.length === 0 && !this.#stages.some((stage) => stage.isPending);
  }

  /** Settles the stages that are pending. To be called before anything leaves for a client. */
  settle(): void {
    for (const stage of this.#stages) if (stage.isPending) stage.settle();
  }

  /** An exception in one stage must not keep the writes of another from the replicas. */
  #settle(stage: Stage): void {
    try {
      stage.settle();
    } catch (error) {
      this.#guard.caught('ending a turn', error);
    }
  }

  #resume(): void {
    const resumed = this.#resumed;
    this.#resumed = [];
    for (const goOn of resumed) this.#guard.run('going on with a client', goOn);
  }

  readonly #end = (): void => {
    if (this.#resumed.length > 0) this.#resume();
    this.#isScheduled = false;
    if (this.#resumed.length > 0) this.schedule();
    for (const stage of this.#stages) if (stage.isPending) this.#settle(stage);
    const outputs = this.#outputs;
    const count = this.#outputCount;
    this.#outputs = this.#spare;
    this.#spare = outputs;
    this.#outputCount = 0;
    for (let i = 0; i < count; i++) {
      const output = outputs[i];
      outputs[i] = NOTHING;
      try {
        output.flush();
      } catch (error) {
        this.#guard.caught('writing to a connection', error);
      }
    }
  };
}
