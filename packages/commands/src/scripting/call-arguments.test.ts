import { keySlot } from '@slotmesh/crc16-slots';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { latin1Bytes, latin1Of } from '../bytes/bytes.ts';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import { CallArguments, CallSite } from './call-arguments.ts';

/** Few texts, so that they come again. The long ones fill the pool, or exceed it. */
const text = fc.constantFrom('', 'a', 'b', '1', '{a}\xff', 'x'.repeat(9000), 'y'.repeat(70_000));
const step = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({
      site: fc.nat(2),
      values: fc.oneof(
        fc.array(fc.oneof(text, fc.constantFrom(1, 0.5)), { minLength: 1, maxLength: 4 }),
        fc.array(fc.constantFrom('a', 'b'), { minLength: 60, maxLength: 70 }),
      ),
    }),
  },
  fc.record({ key: text }),
  fc.record({ scriptBytes: fc.constantFrom(100, 1e7) }),
);

it('gives each call its own arguments and slots, whatever was called before', () => {
  const slotOf = (key: string): number => keySlot(latin1Bytes(key));
  fc.assert(
    fc.property(fc.array(step, { size: 'medium' }), (steps) => {
      const calls = new CallArguments();
      const sites = [new CallSite('GET'), new CallSite('HSET'), new CallSite(null)];
      for (const one of steps) {
        if ('scriptBytes' in one) calls.scriptEnded(one.scriptBytes);
        else if ('key' in one) {
          calls.expectKey(one.key, new CommandBuffer().begin(one.key), 0, slotOf(one.key));
        } else {
          const { name } = sites[one.site];
          const expected = [
            ...(name === null ? [] : [name]),
            ...Array.from<unknown, string>(one.values, String),
          ];
          const command = calls.commandOf(sites[one.site], one.values)!;
          const texts = Array.from({ length: command.count }, (_, i) => latin1Of(command, i));
          expect(texts).toEqual(expected);
          expect(texts.map((_, i) => calls.slotOf(command, i))).toEqual(expected.map(slotOf));
        }
      }
    }),
    { numRuns: 50 },
  );
});

it('refuses values that are neither strings nor numbers, also where a string was before', () => {
  const calls = new CallArguments();
  const site = new CallSite('GET');
  expect(calls.commandOf(site, ['key'])).not.toBeNull();
  for (const value of [undefined, true]) expect(calls.commandOf(site, [value])).toBeNull();
});
