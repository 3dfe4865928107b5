// The first line of a library: `#!lua name=mylib`.

import { lineLength, splitLine } from '../script-flags.ts';

export interface LibraryHead {
  readonly name: string;
  /** Length of the first line without its end. */
  readonly length: number;
}

/** Reads the first line. Returns what is wrong with it as a string. */
export function libraryHead(code: string): LibraryHead | string {
  if (!code.startsWith('#!')) return 'Missing library metadata';
  const length = lineLength(code);
  const words = length < 0 ? null : splitLine(code.slice(0, length));
  if (words === null) return 'Invalid library metadata';
  const [engine, ...values] = words;
  let name: string | null = null;
  for (const value of values) {
    if (!value.toLowerCase().startsWith('name=')) return `Invalid metadata value given: ${value}`;
    if (name !== null) return 'Invalid metadata value, name argument was given multiple times';
    name = value.slice('name='.length);
  }
  if (name === null) return 'Library name was not given';
  const refusal = nameRefusal('Library', name);
  if (refusal !== null) return refusal;
  if (engine.toLowerCase() !== '#!lua') return `Engine '${engine.slice(2)}' not found`;
  return { name, length };
}

/** Why a library or function may not have this name; null if it may. */
export function nameRefusal(what: 'Library' | 'Function', name: string): string | null {
  if (/^\w+$/.test(name)) return null;
  return `${what} names can only contain letters, numbers, or underscores(_) and must be at least one character long`;
}
