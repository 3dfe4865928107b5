// A server has its own copy of this package, possibly of another release, so it relies on these plain shapes.
// The tests of `commands` and `server` run whole extensions.

import { expect, it } from 'vitest';
import { arg, CommandError, reply } from '../src/index.ts';

it('declares arguments as plain data', () => {
  const pairs = arg.many(arg.group({ key: arg.writableKey(), by: arg.integer({ min: 0 }) }));
  const args = { key: { kind: 'key', isWritable: true }, by: { kind: 'integer', min: 0 } };
  expect(pairs).toStrictEqual({ kind: 'many', of: { kind: 'group', args } });
  expect(arg.key()).toStrictEqual({ kind: 'key', isWritable: false });
  expect(arg.flag('NX')).toStrictEqual({ kind: 'option', word: 'NX', of: null });
});

it('leaves the items of a streamed array unread', () => {
  const items = [1, 2].values();
  expect(reply.array(2, items)).toMatchObject({ kind: 'array', length: 2 });
  expect([...items]).toEqual([1, 2]);
});

it('marks an error for the client with a code', () => {
  expect(new CommandError('ERR no')).toMatchObject({ code: 'COMMAND_ERROR', message: 'ERR no' });
});
