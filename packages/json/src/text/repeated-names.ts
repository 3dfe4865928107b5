// Finds and removes the repeated names of an object. From `base` on, `names` has its members as `sortNames` takes them.

import type { IntList, Output } from '../buffers.ts';
import { STEP_NAMES, type Steps } from '../steps.ts';
import { compareQuoted, sortNames } from './names.ts';
import { COMMA } from './syntax.ts';

/** Up to this many names of an object are compared in pairs. More are sorted. */
const FEW_NAMES = 64;
const REMOVED = -1;

export function mayRepeatLastName({ items, length }: IntList, base: number): boolean {
  const last = length - 2;
  if (last - base > 2 * FEW_NAMES) return true;
  for (let i = base; i < last; i += 2) if (items[i] === items[last]) return true;
  return false;
}

/** For each member, the one that takes its place: a name keeps its first position and its last value. Null if no name repeats. */
export function* findRepeats(
  text: Uint8Array,
  names: IntList,
  base: number,
): Steps<Int32Array | null> {
  const { items } = names;
  const order = yield* sortNames(text, names, base);
  let sources: Int32Array | null = null;
  for (let i = 1, first = order[0]; i < order.length; i++) {
    const a = base + 2 * first;
    const b = base + 2 * order[i];
    if (items[a] === items[b] && compareQuoted(text, items[a + 1], items[b + 1]) === 0) {
      sources ??= order.map((_, member) => member);
      sources[first] = order[i];
      sources[order[i]] = REMOVED;
    } else first = order[i];
    if (i % STEP_NAMES === 0) yield null;
  }
  return sources;
}

/** Rewrites the members at the end of `out` by the result of {@link findRepeats}. */
export function removeRepeats(
  out: Output,
  names: IntList,
  base: number,
  sources: Int32Array,
): void {
  const end = out.length;
  const startOf = (i: number): number =>
    i < sources.length ? names.items[base + 2 * i + 1] : end + 1;
  const start = startOf(0);
  const members = out.bytes.slice(start, end);
  out.length = start;
  for (const source of sources) {
    if (source === REMOVED) continue;
    if (out.length > start) out.byte(COMMA);
    out.copy(members, startOf(source) - start, startOf(source + 1) - 1 - start);
  }
}
