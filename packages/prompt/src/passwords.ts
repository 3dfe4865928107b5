// Which lines stay out of a history. A command with a typing error has its password too, so the rules are wider than the syntax.

import { capitalsOf, wordsOf } from './words.ts';

const WITH_PASSWORD = [
  /^AUTH/,
  /^HELLO \S+ ./s,
  /^ACL (SETUSER|DRYRUN|.* [<>#!])/s,
  /^(CONFIG|SENTINEL) (?!GET ).*(PASS|AUTH|SECRET)/s,
  /^MIGRATE .*AUTH/s,
  /^COMMAND GETKEYS.* AUTH/s,
  // A URL with a login.
  /:\/\/[^\s/]*@/,
];

/** Whether a line may contain a password for a server. It may begin with a count, and may have a quote that is not closed. */
export function mayHavePassword(line: string): boolean {
  // A wide space in place of a plain one is such a typing error.
  const plain = line.replace(/\s/g, ' ');
  const words = wordsOf(plain) ?? wordsOf(plain.replace(/["']/g, '')) ?? [];
  const text = words.map(capitalsOf).join(' ').replace(/^\d+ /, '');
  return WITH_PASSWORD.some((pattern) => pattern.test(text));
}
