import { compareBytes } from '../buffers.ts';
import { VISIT_WORK } from '../limits.ts';
import { isInt64 } from '../text/numbers.ts';
import { countItems, Items, memberOf } from './items.ts';
import type { Node } from './node.ts';

/** Negative, zero or positive for two scalars of one kind. Otherwise NaN, for which every comparison is false. */
export function compareScalars(a: Node, b: Node): number {
  const { kind } = a;
  if (kind !== b.kind || a.isContainer) return Number.NaN;
  if (kind === 'string') return compareBytes(a.string(), b.string());
  if (kind !== 'number') return Number(a.isTrue) - Number(b.isTrue);
  const x = a.number();
  const y = b.number();
  return Number(x) - Number(y) || (isInt64(x) && isInt64(y) ? Number(x - y) : 0);
}

/** Deep equality, whatever the order of members. If `isStrict`, 1 differs from 1.0. */
export function areEqual(a: Node, b: Node, isStrict: boolean): boolean {
  const { kind } = a;
  a.document.charge(VISIT_WORK);
  b.document.charge(0);
  if (kind !== b.kind) return false;
  if (kind === 'string' && a.isText === b.isText && a.bytes !== b.bytes) return false;
  if (!a.isContainer) {
    if (compareScalars(a, b) !== 0) return false;
    return !isStrict || kind !== 'number' || isInt64(a.number()) === isInt64(b.number());
  }
  if (countItems(a) !== countItems(b)) return false;
  const items = new Items(a);
  const others = new Items(b);
  for (let item = items.next(); item !== null; item = items.next()) {
    const other = kind === 'array' ? others.next() : memberOf(b, item.name());
    if (other === null || !areEqual(item, other, isStrict)) return false;
  }
  return true;
}
