// Hot path: per turn of the event loop. What a turn has produced is written at its end, once per connection.
//
// While only one client is active, there is nothing to collect. The turn then ends with each input, which saves a tenth of the time.

import type { HostTime } from './host.ts';

/** Something that waits for the end of the turn. */
export interface TurnTask {
  endTurn(): void;
}

/** A client that has sent this many inputs in a row is the only active one. */
const ALONE_INPUTS = 3;

/** Collects the work for the end of the current turn. The caller adds each task only once per turn. */
export class Turn {
  readonly time: HostTime;
  #deferred: (() => void)[] = [];
  #clients: TurnTask[] = [];
  #outputs: TurnTask[] = [];
  #isScheduled = false;
  /** The client that has sent the last input, and how many inputs in a row. */
  #sender = -1;
  #inputCount = 0;

  constructor(time: HostTime) {
    this.time = time;
  }

  /** Runs a function first at the end of the turn. What it defers runs in the same turn. */
  defer(run: () => void): void {
    this.#deferred.push(run);
    this.#schedule();
  }

  /** Lets a client go on that has waited. This may produce more output. */
  continueLater(client: TurnTask): void {
    this.#clients.push(client);
    this.#schedule();
  }

  /** Writes an output, after all clients have gone on. */
  writeLater(output: TurnTask): void {
    this.#outputs.push(output);
    this.#schedule();
  }

  /** A client has sent something. */
  noteInput(clientId: number): void {
    this.#inputCount = clientId === this.#sender ? this.#inputCount + 1 : 1;
    this.#sender = clientId;
  }

  /** To be called before an input that begins or answers the only request of its connection. If it returns true, call {@link endInput}. */
  beginInput(): boolean {
    if (this.#isScheduled || this.#inputCount < ALONE_INPUTS) return false;
    this.#isScheduled = true;
    return true;
  }

  endInput(): void {
    this.#isScheduled = false;
    if (this.#deferred.length > 0 || this.#clients.length > 0) this.#schedule();
    else this.#end();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.time.soon(this.#end);
  }

  readonly #end = (): void => {
    this.#isScheduled = false;
    while (this.#deferred.length > 0) {
      const deferred = this.#deferred;
      this.#deferred = [];
      for (const run of deferred) run();
    }
    const clients = this.#clients;
    if (clients.length > 0) {
      this.#clients = [];
      for (const client of clients) client.endTurn();
    }
    const outputs = this.#outputs;
    this.#outputs = [];
    for (const output of outputs) output.endTurn();
  };
}
