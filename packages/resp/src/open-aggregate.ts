// Hot path: per aggregate. An aggregate of a reply that is not complete yet.

import { Push, type Reply } from './reply.ts';

const PERCENT = 0x25;
const TILDE = 0x7e;
const GREATER = 0x3e;
const BAR = 0x7c;

/** An incomplete aggregate, or a streamed string. */
export class OpenAggregate {
  type = 0;
  items: Reply[] = [];
  /** Number of elements so far, and when complete. */
  filled = 0;
  total = 0;
  /** Whether an end mark closes the aggregate. Then `total` is the limit plus one. */
  streamed = false;
}

/** The value of a complete aggregate. */
export function aggregateOf(type: number, items: Reply[]): Reply {
  switch (type) {
    case PERCENT:
    case BAR: {
      const map = new Map<Reply, Reply>();
      for (let i = 0; i < items.length; i += 2) map.set(items[i], items[i + 1]);
      return map;
    }
    case TILDE:
      return new Set(items);
    case GREATER:
      return new Push(items);
    default:
      return items;
  }
}
