// Makes up the arguments of a command from its description in the command table. A new command needs no code here, unless it has an argument
// that is only valid with certain values (`values.ts`): a test finds commands that never succeed.

import type { ArgumentSpec, Command } from '@slotmesh/command-table';
import { groupOf, isNewer } from './catalog.ts';
import { drawFromTemplate } from './extension-commands.ts';
import { canBlock, type Step } from './operation.ts';
import type { DatabaseKeys } from './slot-keys.ts';
import type { Values } from './values.ts';

const OPTIONAL_CHANCE = 0.3;
/** Options without which a command would rarely do what matters here. */
const LIKELY_TOKENS: ReadonlySet<string | undefined> = new Set(['BLOCK', 'MKSTREAM']);
const LIKELY_CHANCE = 0.7;
const OTHER_TYPE_CHANCE = 0.02;
/** Arguments such as `numkeys`, which say how often the next one follows. */
const COUNTS_NEXT = /^num(keys|fields|ids|-vertices|-members)$/;
/** SPOP is random. With this count it takes every member, so the model knows the result. */
const ALL_MEMBERS = '1000';
const DRAWS_MAX = 20;

/** The number of its arguments is right. Their values may cause an error. */
export function makeCommand(
  command: Command,
  slotKeys: DatabaseKeys,
  values: Values,
  sendsNewer = true,
): Step {
  for (let i = 0; i < DRAWS_MAX; i++) {
    const step = draw(command, slotKeys, values, sendsNewer);
    if (command.accepts(step.words.length)) return step;
  }
  throw new RangeError(`the arguments of ${command.fullName} do not match its arity`);
}

function draw(command: Command, slotKeys: DatabaseKeys, values: Values, sendsNewer: boolean): Step {
  const { dice } = values;
  const drawKey = (): string => {
    const isAny = dice.chance(OTHER_TYPE_CHANCE);
    return dice.pick((!isAny && slotKeys.byType.get(groupOf(command))) || slotKeys.all);
  };
  if (command.facts.module !== undefined) return drawFromTemplate(command, dice, drawKey);
  const words = command.fullName.toUpperCase().split('|');
  const keys = new Set<string>();
  // How often each argument that may be repeated is there: ids match keys, weights match keys, and `numkeys` is this number.
  // Which of several keys serves a blocked client depends on the order of the events, which the model does not have.
  const repeats = canBlock(command) ? 1 : dice.pick([1, 1, 2, 2, 3]);

  /** Leaves out other databases, and the patterns of SORT, which lead to keys that the command does not name. */
  const isWanted = ({ type, token }: ArgumentSpec): boolean => {
    if (token === 'DB' || (type === 'pattern' && command.fullName.startsWith('sort'))) return false;
    return dice.chance(LIKELY_TOKENS.has(token) ? LIKELY_CHANCE : OPTIONAL_CHANCE);
  };

  const add = (spec: ArgumentSpec): void => {
    const { type, name, token, flags = '', arguments: parts = [] } = spec;
    if (!sendsNewer && isNewer(spec)) return;
    if (flags.includes('optional') && !isWanted(spec)) return;
    for (let i = 0; i < (flags.includes('multiple') ? repeats : 1); i++) {
      if (token !== undefined && (i === 0 || flags.includes('multiple_token'))) words.push(token);
      if (type === 'block') parts.forEach(add);
      else if (type === 'oneof') add({ ...dice.pick(parts), flags: '' });
      else if (type === 'key') {
        const key = drawKey();
        words.push(key);
        keys.add(key);
      } else if (COUNTS_NEXT.test(name)) words.push(`${repeats}`);
      else if (type !== 'pure-token') words.push(values.of(command, spec, words));
    }
  };

  command.facts.arguments?.forEach(add);
  if (command.fullName === 'spop') words[2] = ALL_MEMBERS;
  return { command, words, keys: [...keys] };
}
