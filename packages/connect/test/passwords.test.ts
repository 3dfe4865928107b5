import { expect, it } from 'vitest';
import { withoutPassword } from '../src/index.ts';

it.each([
  ['2027-03-01T12:00:05.000Z@1-1', '2027-03-01T12:00:05.000Z@1-1'],
  ['2027-03-01T12:00:05.000Z@db1', '***@db1'],
  ['sesame@1-1', '***@1-1'],
])('shows %s as %s', (word, shown) => expect(withoutPassword(word)).toBe(shown));
