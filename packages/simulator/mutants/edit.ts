// Puts mutants into the text of a module. All of them are in it at once, and none is active at first: each function that
// mutants change has a copy of its body for each of them, and looks at its call which mutant is active. So one thread can
// look for one mutant after the other, and V8 compiles the simulator once.

import { parseSource, walk } from '../../../scripts/check/source.ts';
import { type Edit, type Mutant, MutantError } from './mutant.ts';

/** The global variable that holds the name of the active mutant, or ''. `worker.mjs` sets it. */
export const ACTIVE = 'slotmeshMutant';
/** The command line is told its mutant by the environment, which its threads have as well. */
const HEAD = `globalThis.${ACTIVE} ??= JSON.parse(process.env.SLOTMESH_MUTANT ?? '{}').name ?? ''; `;

interface Range {
  readonly start: number;
  readonly end: number;
}

/** A change of a text. */
interface Change extends Range {
  readonly replace: string;
}

/**
 * The text of a built module with the edits that mutants make in it. Throws {@link MutantError} where one does not
 * apply: its words are not there exactly once, or are not inside a function.
 */
export function withMutants(file: string, text: string, mutants: readonly Mutant[]): string {
  const bodies = functionBodies(file, text);
  const copies = new Map<Range, string>();
  for (const { name, edits } of mutants) {
    const changes = new Map<Range, Change[]>();
    for (const edit of edits) {
      if (edit.file !== file) continue;
      const change = changeOf(text, edit);
      const body = bodies.find(({ start, end }) => start < change.start && change.end < end);
      if (body === undefined) {
        throw new MutantError('DOES_NOT_APPLY', `${file}: not in a function: ${edit.find}`);
      }
      changes.set(body, [...(changes.get(body) ?? []), change]);
    }
    for (const [body, ofBody] of changes) {
      const copy = changed(text, body, ofBody);
      const test = `if (${ACTIVE} === ${JSON.stringify(name)})`;
      copies.set(body, `${copies.get(body) ?? ''}${test} { ${copy} return; }\n`);
    }
  }
  const inserted = [...copies].map(([{ start }, replace]) => {
    return { start: start + 1, end: start + 1, replace };
  });
  return HEAD + changed(text, { start: 0, end: text.length }, inserted);
}

/** The text with one edit. Throws {@link MutantError} unless there is exactly one place for it. */
export function patched(text: string, edit: Edit): string {
  return changed(text, { start: 0, end: text.length }, [changeOf(text, edit)]);
}

/** The blocks of all functions that are not inside another one. */
function functionBodies(file: string, text: string): Range[] {
  const bodies: Range[] = [];
  walk(parseSource(file, text).program, ({ type, start, end }, parent, field) => {
    if (type !== 'BlockStatement' || field !== 'body' || !/Function/.test(parent?.type ?? ''))
      return;
    if (!bodies.some((outer) => outer.start < start && end < outer.end))
      bodies.push({ start, end });
  });
  return bodies;
}

/** A part of the text with changes in it. */
function changed(text: string, { start, end }: Range, changes: readonly Change[]): string {
  let result = '';
  let at = start;
  for (const change of changes.toSorted((a, b) => a.start - b.start)) {
    result += text.slice(at, change.start) + change.replace;
    at = change.end;
  }
  return result + text.slice(at, end);
}

function changeOf(text: string, { file, find, replace }: Edit): Change {
  const places = [...text.matchAll(pattern(find))];
  if (places.length !== 1) {
    const what = places.length === 0 ? 'is not there' : `is there ${places.length} times`;
    throw new MutantError('DOES_NOT_APPLY', `${file}: what is to be changed ${what}: ${find}`);
  }
  const [{ 0: place, index }] = places;
  return { start: index, end: index + place.length, replace };
}

/** The compiler keeps the words, and breaks lines where it likes. */
function pattern(find: string): RegExp {
  const words = find.trim().split(/\s+/);
  return new RegExp(words.map((word) => word.replace(/[^\w\s]/g, '\\$&')).join('\\s+'), 'g');
}
