import { readFileSync } from 'node:fs';
import { keySlot } from '@slotmesh/crc16-slots';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { downloadEnvironment, hideExtraCertificates } from '../testing/extra-certificates.ts';

it('samples are seeded', () => {
  expect(fc.sample(fc.integer(), 20)).toEqual(fc.sample(fc.integer(), 20));
});

it('byte arrays are equal only with the same bytes and class', () => {
  const bytes = Uint8Array.of(1, 2);
  expect([bytes]).toEqual([Uint8Array.of(0, 1, 2).subarray(1)]);
  for (const other of [Uint8Array.of(1, 3), Uint8Array.of(1), Buffer.from(bytes)]) {
    expect([bytes]).not.toEqual([other]);
  }
});

it('a stack trace has the lines of the sources', async () => {
  const { stack } = await Promise.resolve(5)
    .then(keySlot)
    .catch((error) => error);
  const line = Number(/key-slot\.ts:(\d+)/.exec(stack)[1]);
  const source = new URL('../../packages/crc16-slots/src/key-slot.ts', import.meta.url);
  expect(readFileSync(source, 'utf8').split('\n')[line - 1]).toContain('throw ');
});

it('gives extra certificates only to programs that download', () => {
  const env = { NODE_EXTRA_CA_CERTS: 'company.pem' };
  // Once before each test file.
  hideExtraCertificates(env);
  hideExtraCertificates(env);
  expect(env).not.toHaveProperty('NODE_EXTRA_CA_CERTS');
  expect(downloadEnvironment(env).NODE_EXTRA_CA_CERTS).toBe('company.pem');
});
