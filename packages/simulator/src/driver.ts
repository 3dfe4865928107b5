// Lets faults, operators and clients act during the faulty phase, each with its own dice and at its own times. Several strikes of faults
// and several actions of operators may be in progress.

import { countUp } from './collections.ts';
import type { Strike } from './faults/fault.ts';
import type { RecordedWorld } from './history/history.ts';
import type { OperatorAction } from './operators/operator.ts';
import type { ActorSetting } from './options.ts';
import { type Dice, stream } from './random.ts';
import type { Registry } from './registry.ts';
import { Timers } from './story.ts';

export class Driver {
  /** Number of strikes by the name of the fault. */
  readonly strikes: Map<string, number> = new Map();
  readonly #world: RecordedWorld;
  readonly #registry: Registry;
  readonly #actions: readonly OperatorAction[];
  readonly #timers: Timers;

  constructor(world: RecordedWorld, registry: Registry) {
    this.#world = world;
    this.#registry = registry;
    this.#timers = new Timers(world);
    const names = world.options.operators.actions;
    for (const name of names) rowOf('action', registry.operators, name);
    this.#actions = registry.operators.filter(({ name }) => names.includes(name));
  }

  start(): void {
    const world = this.#world;
    const { faults, operators, workloads } = world.options;
    for (const setting of faults) this.#startFault(setting);
    if (this.#actions.length > 0) {
      this.#repeat('operators', operators.everyMs, (number) => this.#order(`operator#${number}`));
    }
    for (const { name, everyMs, options } of workloads) {
      const workload = rowOf('workload', this.#registry.workloads, name);
      const dice = world.dice(`workload/${name}`);
      this.#repeat(`workload/${name}`, everyMs, () => workload.act(world, options, dice));
    }
  }

  /** Interrupts everything, and undoes all strikes. */
  stop(): void {
    this.#timers.stop();
  }

  /** Calls a function again and again, with its number. */
  #repeat(name: string, everyMs: number, act: (number: number) => void): void {
    const pauses = this.#world.dice(`${name}/times`);
    this.#timers.repeat(() => pauses.exponential(everyMs), act);
  }

  // ---- faults

  #startFault({ name, everyMs, options }: ActorSetting): void {
    const world = this.#world;
    const fault = rowOf('fault', this.#registry.faults, name);
    const { breaks } = fault;
    if (breaks !== undefined && !world.options.beyond.includes(breaks)) {
      throw new RangeError(`the fault '${name}' breaks '${breaks}': allow it with \`beyond\``);
    }
    const begun = fault.begin?.(world, options, world.dice(`fault/${name}`)) ?? null;
    if (begun !== null) {
      this.#count(name, begun.what);
      if (begun.undo !== undefined) this.#timers.atStop(begun.undo);
    }
    if (fault.strike === undefined) return;
    this.#repeat(`fault/${name}`, everyMs, (number) => {
      const id = `${name}#${number}`;
      if (world.options.masked.includes(id)) return;
      const strike = fault.strike?.(world, options, world.dice(`strike/${id}`)) ?? null;
      if (strike !== null) this.#take(name, strike, id);
    });
  }

  #take(name: string, { what, forMs = 0, undo = () => {} }: Strike, id: string): void {
    this.#count(name, `${id}: ${what}`);
    if (forMs === 0) {
      undo();
      return;
    }
    const heal = this.#timers.atStop(undo);
    this.#timers.after(forMs, () => {
      this.#world.note('healed', id);
      heal();
    });
  }

  #count(name: string, detail: string): void {
    countUp(this.strikes, name);
    this.#world.note(name, detail);
  }

  // ---- operators

  #order(id: string): void {
    const world = this.#world;
    if (world.options.masked.includes(id) || world.liveNodes().length === 0) return;
    const dice = world.dice(`strike/${id}`);
    const action = choose(this.#actions, dice);
    const steps = action.run({ world, dice, nodes: () => world.liveNodes() });
    const { stepMs, interruption } = world.options.operators;
    const proceed = (): void => {
      const step = steps.next();
      if (step.done) return;
      world.note(action.name, `${id}: ${step.value}`);
      if (dice.chance(interruption)) steps.return();
      else this.#timers.after(dice.exponential(stepMs), proceed);
    };
    proceed();
  }
}

/** How strong a fault or how busy a kind of clients is in the run of that seed, if it is in it. */
export function drawActor(
  seed: number,
  kind: 'fault' | 'workload',
  { name, everyMs, draw }: Pick<Registry['faults'][number], 'name' | 'everyMs' | 'draw'>,
): ActorSetting {
  const dice = stream(seed, `options/${kind}/${name}/setting`);
  const every = everyMs === null ? 0 : Math.round(dice.logarithmic(everyMs.min, everyMs.max));
  return { name, everyMs: every, options: draw(dice) };
}

export function rowOf<T extends { readonly name: string }>(
  what: string,
  table: readonly T[],
  name: string,
): T {
  const row = table.find((one) => one.name === name);
  if (row === undefined) throw new RangeError(`there is no ${what} '${name}'`);
  return row;
}

function choose(actions: readonly OperatorAction[], dice: Dice): OperatorAction {
  let left = dice.below(actions.reduce((sum, { weight }) => sum + weight, 0));
  const chosen = actions.find(({ weight }) => {
    left -= weight;
    return left < 0;
  });
  return chosen ?? actions[0];
}
