// Hashes, sets and sorted sets, compared with a Map and a Set of strings that are decoded from the same bytes. A Map of scores has no
// order, so sorted sets do more than their peer.

import { type BenchCase, formatNs, interleave, ratio, table } from '../../../scripts/bench-kit.ts';
import { collectGarbage } from '../../../scripts/testing/collect-garbage.ts';
import { BufferCell, Collections } from '../src/index.ts';

const NAME_LENGTH = 16;
const VALUE_LENGTH = 32;

/** Names of equal length, one after the other. */
function namesOf(count: number): Uint8Array {
  const text = Array.from({ length: count }, (_, i) => `name:${String(i).padStart(11, '0')}`);
  return new TextEncoder().encode(text.join(''));
}

/** Bytes of the heap that `create` adds. */
function heapBytes(create: () => unknown): number {
  collectGarbage();
  const before = process.memoryUsage().heapUsed;
  const created = create();
  collectGarbage();
  const bytes = process.memoryUsage().heapUsed - before;
  return created === undefined ? 0 : bytes;
}

export async function run({ quick }: { quick: boolean }): Promise<void> {
  const sizes = quick ? [10] : [10, 200_000];
  const rows: Record<string, string>[] = [];
  for (const size of sizes) rows.push(...(await compare(size, quick)));
  table(rows);
}

async function compare(size: number, quick: boolean): Promise<Record<string, string>[]> {
  const bytes = namesOf(size);
  const names = Buffer.from(bytes.buffer);
  const nameOf = (i: number): string =>
    names.toString('latin1', i * NAME_LENGTH, (i + 1) * NAME_LENGTH);
  const value = new Uint8Array(VALUE_LENGTH).fill(0x78);
  const text = 'x'.repeat(VALUE_LENGTH);
  const operations = quick ? 100 : 200_000;
  const order = Uint32Array.from(
    { length: operations },
    (_, i) => (Math.imul(i, 0x9e3779b1) >>> 0) % size,
  );

  const { blocks, hashes, sets, sortedSets } = new Collections({ low: 1, high: 2 });
  const [hash, set, sortedSet] = [new BufferCell(), new BufferCell(), new BufferCell()];
  hashes.create(hash);
  sets.create(set);
  sortedSets.create(sortedSet);
  const map = new Map<string, string>();
  const nativeSet = new Set<string>();
  const scores = new Map<string, number>();
  const fillHash = (): void => {
    hashes.open(hash);
    for (const i of order) {
      hashes.find(bytes, i * NAME_LENGTH, (i + 1) * NAME_LENGTH);
      hashes.put(value, 0, VALUE_LENGTH);
    }
  };
  const fillSet = (): void => {
    sets.open(set);
    for (const i of order) sets.add(bytes, i * NAME_LENGTH, (i + 1) * NAME_LENGTH);
  };
  let round = 0;
  const fillSortedSet = (): void => {
    sortedSets.open(sortedSet);
    round++;
    for (const i of order) {
      sortedSets.find(bytes, i * NAME_LENGTH, (i + 1) * NAME_LENGTH);
      sortedSets.set((Math.imul(i, 0x9e3779b1) + round) >>> 8);
    }
  };
  const hashBytes = sizeOf(fillHash, hash) / hashes.count;
  const setBytes = sizeOf(fillSet, set) / sets.count;
  const sortedSetBytes = sizeOf(fillSortedSet, sortedSet) / sortedSets.count;
  const mapBytes = heapBytes(() => {
    for (const i of order) map.set(nameOf(i), `${text}${i}`.slice(0, VALUE_LENGTH));
    return map;
  });
  const nativeBytes = heapBytes(() => {
    for (const i of order) nativeSet.add(nameOf(i));
    return nativeSet;
  });
  const scoreBytes = heapBytes(() => {
    for (const i of order) scores.set(nameOf(i), i + 0.5);
    return scores;
  });
  if (hashes.count !== map.size || sets.count !== nativeSet.size) throw new Error('not the same');

  function sizeOf(fill: () => void, cell: BufferCell): number {
    const before = blocks.arena.usedBytes;
    fill();
    return blocks.arena.usedBytes - before + cell.end - cell.start;
  }

  const cases: [what: string, ours: () => unknown, theirs: () => unknown][] = [
    [
      'hash: set',
      fillHash,
      () => {
        for (const i of order) map.set(nameOf(i), text);
      },
    ],
    [
      'hash: get',
      () => {
        hashes.open(hash);
        let length = 0;
        for (const i of order) {
          hashes.find(bytes, i * NAME_LENGTH, (i + 1) * NAME_LENGTH);
          length += hashes.valueEnd - hashes.valueStart;
        }
        return length;
      },
      () => order.reduce((length, i) => length + (map.get(nameOf(i))?.length ?? 0), 0),
    ],
    [
      'set: has',
      () => {
        sets.open(set);
        let count = 0;
        for (const i of order) if (sets.has(bytes, i * NAME_LENGTH, (i + 1) * NAME_LENGTH)) count++;
        return count;
      },
      () => order.reduce((count, i) => count + (nativeSet.has(nameOf(i)) ? 1 : 0), 0),
    ],
    [
      'set: remove and add',
      () => {
        sets.open(set);
        for (const i of order) {
          sets.remove(bytes, i * NAME_LENGTH, (i + 1) * NAME_LENGTH);
          sets.add(bytes, i * NAME_LENGTH, (i + 1) * NAME_LENGTH);
        }
      },
      () => {
        for (const i of order) {
          nativeSet.delete(nameOf(i));
          nativeSet.add(nameOf(i));
        }
      },
    ],
    [
      'sorted set: change score',
      fillSortedSet,
      () => {
        for (const i of order) scores.set(nameOf(i), i + 0.5);
      },
    ],
    [
      'sorted set: get score',
      () => {
        sortedSets.open(sortedSet);
        let sum = 0;
        for (const i of order) {
          sortedSets.find(bytes, i * NAME_LENGTH, (i + 1) * NAME_LENGTH);
          sum += sortedSets.score;
        }
        return sum;
      },
      () => order.reduce((sum, i) => sum + (scores.get(nameOf(i)) ?? 0), 0),
    ],
  ];
  const measured = await interleave({
    quick,
    rounds: 5,
    cases: cases.flatMap(([name, ours, theirs]): BenchCase[] => [
      { name, run: ours, operations },
      { name, run: theirs, operations },
    ]),
  });
  const rows = cases.map(([what], i) => {
    const [ours, theirs] = [measured[2 * i], measured[2 * i + 1]];
    return {
      elements: String(size),
      what,
      CPU: formatNs(ours.cpuNsPerOperation),
      'Map, Set': formatNs(theirs.cpuNsPerOperation),
      ratio: ratio(ours.cpuNsPerOperation, theirs.cpuNsPerOperation),
    };
  });
  const memory = (what: string, ours: number, theirs: number): Record<string, string> => ({
    elements: String(size),
    what: `${what}: memory per element`,
    CPU: `${ours.toFixed(0)} B`,
    // Ten elements are lost in what the heap does by itself.
    'Map, Set': size > 1000 ? `${theirs.toFixed(0)} B` : '',
  });
  return [
    ...rows,
    memory('hash', hashBytes, mapBytes / map.size),
    memory('set', setBytes, nativeBytes / nativeSet.size),
    memory('sorted set', sortedSetBytes, scoreBytes / scores.size),
  ];
}
