// How much of the JavaScript heap a user takes. The estimate follows from the text of its rules, so it is known before they are applied.

import { isPlainPattern } from './patterns.ts';

/** The objects of a user with its root permissions, and those of a further selector. */
const SELECTOR_BYTES = 1536;
const RULE_BYTES = 256;
/** A rule's text is copied when its user is listed, saved or compared. */
const TEXT_COPIES = 6;
const HASH_RULE_LENGTH = 65;
/** A parsed pattern. */
const GLOB_BYTES = 640;
const GLOB_BYTES_PER_BYTE = 48;
/** The most that one byte of a selector or of a list of databases can cost: there may be a pattern in every three. */
const LIST_BYTES_PER_BYTE = 384;
/** A longer selector is not split for a better estimate. */
const SPLIT_BYTES_MAX = 1024 * 1024;

/** The memory that these rules add to a user. With a `name` the user is new, and counts too. */
export function userBytes(rules: Iterable<string>, name: string | null = null): number {
  let bytes = name === null ? 0 : SELECTOR_BYTES + TEXT_COPIES * name.length;
  for (const rule of rules) bytes += ruleBytes(rule);
  return bytes;
}

function ruleBytes(rule: string): number {
  // A password becomes the rule `#` with its hash.
  const length = rule[0] === '>' ? Math.max(rule.length, HASH_RULE_LENGTH) : rule.length;
  if (rule[0] === '(') {
    if (length > SPLIT_BYTES_MAX) return LIST_BYTES_PER_BYTE * length;
    return SELECTOR_BYTES + userBytes(rule.slice(1).split(/[\s()"']+/));
  }
  if (/^db=/i.test(rule)) return GLOB_BYTES_PER_BYTE * length;
  // Flags such as `off`, and rules that remove something.
  if (!/^[~%&+\-#>]/.test(rule) || /^([~&]\*|[+-]@all)$/.test(rule)) return 0;
  const isGlob = '~%&'.includes(rule[0]) && !isPlainPattern(rule);
  return (
    RULE_BYTES + TEXT_COPIES * length + (isGlob ? GLOB_BYTES + GLOB_BYTES_PER_BYTE * length : 0)
  );
}
