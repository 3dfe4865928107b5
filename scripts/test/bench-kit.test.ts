import { describe, expect, it } from 'vitest';
import { Rounds, takeTurns } from '../bench/rounds.ts';
import { formatNs, formatTable, interleave, median, ratio } from '../bench-kit.ts';

describe('interleave', () => {
  it('runs every case once per round, warm-up included, and starts each round with the next one', async () => {
    const order: string[] = [];
    const makeCase = (name: string) => ({ name, operations: 1, run: () => void order.push(name) });
    const results = await interleave({
      rounds: 2,
      warmUpRounds: 1,
      cases: [makeCase('a'), makeCase('b'), makeCase('c')],
    });
    expect(order.join('')).toBe('abcbcacab');
    expect(results.map((result) => result.name)).toEqual(['a', 'b', 'c']);
  });

  it('waits for cases that are asynchronous', async () => {
    let finished = 0;
    const run = async (): Promise<void> => {
      await Promise.resolve();
      finished++;
    };
    const [result] = await interleave({ rounds: 3, cases: [{ name: 'a', operations: 2, run }] });
    expect(finished).toBe(6);
    expect(result.nsPerOperation).toBeGreaterThan(0);
    expect(result.cpuNsPerOperation).toBeGreaterThanOrEqual(0);
  });

  it('refuses to measure nothing', async () => {
    await expect(interleave({ rounds: 0, cases: [] })).rejects.toThrow('rounds');
  });
});

describe('takeTurns', () => {
  const turns = { rounds: 2, warmUpRounds: 1 };

  it('keeps the order, and drops the warm-up', async () => {
    let calls = 0;
    const { samples } = await takeTurns(['a', 'b'], turns, async (name) => name + calls++);
    expect(samples.map(String)).toEqual(['a2,a4', 'b3,b5']);
  });

  it('runs one round without a warm-up in the quick form', async () => {
    let calls = 0;
    const { samples } = await takeTurns(['a'], { ...turns, quick: true }, async () => calls++);
    expect(samples).toEqual([[0]]);
  });

  it('gives the median of the ratios, not the ratio of the medians', () => {
    const [a, b] = [
      [1, 4, 9],
      [2, 1, 3],
    ];
    expect(new Rounds([a, b]).cells('a', 'b', 0)).toEqual({ a: '4', b: '2', ratio: '3.00x' });
  });
});

describe('figures', () => {
  it('takes the median', () => {
    expect(median([5, 1, 3])).toBe(3);
    expect(median([10, 1, 2, 3])).toBe(2.5);
  });

  it('says how many times faster we are', () => {
    expect(ratio(10, 25)).toBe('2.50x');
    expect(ratio(25, 10)).toBe('0.40x');
  });

  it('picks the unit', () => {
    expect([0.5, 85.31, 1204, 3_050_000].map(formatNs)).toEqual([
      '0.500 ns',
      '85.3 ns',
      '1.20 us',
      '3.05 ms',
    ]);
  });

  it('aligns columns, figures on the right', () => {
    const rows = [
      { what: 'strings', ns: 8.1, ratio: '2.10x' },
      { what: 'bytes', ns: 12.25, note: 'n' },
    ];
    expect(formatTable(rows)).toBe(
      [
        'what        ns  ratio  note',
        '-------  -----  -----  ----',
        'strings    8.1  2.10x',
        'bytes    12.25         n',
      ].join('\n'),
    );
  });
});
