// SORT reads keys that it does not name: those that the patterns of BY and GET lead to.

import type { Arguments } from '@slotmesh/resp';
import { wordAt } from './arguments.ts';

const STAR = 0x2a;
/** How many values follow an option. */
const VALUES: ReadonlyMap<string, number> = new Map([
  ['by', 1],
  ['get', 1],
  ['store', 1],
  ['limit', 2],
]);

/** The arguments that are such patterns. One without `*` leads to no key. */
export function sortPatternsOf(name: string, args: Arguments): number[] {
  if (name !== 'sort' && name !== 'sort_ro') return [];
  const positions: number[] = [];
  for (let i = 2; i + 1 < args.count; i++) {
    const option = wordAt(args, i);
    const value = args.buffer.subarray(args.starts[i + 1], args.ends[i + 1]);
    const isPattern = (option === 'by' || option === 'get') && value.includes(STAR);
    if (isPattern) positions.push(i + 1);
    i += VALUES.get(option) ?? 0;
  }
  return positions;
}
