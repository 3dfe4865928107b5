// Reads the options of a caller: one that is undefined has its default, and a wrong one throws a TypeError that names it.
//
// A value with only one meaning is accepted, such as the text `5000` of an environment variable. Unknown names are ignored, because
// programs pass one object to several packages.

/** Returns the value to use, or undefined for the default. @throws TypeError */
export type OptionRule = (value: unknown, name: string) => unknown;

/** A rule for every option, so that the compiler notices a new option without one. */
export type OptionRules<T> = { readonly [Name in keyof T]-?: OptionRule };

/** Returns `given` itself if nothing has to change. `path` is the name of a nested object. @throws TypeError */
export function readOptions<T extends object>(
  rules: OptionRules<T>,
  given: Partial<T> | undefined,
  defaults: Partial<T> = {},
  path = '',
): T {
  if (!given) return defaults as T;
  if (typeof given !== 'object') throw wrongType(path || 'options', 'an object', given);
  let options = given;
  const names = Object.keys(rules) as (keyof T & string)[];
  for (const name of names) {
    const label = path === '' ? name : `${path}.${name}`;
    const read = given[name] === undefined ? undefined : rules[name](given[name], label);
    const value = read === undefined ? defaults[name] : read;
    if (value === given[name]) continue;
    if (options === given) {
      options = { ...defaults, ...given };
      // The methods and getters of a class are not spread.
      for (const other of names) if (other in given) options[other] = given[other];
    }
    options[name] = value as T[typeof name];
  }
  return options as T;
}

function matching(expected: string, isRight: (value: unknown) => boolean): OptionRule {
  return (value, name) => {
    if (value === null || isRight(value)) return value ?? undefined;
    // The message leaves out the value, which may be a password.
    throw new TypeError(`${name} must be ${expected}`);
  };
}

function wrongType(what: string, expected: string, value: unknown): TypeError {
  const given = Array.isArray(value) ? 'an array' : typeof value;
  return new TypeError(`${what} must be ${expected}, not ${given}`);
}

function numberOf(value: unknown): number {
  return typeof value === 'number' ? value : Number(String(value).trim() || Number.NaN);
}

interface Rules extends Record<'amount' | 'flag' | 'text' | 'callback' | 'object', OptionRule> {
  /** Unlike an amount, it may be negative. */
  readonly number: OptionRule;
  readonly textOrNumber: OptionRule;
  /** True stands for an object without settings. */
  readonly objectOrTrue: OptionRule;
  matching(expected: string, isRight: (value: unknown) => boolean): OptionRule;
  oneOf(words: readonly string[]): OptionRule;
  nested<T extends object>(rules: OptionRules<T>, defaults?: Partial<T>): OptionRule;
}

/** The kinds of options. */
export const option: Rules = {
  matching,
  amount(value, name) {
    if (value === null) return undefined;
    if (numberOf(value) >= 0) return numberOf(value);
    throw new TypeError(`${name} must be a number from 0 on`);
  },
  number(value, name) {
    if (value === null) return undefined;
    if (!Number.isNaN(numberOf(value))) return numberOf(value);
    throw new TypeError(`${name} must be a number`);
  },
  flag(value, name) {
    // Null stays, because it has always meant off for some options and the default for others.
    if (value === null || typeof value === 'boolean') return value;
    if (!value || /^(1|true|yes|on)$/i.test(String(value))) return Boolean(value);
    throw wrongType(name, 'true or false', value);
  },
  text: matching('a string', (value) => typeof value === 'string'),
  textOrNumber: matching(
    'a string or a number',
    (value) => typeof value === 'string' || Number.isFinite(value),
  ),
  callback(value, name) {
    if (!value || typeof value === 'function') return value || undefined;
    throw wrongType(name, 'a function', value);
  },
  object: matching('an object', (value) => Object(value) === value),
  objectOrTrue: (value, name) => (value === true ? {} : option.object(value, name)),
  oneOf: (words) =>
    matching(`one of ${words.join(', ')}`, (word) => words.includes(word as string)),
  nested: (rules, defaults) => (value, name) =>
    value ? readOptions(rules, value as never, defaults, name) : undefined,
};
