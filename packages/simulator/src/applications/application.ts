// A client that sends the operations of the workload: one after the other, or a few in a pipeline. It gives up after a while, and
// sometimes it leaves right after sending. Once the faults have ended, it sends nothing and waits without a limit for what is in flight.

import type { Dice } from '../random.ts';
import { isBlocking, type Operation } from '../workload/operation.ts';
import type { OperationMaker } from '../workload/operation-maker.ts';
import type { Values } from '../workload/values.ts';
import { LedgerClient } from './ledger-client.ts';
import type { Surroundings } from './surroundings.ts';

export interface ApplicationParts extends Surroundings {
  readonly operations: OperationMaker;
  readonly values: Values;
  readonly dice: Dice;
  readonly isProxied: boolean;
  /** Mean time between a reply and the next operation. */
  readonly thinkMs: number;
}

const PIPELINE_CHANCE = 0.2;
const PIPELINE_MAX = 3;
const READONLY_CHANCE = 0.1;
/** Probabilities that the client leaves as soon as it has sent something, and if that includes a blocking command. */
const HASTY_CHANCE = 0.01;
const HASTY_BLOCKING_CHANCE = 0.15;

export class Application {
  readonly #parts: ApplicationParts;
  readonly #client: LedgerClient;
  #hurriesUntilMs = 0;
  /** Identifies the pause between two operations; null while the client waits for a reply. */
  #pause: object | null = null;

  constructor(parts: ApplicationParts) {
    const { isProxied, dice } = parts;
    this.#parts = parts;
    this.#client = new LedgerClient(parts, { isProxied, protocol: dice.pick([2, 3]) }, dice);
    this.#think();
  }

  leave(): void {
    this.#client.leave(false);
  }

  /** Sends operations almost without a pause for this long. */
  hurry(forMs: number): void {
    this.#hurriesUntilMs = this.#parts.world.nowMs + forMs;
    if (this.#pause !== null) this.#think();
  }

  #think(): void {
    const { world, timers, dice, thinkMs } = this.#parts;
    const { nowMs, network } = world;
    const meanMs = nowMs < this.#hurriesUntilMs ? 1 + 2 * network.delay.meanMs : thinkMs;
    const pause = {};
    this.#pause = pause;
    timers.after(dice.exponential(meanMs), () => {
      if (this.#pause !== pause) return;
      this.#pause = null;
      this.#send(this.#draw());
    });
  }

  #draw(): Operation[] {
    const { slots, operations, dice } = this.#parts;
    const count = dice.chance(PIPELINE_CHANCE) ? dice.between(2, PIPELINE_MAX) : 1;
    const drawn = Array.from({ length: count }, () => {
      return operations.make(dice.pick(slots).keys.pick(dice));
    });
    // WATCH holds for the next transaction of its connection, whichever that is.
    const watching = drawn.find(({ watched }) => watched.length > 0);
    return watching === undefined ? drawn : [watching];
  }

  #send(operations: readonly Operation[]): void {
    const { timers, values, dice } = this.#parts;
    let open = operations.length;
    for (const operation of operations) {
      const perform = dice.chance(READONLY_CHANCE) ? 'performAtReplica' : 'perform';
      this.#client[perform](operation, (_outcome, reply) => {
        const [{ command }] = operation.calls;
        if (reply !== undefined && !operation.isTransaction) values.learn(command, reply);
        if (--open === 0) this.#think();
      });
    }
    const isHasty = dice.chance(operations.some(isBlocking) ? HASTY_BLOCKING_CHANCE : HASTY_CHANCE);
    timers.after(isHasty ? 0 : dice.logarithmic(500, 10_000), () => {
      if (open > 0) this.#client.leave(dice.chance(0.5));
    });
  }
}
