import { expect, test } from 'vitest';
import { checkManual } from '../check/manual.ts';

test.each<[Record<string, number>, string[]]>([
  [{ 'docs/guide.md': 2000, 'docs/configuration.md': 50_000, 'docs/empty.md': 0 }, []],
  [{ 'docs/guide.md': 2001 }, ['docs/guide.md']],
  [{ 'docs/internals/design.md': 50_000, 'packages/low/docs/page.md': 50_000 }, []],
])('of pages with the words %j, these are too long: %j', (words, tooLong) => {
  const pages = new Map(Object.entries(words).map(([file, n]) => [file, 'word \n'.repeat(n)]));
  expect(checkManual(pages).map(({ file }) => file)).toEqual(tooLong);
});
