// Hash slots of keys, compared with cluster-key-slot.

import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import {
  type BenchCase,
  formatNs,
  interleave,
  ratio,
  type TableRow,
  table,
} from '../../../scripts/bench-kit.ts';
import { keySlot } from '../src/index.ts';

type KeySlot = (key: string | Uint8Array) => number;
const peer: KeySlot = createRequire(import.meta.url)('cluster-key-slot');

/** Enough keys that no single one stays in the cache, and few enough that all of them fit. */
const KEYS = 1000;
const FILLER = 'abcdefghijklmnopqrstuvwxyz0123456789'.repeat(8);

/** Returns a flat string, like those in real programs, not a slice of a longer string. */
const flat = (text: string): string => Buffer.from(text).toString();
const keys = (make: (i: number) => string): string[] =>
  Array.from({ length: KEYS }, (_, i) => flat(make(i)));
const plain = (length: number) => keys((i) => `user:${i}:${FILLER}`.slice(0, length));

const KINDS: readonly (readonly [string, string[]])[] = [
  ['8', plain(8)],
  ['24', plain(24)],
  ['24, with a tag of 8', keys((i) => `{user${String(i).padStart(4, '0')}}:profile:name`)],
  ['24, not ASCII', keys((i) => `clé:${i}:${FILLER}`.slice(0, 23))],
  ['64', plain(64)],
  ['250', plain(250)],
];

/** Hashes all keys `repeats` times. The result is used, so the compiler cannot remove the work. */
function sum(slotOf: KeySlot, all: readonly (string | Uint8Array)[], repeats: number): number {
  let total = 0;
  for (let i = 0; i < repeats; i++) for (const key of all) total += slotOf(key);
  return total;
}

export async function run({ quick }: { quick: boolean }): Promise<void> {
  const rows: TableRow[] = [];
  for (const [name, texts] of KINDS) {
    for (const as of ['string', 'bytes']) {
      const all = as === 'string' ? texts : texts.map((text) => new Uint8Array(Buffer.from(text)));
      assert.deepEqual(all.map(keySlot), all.map(peer));
      const repeats = quick ? 1 : 200;
      const operations = repeats * KEYS;
      // Each library has its own function. With a shared one, the compiler would optimize it for the types of one
      // library.
      const cases: BenchCase[] = [
        { name: 'ours', operations, run: () => sum(keySlot, all, repeats) },
        { name: 'peer', operations, run: () => sum(peer, all, repeats) },
      ];
      const [ours, theirs] = await interleave({ quick, rounds: 15, warmUpRounds: 4, cases });
      rows.push({
        key: name,
        as,
        keySlot: formatNs(ours.nsPerOperation),
        'cluster-key-slot': formatNs(theirs.nsPerOperation),
        ratio: ratio(ours.nsPerOperation, theirs.nsPerOperation),
      });
    }
  }
  table(rows);
}
