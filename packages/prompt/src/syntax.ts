// The arguments of a command as text, and which of them remain after some words.
//
// A word counts as a keyword wherever one is possible, and there is no backtracking. That is enough for a hint: the server judges the command.

import type { ArgumentSpec } from '@slotmesh/command-table';

/** An argument that may still be typed. */
export interface Expected extends ArgumentSpec {
  /** It was typed already, and may be typed again. */
  readonly isRepetition?: true;
}

function has({ flags = '' }: ArgumentSpec, flag: string): boolean {
  return flags.split(' ').includes(flag);
}

/** Such as `key [NX|XX] member [member ...]`. */
export function syntaxOf(specs: readonly Expected[]): string {
  return specs.map(textOf).join(' ');
}

function textOf(spec: Expected): string {
  const once = [spec.token, bodyOf(spec)].filter(Boolean).join(' ');
  if (spec.isRepetition) return `[${once} ...]`;
  const text = has(spec, 'multiple') ? `${once} ${textOf(repetitionOf(spec))}` : once;
  return has(spec, 'optional') ? `[${text}]` : text;
}

function bodyOf({ type, name, arguments: parts = [] }: Expected): string {
  if (type === 'oneof') return parts.map(textOf).join('|');
  if (type === 'block') return syntaxOf(parts);
  return type === 'pure-token' ? '' : name;
}

function repetitionOf(spec: Expected): Expected {
  const token = has(spec, 'multiple_token') ? (spec.token ?? '') : '';
  return { ...spec, token, flags: 'optional multiple multiple_token', isRepetition: true };
}

/** The keywords that may come next. */
export function keywordsOf(specs: readonly Expected[]): string[] {
  return reachable(specs).flatMap(({ token, type, arguments: parts = [] }) => {
    if (token) return [token.toUpperCase()];
    return type === 'oneof' ? parts.flatMap((part) => keywordsOf([part])) : keywordsOf(parts);
  });
}

/** The optional arguments at the start, and the first required one. */
function reachable(specs: readonly Expected[]): readonly Expected[] {
  const required = specs.findIndex((spec) => !has(spec, 'optional'));
  return required < 0 ? specs : specs.slice(0, required + 1);
}

/** What remains after these words, which are in capitals. Nothing remains after a word that does not fit. */
export function remainingAfter(specs: readonly Expected[], words: readonly string[]): Expected[] {
  return words.reduce((rest, word) => consume(rest, word) ?? consume(rest, null) ?? [], [...specs]);
}

/** `keyword` is null for a value. Returns null if no argument begins with it. */
function consume(specs: readonly Expected[], keyword: string | null): Expected[] | null {
  for (const [i, spec] of reachable(specs).entries()) {
    const inner = enter(spec, keyword);
    if (inner === null) continue;
    // Servers take options in any order.
    const skipped = keyword !== null && has(spec, 'optional') ? specs.slice(0, i) : [];
    return [
      ...inner,
      ...(has(spec, 'multiple') ? [repetitionOf(spec)] : []),
      ...skipped.filter((one) => keywordsOf([one]).length > 0),
      ...specs.slice(i + 1),
    ];
  }
  return null;
}

/** The rest of one argument after its first word. */
function enter(spec: Expected, keyword: string | null): Expected[] | null {
  const { name, type, token, arguments: parts = [] } = spec;
  if (token) {
    if (token.toUpperCase() !== keyword) return null;
    return type === 'pure-token' ? [] : [{ name, type, arguments: parts }];
  }
  if (type === 'block') return consume(parts, keyword);
  if (type === 'oneof') return parts.map((part) => consume([part], keyword)).find(Boolean) ?? null;
  return keyword === null ? [] : null;
}
