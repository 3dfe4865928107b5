// Commands that read everything about a key.

import { commandNamed } from './catalog.ts';
import type { Step } from './operation.ts';

/** By the reply of TYPE; `@` stands for the key. */
const READS: Readonly<Record<string, readonly string[]>> = {
  none: ['EXISTS @'],
  string: ['GET @'],
  list: ['LRANGE @ 0 -1'],
  hash: ['HGETALL @', 'HPEXPIRETIME @ FIELDS 4 a b c d'],
  set: ['SMEMBERS @'],
  zset: ['ZRANGE @ 0 -1 WITHSCORES'],
  stream: ['XRANGE @ - +', 'XINFO|STREAM @ FULL COUNT 0'],
};

/** The first one reads the value, whatever the time is. */
export function readsOf(key: string, type: string): Step[] {
  return [...READS[type], 'PEXPIRETIME @'].map((text) => {
    const [name, ...others] = text.split(' ').map((word) => (word === '@' ? key : word));
    const words = [...name.split('|'), ...others];
    return { command: commandNamed(name.toLowerCase()), words, keys: [key] };
  });
}
