// HyperLogLogs: adding elements, counting, and merging, compared with a Set of strings that are decoded from the same bytes.

import { type BenchCase, formatNs, interleave, ratio, table } from '../../../scripts/bench-kit.ts';
import { BufferCell, Collections, REGISTER_COUNT } from '../src/index.ts';

const LENGTH = 12;

export async function run({ quick }: { quick: boolean }): Promise<void> {
  const operations = quick ? 100 : 200_000;
  const text = Array.from({ length: operations }, (_, i) => `${i}`.padStart(LENGTH, '0')).join('');
  const bytes = new TextEncoder().encode(text);
  const { hyperLogLog } = new Collections({ low: 1, high: 2 });
  const cell = new BufferCell();
  hyperLogLog.create(cell);
  const native = new Set<string>();
  const registers = new Uint8Array(REGISTER_COUNT);
  const decoder = Buffer.from(bytes.buffer);
  const cases: BenchCase[] = [
    {
      name: 'add',
      operations,
      run: () => {
        for (let at = 0; at < bytes.length; at += LENGTH) hyperLogLog.add(bytes, at, at + LENGTH);
      },
    },
    {
      name: 'a Set: add',
      operations,
      run: () => {
        for (let at = 0; at < bytes.length; at += LENGTH) {
          native.add(decoder.toString('latin1', at, at + LENGTH));
        }
      },
    },
    { name: 'count', operations: 1, run: () => hyperLogLog.count() },
    { name: 'merge', operations: 1, run: () => hyperLogLog.mergeInto(registers) },
  ];
  const measured = await interleave({ quick, rounds: 7, cases });
  table(
    measured.map(({ name, cpuNsPerOperation: ns }, i) => ({
      what: name,
      CPU: formatNs(ns),
      'of a Set': i === 0 ? ratio(ns, measured[1].cpuNsPerOperation) : '',
    })),
  );
}
