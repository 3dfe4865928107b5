import { expect, it } from 'vitest';
import { MemoryDatabase } from '../src/memory-database.ts';

it("gives every database the members of 0.1.0, also a server's", () => {
  const database = MemoryDatabase.prototype;
  expect(database.foundStructure).toBeNull();
  for (const name of ['setCompact', 'setStructure', 'changing'] as const) {
    expect(() => database[name]()).toThrow(expect.objectContaining({ code: 'REMOVED' }));
  }
});
