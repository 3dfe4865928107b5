// Compares keySlot with CLUSTER KEYSLOT of redis-server.

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { askInResp3 } from '../../../scripts/testing/clients/test-client.ts';
import { describeWithRedis, startRedis, useServer } from '../../../scripts/testing/real-redis.ts';
import { keySlot } from '../src/index.ts';

const SEED = 20261120;

/** Asks the server for the slots of all keys at once. */
function askSlots(port: number, keys: readonly Uint8Array[]): Promise<unknown[]> {
  const commands = keys.map((key) => ['CLUSTER', 'KEYSLOT', key]);
  return askInResp3(port, commands);
}

describeWithRedis('a real server', () => {
  const server = useServer(() => startRedis({ cluster: true }));

  const heavy = fc.array(
    fc.oneof(
      { arbitrary: fc.constantFrom('{', '}'), weight: 3 },
      { arbitrary: fc.string({ unit: 'binary', minLength: 1, maxLength: 3 }), weight: 2 },
    ),
    { maxLength: 12 },
  );
  const braced = heavy.map((parts) => parts.join(''));
  const units = fc.oneof(fc.nat(0x7f), fc.nat(0xffff), fc.integer({ min: 0xd800, max: 0xdfff }));
  const surrogates = fc
    .array(units, { maxLength: 16 })
    .map((codes) => String.fromCharCode(...codes));

  it.each([
    ['text', fc.string({ unit: 'grapheme', maxLength: 40 }), 4000],
    ['text with many braces', braced, 8000],
    ['text with lone surrogates', surrogates, 4000],
  ])('agrees on %s', async (_, key, count) => {
    const keys = fc.sample(key, { seed: SEED, numRuns: count });
    const bytes = keys.map((text) => Buffer.from(text, 'utf8'));
    const slots = await askSlots(server.port, bytes);
    expect(keys.map((text) => keySlot(text))).toEqual(slots);
    expect(bytes.map((key) => keySlot(new Uint8Array(key)))).toEqual(slots);
  });

  it('agrees on bytes, also with many braces', async () => {
    const byte = fc.nat(255);
    const brace = fc.constantFrom(0x7b, 0x7d);
    const keys = [
      ...fc.sample(fc.uint8Array({ maxLength: 60 }), { seed: SEED, numRuns: 4000 }),
      ...fc.sample(fc.array(fc.oneof(byte, brace), { maxLength: 24 }), {
        seed: SEED,
        numRuns: 4000,
      }),
    ].map((key) => Uint8Array.from(key));
    expect(keys.map((key) => keySlot(key))).toEqual(await askSlots(server.port, keys));
  });
});
