// Counts work by names, for tests that must not judge speed.

export interface MapWork {
  /** Calls that search a native Map or Set, or compare the start of a text. */
  searches: number;
  /** Searches for a text that V8 hashes by its length alone. Each is compared with all texts of that length. */
  slowSearches: number;
  /** Those that store the text. Without them, a search meets no text of that length. */
  slowInsertions: number;
}

const HASHED_LENGTH_MAX = 16_383;
const METHODS: readonly (readonly [object, readonly string[]])[] = [
  [Map.prototype, ['get', 'has', 'set', 'delete']],
  [Set.prototype, ['add', 'has', 'delete']],
  [String.prototype, ['startsWith']],
];

/** `run` must be synchronous: the prototypes are changed until it returns. */
export function mapWorkOf(run: () => void): MapWork {
  const work: MapWork = { searches: 0, slowSearches: 0, slowInsertions: 0 };
  const originals = METHODS.flatMap(([owner, names]) =>
    names.map((name) => ({ owner, name, method: Reflect.get(owner, name) })),
  );
  for (const { owner, name, method } of originals) {
    Reflect.set(owner, name, function (this: unknown, ...args: unknown[]) {
      const isLong = typeof args[0] === 'string' && args[0].length > HASHED_LENGTH_MAX;
      work.searches++;
      if (isLong && owner !== String.prototype) work.slowSearches++;
      if (isLong && (name === 'set' || name === 'add')) work.slowInsertions++;
      return Reflect.apply(method, this, args);
    });
  }
  try {
    run();
  } finally {
    for (const { owner, name, method } of originals) Reflect.set(owner, name, method);
  }
  return work;
}
