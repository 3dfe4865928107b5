// Draws what applications do: each command alone, in a transaction, and in a script. A run has a few types of values and its own mix of
// these forms, because a fault that needs two things to meet is found sooner where little else happens.

import { type Command, CommandFlag } from '@slotmesh/command-table';
import type { ApplicationSetting } from '../options.ts';
import type { Dice } from '../random.ts';
import {
  commandNamed,
  DATA_COMMANDS,
  type Group,
  groupOf,
  isNewer,
  isTypeless,
} from './catalog.ts';
import { makeCommand } from './command-maker.ts';
import { type Call, canBlock, isWrite, type Operation, type Step } from './operation.ts';
import { type Declaration, NAME_PREFIX, SOURCES, scriptWords, workWords } from './scripts.ts';
import type { DatabaseKeys } from './slot-keys.ts';
import type { Values } from './values.ts';

export interface Mix extends Omit<ApplicationSetting, 'proxied' | 'types'> {
  readonly types: readonly Group[];
  readonly slowMsMax: number;
}

/** The SHA-1 of each of the `SOURCES`. */
type Digests = Readonly<Record<Declaration, string>>;

/** A script may answer with any error, also with one that a server uses to say that nothing was done. */
const OWN_ERRORS = [
  'TRYAGAIN too many attempts',
  'TRYAGAIN Multiple keys request during rehashing of slot',
  'CLUSTERDOWN The cluster is down',
  'LOADING Redis is loading the dataset in memory',
  'MOVED 1 10.0.0.1:7000',
];
const OWN_ERROR_CHANCE = 0.05;
const PUBLISH_CHANCE = 0.15;
const TYPELESS_CHANCE = 0.15;

/** Commands that add data keep the keys filled. Few commands block, and much can happen to them. */
function weightOf(command: Command): number {
  if (command.fullName === 'xadd' || command.fullName === 'json.set') return 10;
  if (canBlock(command)) return command.facts.group === 'stream' ? 6 : 2;
  return (command.flags & CommandFlag.denyOom) === 0 ? 1 : 3;
}

function weighted(
  { without = [], sendsNewer }: Mix,
  isMeant: (group: Group) => boolean,
): Command[] {
  return DATA_COMMANDS.filter((one) => isMeant(groupOf(one))).flatMap((command) => {
    if (without.includes(command.fullName) || (!sendsNewer && isNewer(command.facts))) return [];
    return Array.from({ length: weightOf(command) }, () => command);
  });
}

export class OperationMaker {
  readonly #parts: { mix: Mix; dice: Dice; values: Values; digests: Digests };
  readonly #byType: readonly (readonly Command[])[];
  readonly #typeless: readonly Command[];
  #scripts = 0;

  constructor(mix: Mix, values: Values, digests: Digests) {
    this.#parts = { mix, dice: values.dice, values, digests };
    this.#byType = mix.types.map((type) => weighted(mix, (group) => group === type));
    this.#typeless = weighted(mix, isTypeless);
  }

  make(keys: DatabaseKeys): Operation {
    const { dice, mix } = this.#parts;
    const isTransaction = dice.chance(mix.transactions);
    const calls = Array.from({ length: isTransaction ? dice.between(1, 3) : 1 }, (): Call => {
      return dice.chance(mix.scripts) ? this.#script(keys) : { ...this.#step(keys), script: null };
    });
    const watched = isTransaction ? dice.sample(keys.all, dice.below(3)) : [];
    return { slot: keys.slot, calls, isTransaction, watched };
  }

  #step(keys: DatabaseKeys, refusedFlags = 0): Step {
    const { dice, values, mix } = this.#parts;
    while (true) {
      const pool = dice.chance(TYPELESS_CHANCE) ? this.#typeless : dice.pick(this.#byType);
      const command = dice.pick(pool);
      if ((command.flags & refusedFlags) === 0)
        return makeCommand(command, keys, values, mix.sendsNewer ?? false);
    }
  }

  #script(slotKeys: DatabaseKeys): Call {
    const { dice } = this.#parts;
    const ownName = `${NAME_PREFIX}${++this.#scripts}`;
    const steps = this.#steps(slotKeys, ownName);
    const keys = [...new Set(steps.flatMap((step) => step.keys))];
    const declared = dice.pick([keys, keys, keys, keys.slice(0, 1), [dice.pick(slotKeys.all)], []]);
    const [name, target] = this.#start(steps.every(({ command }) => !isWrite(command)));
    const script: Call['script'] = {
      name: ownName,
      head: [name.toUpperCase(), target],
      declaredKeys: declared,
      steps,
      ownError: dice.chance(OWN_ERROR_CHANCE) ? dice.pick(OWN_ERRORS) : '',
    };
    return { command: commandNamed(name), words: scriptWords(script), keys, script };
  }

  #steps(keys: DatabaseKeys, ownName: string): Step[] {
    const { dice, mix } = this.#parts;
    const steps = Array.from({ length: dice.between(1, 3) }, () => {
      return this.#step(keys, CommandFlag.noScript);
    });
    const stepOf = (words: readonly string[]): Step => {
      return { command: commandNamed(words[0].toLowerCase()), words, keys: [] };
    };
    if (dice.chance(mix.slowScripts)) {
      // Work between two commands. A script that is paused needs a second piece of work to be paused again.
      for (let i = dice.between(1, 2); i > 0; i--) {
        const forMs = Math.round(dice.logarithmic(mix.slowMsMax / 8, mix.slowMsMax));
        steps.push(stepOf(workWords(forMs)), this.#step(keys, CommandFlag.noScript));
      }
    }
    if (dice.chance(PUBLISH_CHANCE)) steps.unshift(stepOf(['PUBLISH', 'scripts', ownName]));
    return steps;
  }

  /** The name of the command, and its first argument. */
  #start(onlyReads: boolean): [string, string] {
    const { dice, digests } = this.#parts;
    const isReadOnly = onlyReads && dice.chance(0.5);
    const suffix = isReadOnly && dice.chance(0.5) ? '_ro' : '';
    const stated = isReadOnly ? 'reads' : 'writes';
    const declaration = dice.pick<Declaration>(['none', stated]);
    return dice.pick([
      [`eval${suffix}`, SOURCES[declaration]],
      [`evalsha${suffix}`, digests[declaration]],
      [`fcall${suffix}`, stated],
    ]);
  }
}
