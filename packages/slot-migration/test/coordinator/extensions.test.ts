import { KNOWN_EXTENSIONS as IN_FILES } from '@slotmesh/rdb/internal';
import { expect, it } from 'vitest';
import { KNOWN_EXTENSIONS } from '../../src/coordinator/extensions.ts';

it('knows the same types of modules as the reader of RDB files', () => {
  expect(KNOWN_EXTENSIONS).toEqual(IN_FILES);
});
