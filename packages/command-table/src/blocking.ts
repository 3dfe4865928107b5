// The commands that can block, and where they have their timeouts. A command that is sent again gets only the rest of its timeout.

/** The words of a command, whatever form the caller keeps them in. */
export interface CommandWords {
  readonly count: number;
  /** In lower case. */
  wordAt(at: number): string;
}

interface TimeoutPlace {
  /** A negative position counts from the end. `option`: the value of BLOCK, without which the command does not block. */
  readonly at: number | 'option';
  readonly unitMs: 1 | 1000;
}

const each = (names: string, place: TimeoutPlace) =>
  names.split(' ').map((name) => [name, place] as const);

/** Every command with the flag `blocking`. */
const TIMEOUTS: ReadonlyMap<string, TimeoutPlace> = new Map([
  ...each('blpop brpop blmove brpoplpush bzpopmin bzpopmax', { at: -1, unitMs: 1000 }),
  ...each('blmpop bzmpop', { at: 1, unitMs: 1000 }),
  ...each('bzmove', { at: 4, unitMs: 1000 }),
  ...each('blmovem', { at: 5, unitMs: 1000 }),
  ...each('wait waitaof', { at: -1, unitMs: 1 }),
  ...each('xread xreadgroup', { at: 'option', unitMs: 1 }),
]);

/** The names of the commands that can block, in lower case. */
export const BLOCKING_NAMES: readonly string[] = [...TIMEOUTS.keys()];

/** For a command with the flag `blocking`: whether it can block with these words. One of a module or a newer server always can. */
export function canBlock(words: CommandWords): boolean {
  return TIMEOUTS.get(words.wordAt(0))?.at !== 'option' || streamOptionsOf(words).blockAt !== 0;
}

/** The positions of the value of BLOCK and of the first key in XREAD or XREADGROUP; 0 if there is none. */
export function streamOptionsOf(words: CommandWords): { blockAt: number; keysAt: number } {
  let blockAt = 0;
  // The values of options are skipped: a group may be called "streams".
  for (let at = 1; at < words.count; at++) {
    const word = words.wordAt(at);
    if (word === 'streams') return { blockAt, keysAt: at + 1 };
    if (word === 'block') blockAt = ++at;
    else if (word === 'group') at += 2;
  }
  return { blockAt, keysAt: 0 };
}

/** The position of the timeout, and its text for a command that has already waited. Null if the words stay as they are. */
export function remainingTimeout(
  words: CommandWords,
  waitedMs: number,
): { at: number; text: string } | null {
  const place = TIMEOUTS.get(words.wordAt(0));
  if (place === undefined) return null;
  const given = place.at === 'option' ? streamOptionsOf(words).blockAt : place.at;
  const at = given < 0 ? words.count + given : given;
  if (at === 0 || at >= words.count) return null;
  const totalMs = Number(words.wordAt(at)) * place.unitMs;
  // A timeout of 0 has no end, and the server refuses one that is too large.
  if (!(totalMs > 0 && totalMs < Number.MAX_SAFE_INTEGER)) return null;
  const leftMs = Math.max(1, Math.ceil(totalMs - waitedMs));
  // Redis 7.0 rounds seconds down to milliseconds, and 0.001 would become 0.
  return { at, text: place.unitMs === 1 ? String(leftMs) : ((leftMs + 0.5) / 1000).toFixed(4) };
}
