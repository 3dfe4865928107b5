import { LuaError } from '@slotmesh/lua';
import { expect, test } from 'vitest';
import { ReplyValues } from './reply-values.ts';
import { TextCache } from './text-cache.ts';

test('a value or an argument that no JavaScript string can hold is an error of the script', () => {
  const header = new TextEncoder().encode(`$${2 ** 29}\r\n`);
  expect(() => new ReplyValues().read(header, 0)).toThrow(LuaError);
  expect(() => new TextCache().textOf(header, 0, 2 ** 29)).toThrow('at most 536870888 bytes');
});
