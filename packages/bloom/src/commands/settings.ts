// The options of BF.RESERVE and BF.INSERT. RedisBloom reads them loosely, and sends them to its replicas as the client wrote them.
// So we have to read them in the same way.

import type { FilterSettings } from '../filter.ts';
import { fail, parseDouble, parseInteger, wordOf, wrongArity } from './words.ts';

export const DEFAULTS: Readonly<FilterSettings> = {
  capacity: 100,
  errorRate: 0.01,
  expansion: 2,
  isNonScaling: false,
};

const CAPACITY_MAX = 2 ** 30;
const EXPANSION_MAX = 32768;
/** A higher rate is lowered to this one. */
const ERROR_RATE_MAX = 0.25;

/** Unknown options are ignored. A key with the name NONSCALING counts as that option. */
export function parseReserve(args: {
  key: { name: Uint8Array };
  errorRate: Uint8Array;
  capacity: Uint8Array;
  options: Uint8Array[] | undefined;
}): FilterSettings {
  const { key, options = [] } = args;
  if (options.length > 3) wrongArity('bf.reserve');
  const errorRate =
    validErrorRate(parseDouble(args.errorRate) ?? fail('ERR bad error rate')) ??
    fail('ERR error rate must be in the range (0.000000, 1.000000)');
  const capacity =
    validCapacity(parseInteger(args.capacity) ?? fail('ERR bad capacity')) ??
    fail(`ERR capacity must be in the range [1, ${CAPACITY_MAX}]`);
  const words = options.map(wordOf);
  const isNonScaling = [wordOf(key.name), ...words].includes('nonscaling');
  const at = words.indexOf('expansion');
  if (at < 0) return { ...DEFAULTS, capacity, errorRate, isNonScaling };
  const given =
    parseInteger(options[at + 1] ?? fail('ERR no expansion')) ?? fail('ERR bad expansion');
  if (isNonScaling && given !== 0) fail('Nonscaling filters cannot expand');
  const expansion =
    validExpansion(given) ?? fail(`ERR expansion must be in the range [0, ${EXPANSION_MAX}]`);
  return { capacity, errorRate, expansion, isNonScaling };
}

/** The first letters of an option decide. The settings are null with NOCREATE. */
export function parseInsert(args: readonly Uint8Array[]): {
  settings: FilterSettings | null;
  items: Uint8Array[];
} {
  const settings = { ...DEFAULTS };
  let mayCreate = true;
  let at = 0;
  const next = () => args[at++] ?? wrongArity('bf.insert');
  for (let word = wordOf(next()); !word.startsWith('i'); word = wordOf(next())) {
    if (word.startsWith('er')) {
      settings.errorRate = validErrorRate(parseDouble(next())) ?? fail('Bad error rate');
    } else if (word.startsWith('e')) {
      settings.expansion = validExpansion(parseInteger(next())) ?? fail('Bad expansion');
    } else if (word.startsWith('c')) {
      settings.capacity = validCapacity(parseInteger(next())) ?? fail('Bad capacity');
    } else if (!word.startsWith('n')) fail('Unknown argument received');
    else if (word[2] === 'c') mayCreate = false;
    else settings.isNonScaling = true;
  }
  if (at === args.length) wrongArity('bf.insert');
  return { settings: mayCreate ? settings : null, items: args.slice(at) };
}

function validErrorRate(rate: number | null): number | null {
  return rate !== null && rate > 0 && rate < 1 ? Math.min(rate, ERROR_RATE_MAX) : null;
}

function validCapacity(capacity: number | null): number | null {
  return capacity !== null && capacity >= 1 && capacity <= CAPACITY_MAX ? capacity : null;
}

function validExpansion(expansion: number | null): number | null {
  return expansion !== null && expansion >= 0 && expansion <= EXPANSION_MAX ? expansion : null;
}
