import type { InfoField } from '@slotmesh/metrics';
import { expect, test } from 'vitest';
import { SectionFormatter } from './info-text.ts';

// biome-ignore format: one case in a line
const CASES: [InfoField[], string][] = [
  [[], ''],
  [[['a', 1]], 'a:1\r\n'],
  [[['b', 1]], 'b:1\r\n'],
  [[['a', 1, 2]], 'a:1.00\r\n'],
  [[['a', 1], ['b', 'text']], 'a:1\r\nb:text\r\n'],
  [[['a', 100], ['b', 'text'], ['c', 0]], 'a:100\r\nb:text\r\nc:0\r\n'],
  [[['a', [['x', 1]]]], 'a:x=1\r\n'],
  [[['a', [['x', 2]]]], 'a:x=2\r\n'],
  [[['a', [['x', 1], ['y', 0.5, 3]]]], 'a:x=1,y=0.500\r\n'],
];

test('the text of a section does not depend on the one before', () => {
  const formatter = new SectionFormatter('# Title\r\n');
  for (const [before] of CASES) {
    for (const [fields, text] of CASES) {
      formatter.format(before);
      expect(formatter.format(fields)).toBe(`# Title\r\n${text}`);
    }
  }
});
