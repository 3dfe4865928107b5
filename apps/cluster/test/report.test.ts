import { MigrationError } from '@slotmesh/slot-migration';
import { expect, it } from 'vitest';
import { report } from '../src/main.ts';

it('names the flag that settles a conflict of keys', () => {
  const lines = [];
  const conflict = new MigrationError('KEY_CONFLICT', 'migrate with replaceKeys');
  expect(report(conflict, { error: (...parts) => lines.push(parts.join(': ')) })).toBe(1);
  expect(lines).toEqual([
    'KEY_CONFLICT: migrate with replaceKeys. The flag for that is --replace-keys',
  ]);
});
