// Hot path: per aggregate. An aggregate of a reply that is not complete yet.

import { Push, type Reply } from './reply.ts';

const PERCENT = 0x25;
const TILDE = 0x7e;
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

/** The value of a complete aggregate other than an array. Undefined if keys have become equal because they were decoded as text. */
export function aggregateOf(type: number, items: Reply[]): Reply | undefined {
  switch (type) {
    case PERCENT:
    case BAR: {
      const map = new Map<Reply, Reply>();
      for (let i = 0; i < items.length; i += 2) map.set(items[i], items[i + 1]);
      return 2 * map.size < items.length && repeatsReplacedText(items, 2) ? undefined : map;
    }
    case TILDE: {
      const set = new Set(items);
      return set.size < items.length && repeatsReplacedText(items, 1) ? undefined : set;
    }
    default:
      return new Push(items);
  }
}

/** Other keys may repeat, as in the reply to an XREAD that names a stream twice. */
function repeatsReplacedText(items: readonly Reply[], step: number): boolean {
  const keys = items.filter(
    (key, i) => i % step === 0 && typeof key === 'string' && key.includes('\ufffd'),
  );
  return new Set(keys).size < keys.length;
}
