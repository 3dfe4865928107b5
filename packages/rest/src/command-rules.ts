// Hot path: per command. The commands that a request may not send. Requests share connections, so none may block one or change its state.

import { BLOCKING_NAMES, canBlock, disclosureOf } from '@slotmesh/command-table/internal';
import type { RespValues } from './resp-values.ts';

type Rule = readonly [reason: string, applies?: (words: readonly string[]) => boolean];

const STATEFUL = 'a request has no connection of its own';
const BLOCKING = 'a request cannot block';
/** XREADGROUP has at most this many words before STREAMS. */
const WORDS_MAX = 16;

/** Upstash's text, which programs look for. Its client sends undefined and NaN as null. */
export const NULL_ARGUMENT = 'ERR null args are not supported';
/** The error for an argument that is an array or an object. */
export const NESTED_ARGUMENT = 'ERR unsupported arg type: an array or an object';
/** The error for a command without a name. */
export const EMPTY_COMMAND = 'ERR empty command';

const each = (names: string, ...rule: Rule): [string, Rule][] =>
  names.split(' ').map((name) => [name, rule]);

const RULES: ReadonlyMap<string, Rule> = new Map([
  ...each('auth hello reset quit select watch unwatch readonly readwrite asking', STATEFUL),
  ...each('sync psync replconf cluster ssubscribe unsubscribe punsubscribe sunsubscribe', STATEFUL),
  ...each('client', STATEFUL, (words) => words[1] !== 'setinfo'),
  ...each('script', STATEFUL, (words) => words[1] === 'debug'),
  ...each('multi exec discard', 'use /multi-exec'),
  ...each('subscribe psubscribe monitor', 'use the path of that name'),
  ...each(BLOCKING_NAMES.join(' '), BLOCKING, (words) =>
    canBlock({ count: words.length, wordAt: (at) => words[at] }),
  ),
]);

export const LISTS_KEYS: ReadonlySet<string> = new Set([
  'keys',
  'scan',
  'clusterscan',
  'randomkey',
]);

/** The first words of a command, in lower case. */
export function wordsOf(commands: RespValues, at: number): string[] {
  return commands.elementsAt(at, WORDS_MAX).map((word) => commands.wordAt(word));
}

/** `reads` has the names of the server's category `@read`. */
export function isRead(commands: RespValues, at: number, reads: ReadonlySet<string>): boolean {
  const [name, second] = wordsOf(commands, at);
  return reads.has(name) || reads.has(`${name}|${second}`) || disclosureOf(name) === 'nothing';
}

/** The error for a command that no request may send, or null. `words` returns its first words in lower case. */
export function refusalOf(name: string, words: () => readonly string[]): string | null {
  const rule = RULES.get(name);
  if (rule === undefined || rule[1]?.(words()) === false) return null;
  return `ERR this ${name.toUpperCase()} command is not available over HTTP: ${rule[0]}`;
}

/** Where a SCAN has Upstash's option WITHTYPE; -1 if it lacks the option. The other options have one value each. */
export function typeOptionAt(words: readonly string[]): number {
  return words.findIndex((word, i) => word === 'withtype' && i % 2 === 0);
}

/** Takes the errors among the replies of a transaction that has not run. The last is that of EXEC. */
export function abortReason(errors: readonly string[]): string {
  const last = errors.at(-1) ?? 'EXECABORT Transaction discarded.';
  return errors.length > 1 ? `${last} ${errors[0]}` : last;
}

/** Programs look for the longer text of Redis and Upstash. */
export function upstashError(text: string): string {
  return text === 'NOSCRIPT No matching script.' ? `${text} Please use EVAL.` : text;
}

export function readOnlyError(name: string): string {
  return `NOPERM the read-only token has no permissions to run the '${name}' command`;
}
