// SORT reads keys that it does not name: those that the patterns of BY and GET lead to.

import type { Arguments } from '@slotmesh/resp';
import { isWord } from '@slotmesh/resp/internal';

const STAR = 0x2a;

/** The arguments that are such patterns. One without `*` leads to no key. */
export function sortPatternsOf(name: string, args: Arguments): number[] {
  if (name !== 'sort' && name !== 'sort_ro') return [];
  const positions: number[] = [];
  for (let i = 2; i + 1 < args.count; i++) {
    if (isWord(args, i, 'LIMIT')) i += 2;
    else if (isWord(args, i, 'STORE')) i++;
    else if (isWord(args, i, 'BY') || isWord(args, i, 'GET')) {
      i++;
      if (args.buffer.subarray(args.starts[i], args.ends[i]).includes(STAR)) positions.push(i);
    }
  }
  return positions;
}
