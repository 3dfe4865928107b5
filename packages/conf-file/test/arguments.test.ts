import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { quoteArgument, splitArguments } from '../src/index.ts';

describe('splitArguments', () => {
  it.each([
    ['a b  c', ['a', 'b', 'c']],
    ['  a\t b ', ['a', 'b']],
    ['', []],
    ['""', ['']],
    ["a '' b", ['a', '', 'b']],
    ['"a b" \'c d\'', ['a b', 'c d']],
    ['a"b c"', ['ab c']],
    ["it's'", ['its']],
    ['"\\x41\\n\\t\\"\\\\\\q"', ['A\n\t"\\q']],
    ["'\\n\\''", ["\\n'"]],
    ['"\\xc3\\xa4" ä 𝄞', ['ä', 'ä', '𝄞']],
    ['"\\xzz"', ['xzz']],
  ])('%s', (line, args) => {
    expect(splitArguments(line)).toEqual(args);
  });

  it.each(['"a', "'a", '"a"b', "'a'b", '"a\\', 'a "b'])('refuses %s', (line) => {
    expect(splitArguments(line)).toBeNull();
  });

  it('gives back whatever was quoted', () => {
    fc.assert(
      fc.property(fc.array(fc.string({ unit: 'grapheme' })), (args) => {
        expect(splitArguments(args.map(quoteArgument).join(' '))).toEqual(args);
      }),
    );
  });
});
