// The parts of a directive that can be set alone: the classes of `client-output-buffer-limit`. Every other shared directive is one part.

/** The text of each part, by its name. */
export type Parts = ReadonlyMap<string, string>;

const LIMITS = 'client-output-buffer-limit';
/** `CLASS HARD SOFT SECONDS`. */
const WORDS_PER_CLASS = 4;

/** `value` is as CONFIG GET prints it, or some classes of that. */
export function partsOf(name: string, value: string | null): Parts {
  if (value === null) return new Map();
  if (name !== LIMITS) return new Map([['', value]]);
  const words = value === '' ? [] : value.split(' ');
  const parts = new Map<string, string>();
  for (let i = 0; i < words.length; i += WORDS_PER_CLASS) {
    parts.set(words[i], words.slice(i, i + WORDS_PER_CLASS).join(' '));
  }
  return parts;
}

export function textOfParts(parts: Parts): string {
  return [...parts.values()].join(' ');
}

/** The parts of `value` that these arguments of a line or a command have set. */
export function namedParts(name: string, value: string, args: readonly string[]): Parts {
  const words = new Set(args.map((word) => word.toLowerCase()));
  if (words.has('replica')) words.add('slave');
  return new Map([...partsOf(name, value)].filter(([part]) => part === '' || words.has(part)));
}
