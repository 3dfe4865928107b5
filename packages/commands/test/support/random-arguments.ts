// Random commands that follow the argument descriptions of the command table, so that most of them get past the syntax checks.

import type { ArgumentSpec, Command } from '@slotmesh/command-table';

/** A seeded source of choices. */
export class Dice {
  #state: number;

  constructor(seed: number) {
    this.#state = seed;
  }

  /** From 0 to `count` - 1. */
  below(count: number): number {
    this.#state = (Math.imul(this.#state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((this.#state / 2 ** 32) * count);
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.below(choices.length)];
  }

  /** Between `min` and `max` results of `make`. */
  some<T>(min: number, max: number, make: () => T): T[] {
    return Array.from({ length: min + this.below(max - min + 1) }, make);
  }
}

/** Gives the value of an argument that is neither a token nor made of others. */
export type RandomValue = (spec: ArgumentSpec) => string;

export function randomCommand(command: Command, dice: Dice, randomValue: RandomValue): string[] {
  // Lists that belong together, such as the keys and the IDs of XREAD, have one length.
  const length = 1 + dice.below(3);
  const once = (spec: ArgumentSpec): string[] => {
    const parts = spec.arguments ?? [];
    if (spec.type === 'pure-token') return [];
    if (spec.type === 'oneof') return wordsOf(dice.pick(parts));
    if (spec.type === 'block') return parts.flatMap(wordsOf);
    return [/^num(keys|fields|ids)$/.test(spec.name) ? String(length) : randomValue(spec)];
  };
  const wordsOf = (spec: ArgumentSpec): string[] => {
    const { flags = '' } = spec;
    const isKeyList = spec.type === 'key' && flags.includes('multiple');
    if (flags.includes('optional') && !isKeyList && dice.below(3) > 0) return [];
    const token = spec.token === undefined ? [] : [spec.token === '""' ? '' : spec.token];
    const values = Array.from({ length: flags.includes('multiple') ? length : 1 }, () =>
      once(spec),
    );
    return flags.includes('multiple_token')
      ? values.flatMap((value) => [...token, ...value])
      : [...token, ...values.flat()];
  };
  return [...command.fullName.split('|'), ...(command.facts.arguments ?? []).flatMap(wordsOf)];
}
