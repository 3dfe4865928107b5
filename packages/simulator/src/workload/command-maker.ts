// Makes up the arguments of a command from its description in the command table. A new command needs no code here, unless it has an argument
// that is only valid with certain values (`values.ts`): a test finds commands that never succeed.

import type { ArgumentSpec, Command } from '@slotmesh/command-table';
import type { Dice } from '../random.ts';
import { canBlock, type Step } from './operation.ts';
import type { DatabaseKeys } from './slot-keys.ts';
import type { Values } from './values.ts';

const OPTIONAL_CHANCE = 0.3;
/** Options without which a command would rarely do what matters here. */
const LIKELY_TOKENS: ReadonlySet<string | undefined> = new Set(['BLOCK', 'MKSTREAM']);
const LIKELY_CHANCE = 0.7;
const OTHER_TYPE_CHANCE = 0.02;
/** Arguments such as `numkeys`, which say how often the next one follows. */
const COUNTS_NEXT = /^num(keys|fields|ids|-vertices)$/;
/** SPOP is random. With this count it takes every member, so the model knows the result. */
const ALL_MEMBERS = '1000';
const DRAWS_MAX = 20;

/** A command that is being made. */
interface Draft {
  readonly command: Command;
  readonly slotKeys: DatabaseKeys;
  readonly words: string[];
  readonly keys: string[];
  /** How often each argument that may be repeated is there: ids match keys, weights match keys, and `numkeys` is this number. */
  readonly repeats: number;
}

export class CommandMaker {
  readonly #dice: Dice;
  readonly #values: Values;

  constructor(dice: Dice, values: Values) {
    this.#dice = dice;
    this.#values = values;
  }

  /** The number of its arguments is right. Their values may cause an error. */
  make(command: Command, slotKeys: DatabaseKeys): Step {
    for (let i = 0; i < DRAWS_MAX; i++) {
      // Which of several keys serves a blocked client depends on the order of the events, which the model does not have.
      const repeats = canBlock(command) ? 1 : this.#dice.pick([1, 1, 2, 2, 3]);
      const words = command.fullName.toUpperCase().split('|');
      const draft: Draft = { command, slotKeys, words, keys: [], repeats };
      this.#addAll(draft, command.facts.arguments ?? []);
      if (command.fullName === 'spop') words[2] = ALL_MEMBERS;
      if (command.accepts(words.length)) return { command, words, keys: [...new Set(draft.keys)] };
    }
    throw new RangeError(`the arguments of ${command.fullName} do not match its arity`);
  }

  #addAll(draft: Draft, specs: readonly ArgumentSpec[]): void {
    for (const spec of specs) {
      const { flags = '', token } = spec;
      if (flags.includes('optional') && !this.#isWanted(draft, spec)) continue;
      const count = flags.includes('multiple') ? draft.repeats : 1;
      for (let i = 0; i < count; i++) {
        if (token !== undefined && (i === 0 || flags.includes('multiple_token'))) {
          draft.words.push(token);
        }
        this.#add(draft, spec);
      }
    }
  }

  /** Leaves out other databases, and the patterns of SORT, which lead to keys that the command does not name. */
  #isWanted({ command }: Draft, { type, token }: ArgumentSpec): boolean {
    if (token === 'DB' || (type === 'pattern' && command.fullName.startsWith('sort'))) return false;
    return this.#dice.chance(LIKELY_TOKENS.has(token) ? LIKELY_CHANCE : OPTIONAL_CHANCE);
  }

  #add(draft: Draft, spec: ArgumentSpec): void {
    const dice = this.#dice;
    const { command, slotKeys, words } = draft;
    const { type, name, arguments: parts = [] } = spec;
    if (type === 'block') this.#addAll(draft, parts);
    else if (type === 'oneof') this.#addAll(draft, [{ ...dice.pick(parts), flags: '' }]);
    else if (type === 'key') {
      const isAny = dice.chance(OTHER_TYPE_CHANCE);
      const key = dice.pick(isAny ? slotKeys.all : slotKeys.of(command.facts.group));
      words.push(key);
      draft.keys.push(key);
    } else if (COUNTS_NEXT.test(name)) words.push(`${draft.repeats}`);
    else if (type !== 'pure-token') words.push(this.#values.of(command, spec, words));
  }
}
