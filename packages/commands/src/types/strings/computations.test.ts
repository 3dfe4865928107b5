// The string commands that compute something, with random arguments against Valkey.

import { expect, test } from 'vitest';
import { describeOnReference } from '../../../../../scripts/testing/real-redis.ts';
import { numbersFrom } from '../../../test/support/corpus.ts';
import { differing, type TestCommand } from '../../../test/support/transcript.ts';

const below = numbersFrom(11);
const oneOf = <Item>(items: ArrayLike<Item>): Item => items[below(items.length)];
const textOf = (length: number, letters: string) =>
  Array.from({ length }, () => oneOf(letters)).join('');
const digits = (length: number) =>
  textOf(length, oneOf(['0123456789', '0123456789', '0', '9', '00001']));

describeOnReference('string commands', (server) => {
  async function compare(rounds: number, round: () => TestCommand[]): Promise<void> {
    const all: TestCommand[] = [['FLUSHALL'], ...Array.from({ length: rounds }, round).flat()];
    expect(await differing(server.port, all)).toBe('');
  }

  // Other processors have another long double.
  test.runIf(process.arch === 'x64')('add fractions with the same digits', async () => {
    const number = () =>
      oneOf(['', '-']) +
      oneOf([
        `${digits(1 + below(4))}.${digits(below(19))}`,
        `${digits(1 + below(21))}.${digits(below(18))}`,
        `${2 ** below(50) - below(2)}.${digits(below(17))}${below(10)}`,
        (below(1e6) / 2 ** below(20)).toFixed(17),
        `${digits(1 + below(22))}e${below(60) - 40}`,
      ]);
    await compare(600, () => [
      ['DEL', 'n', 'h'],
      ...[1, 2, 3].map(() => ['INCRBYFLOAT', 'n', number()]),
      ...[1, 2].map(() => ['HINCRBYFLOAT', 'h', 'f', number()]),
    ]);
  });

  test('change fields of all widths', async () => {
    await compare(1000, () => {
      const bits = oneOf([1 + below(63), 31 + below(3)]);
      const type = below(20) === 0 ? 'i64' : `${oneOf('iu')}${bits}`;
      const size =
        2n ** BigInt(oneOf([below(62), Math.min(bits - below(2), 61)])) - BigInt(below(2));
      const change = [oneOf(['SET', 'INCRBY']), type, `${below(90)}`, `${oneOf([size, -size])}`];
      return [
        [
          'BITFIELD',
          'b',
          'OVERFLOW',
          oneOf(['WRAP', 'SAT', 'FAIL']),
          ...change,
          'GET',
          type,
          `${below(170)}`,
        ],
        ['GET', 'b'],
      ];
    });
  });

  test('choose the same common subsequence', async () => {
    await compare(150, () => {
      const letters = oneOf(['a', 'ab', 'acgt', 'abcdefghijklmnopqrstuvwxyz']);
      const text = () => textOf(oneOf([below(300), 30 * below(4) + below(2)]), letters);
      return [
        ['MSET', 'a', text(), 'b', text()],
        ['LCS', 'a', 'b'],
        ['LCS', 'a', 'b', 'IDX'],
      ];
    });
  });

  test('replace large values, also with a combination of themselves', async () => {
    await compare(60, () => {
      const value = textOf(10, 'abcxyz').repeat(oneOf([2, 8700 + below(10), 9000 + below(2500)]));
      const [key, target] = [oneOf('abc'), oneOf('abc')];
      return [
        ['SET', key, value, ...oneOf([[], ['KEEPTTL'], ['EXAT', '9000000000']])],
        ['EXPIRETIME', key],
        ['BITOP', oneOf(['AND', 'OR', 'XOR']), target, key, oneOf('abcd')],
        ['EXPIRETIME', target],
        ['SETRANGE', key, `${value.length + below(100)}`, oneOf(['', 'x'])],
        ['BITCOUNT', key],
        ['DUMP', target],
      ];
    });
  });
});
