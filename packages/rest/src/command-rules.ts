// Hot path: per command. The commands that a request may not send. Requests share connections, so none may block one or change its state.

import type { RespValues } from './resp-values.ts';

type Rule = readonly [reason: string, applies?: (words: readonly string[]) => boolean];

const STATEFUL = 'a request has no connection of its own';
const BLOCKING = 'a request cannot block';
/** XREADGROUP has at most this many words before STREAMS. */
const WORDS_MAX = 16;

const each = (names: string, ...rule: Rule): [string, Rule][] =>
  names.split(' ').map((name) => [name, rule]);

const RULES: ReadonlyMap<string, Rule> = new Map([
  ...each('auth hello reset quit select watch unwatch readonly readwrite asking', STATEFUL),
  ...each('sync psync replconf cluster ssubscribe unsubscribe punsubscribe sunsubscribe', STATEFUL),
  ...each('client', STATEFUL, (words) => words[1] !== 'setinfo'),
  ...each('script', STATEFUL, (words) => words[1] === 'debug'),
  ...each('multi exec discard', 'use /multi-exec'),
  ...each('subscribe psubscribe monitor', 'use the path of that name'),
  ...each('blpop brpop brpoplpush blmove blmovem blmpop', BLOCKING),
  ...each('bzpopmin bzpopmax bzmpop bzmove wait waitaof', BLOCKING),
  ...each('xread', BLOCKING, (words) => hasBlock(words.slice(1))),
  ...each('xreadgroup', BLOCKING, (words) => hasBlock(words.toSpliced(words.indexOf('group'), 3))),
]);

/** Beside the category `@read`. */
const HARMLESS = new Set(['ping', 'echo', 'time']);
const LISTS_KEYS = new Set(['keys', 'scan', 'clusterscan', 'randomkey']);

function hasBlock(words: readonly string[]): boolean {
  return words.find((word) => word === 'block' || word === 'streams') === 'block';
}

/** The first words of a command, in lower case. */
export function wordsOf(commands: RespValues, at: number): string[] {
  return commands.elementsAt(at, WORDS_MAX).map((word) => commands.wordAt(word));
}

/** `reads` has the names of the server's category `@read`. */
export function isRead(commands: RespValues, at: number, reads: ReadonlySet<string>): boolean {
  const [name, second] = wordsOf(commands, at);
  return reads.has(name) || reads.has(`${name}|${second}`) || HARMLESS.has(name);
}

/** The error for the command at `at`, or null. `reads` is given for a read-only token. */
export function refusalOf(
  name: string,
  commands: RespValues,
  at: number,
  reads: ReadonlySet<string> | null,
): string | null {
  const rule = RULES.get(name);
  if (rule !== undefined && (rule[1]?.(wordsOf(commands, at)) ?? true))
    return `ERR this ${name.toUpperCase()} command is not available over HTTP: ${rule[0]}`;
  if (reads === null || (isRead(commands, at, reads) && !LISTS_KEYS.has(name))) return null;
  return readOnlyError(name);
}

export function readOnlyError(name: string): string {
  return `NOPERM the read-only token has no permissions to run the '${name}' command`;
}
