// The parser for the lines of the simulator's scripts and the playground's scenarios. A language declares its lines as keywords and
// kinds of arguments. The parser tries one reading after the other, the longest first. Its error names the first word that no reading
// could take, and what was expected in its place.

/** A kind of argument, or of a whole line. */
export interface LineKind<T> {
  /** In the syntax of a command: 'NODES'. */
  readonly usage: string;
  /** Yields each reading of the words from `at` on, with the position behind it. `expect` notes what a word could be. */
  readonly read: (
    line: { readonly words: readonly string[]; expect(at: number, what: string): void },
    at: number,
  ) => Iterable<readonly [value: T, next: number]>;
}

/** The values of the arguments among the parts of a phrase. */
export type LineValues<Parts> = Parts extends readonly [infer First, ...infer Rest]
  ? [...(First extends LineKind<infer T> ? [T] : []), ...LineValues<Rest>]
  : [];

/** Reads lines of words by a grammar. The languages of `@slotmesh/simulator` and `@slotmesh/playground` are written with it. */
export const lineParser: {
  /** Reads a whole line. If that is not possible, it returns what `refuse` makes of the reason. */
  parse<T>(kind: LineKind<T>, words: readonly string[], refuse: (reason: string) => T): T;
  /** A kind of one word. `read` returns undefined for other words. */
  pattern<T>(usage: string, expected: string, read: (word: string) => T | undefined): LineKind<T>;
  /** Keywords and arguments in their order. 'see/sees' is a keyword with two forms. `make` may refuse by returning undefined. */
  phrase<const Parts extends readonly (string | LineKind<unknown>)[], T>(
    parts: Parts,
    make: (...values: LineValues<Parts>) => T | undefined,
  ): LineKind<T>;
  either<T>(...kinds: readonly LineKind<T>[]): LineKind<T>;
  optional<T, const D = T>(kind: LineKind<T>, otherwise: D): LineKind<T | D>;
  /** One or more. */
  several<T>(kind: LineKind<T>): LineKind<readonly T[]>;
} = {
  parse(kind, words, refuse) {
    const expected: Set<string>[] = [];
    const expect = (at: number, what: string): void => {
      expected[at] = (expected[at] ?? new Set()).add(what);
    };
    for (const [value, next] of kind.read({ words, expect }, 0)) {
      if (next === words.length) return value;
      expect(next, 'the end of the line');
    }
    const word = words[expected.length - 1];
    const found = word === undefined ? 'the line ends' : `found '${word}'`;
    return refuse(`expected ${[...(expected.at(-1) ?? [])].join(', ')}; ${found}`);
  },

  pattern: (usage, expected, read) => ({
    usage,
    *read({ words, expect }, at) {
      expect(at, expected);
      const value = at < words.length ? read(words[at]) : undefined;
      if (value !== undefined) yield [value, at + 1];
    },
  }),

  phrase(parts, make) {
    const kinds = parts.map((part) => (typeof part === 'string' ? keyword(part) : part));
    return {
      usage: kinds.map(({ usage }) => usage).join(' '),
      *read(line, at) {
        for (const [all, next] of readInOrder(kinds, line, at)) {
          const values = all.filter((_, i) => kinds[i] === parts[i]);
          const value = make(...(values as LineValues<typeof parts>));
          if (value !== undefined) yield [value, next];
        }
      },
    };
  },

  either: (...kinds) => ({
    usage: kinds.map(({ usage }) => usage).join('|'),
    *read(line, at) {
      for (const kind of kinds) yield* kind.read(line, at);
    },
  }),

  optional: (kind, otherwise) => ({
    usage: `[${kind.usage}]`,
    *read(line, at) {
      yield* kind.read(line, at);
      yield [otherwise, at];
    },
  }),

  several: (kind) => ({
    usage: `${kind.usage}...`,
    *read(line, at) {
      const items = [];
      for (let [item] = kind.read(line, at); item; [item] = kind.read(line, item[1]))
        items.push(item);
      for (; items.length > 0; items.pop()) {
        yield [items.map(([value]) => value), items[items.length - 1][1]];
      }
    },
  }),
};

function keyword(written: string): LineKind<true> {
  const forms = written.split('/');
  return lineParser.pattern(forms[0], `'${forms[0]}'`, (word) => forms.includes(word) || undefined);
}

function* readInOrder(
  [first, ...others]: readonly LineKind<unknown>[],
  ...[line, at]: Parameters<LineKind<unknown>['read']>
): Generator<[values: unknown[], next: number]> {
  if (first === undefined) yield [[], at];
  for (const [value, next] of first?.read(line, at) ?? []) {
    for (const [values, end] of readInOrder(others, line, next)) yield [[value, ...values], end];
  }
}
