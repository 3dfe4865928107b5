// The tool's readers, with a handmade file of Redis 8.12.

import { SlotSet } from '@slotmesh/crc16-slots';
import { expect, it } from 'vitest';
import { payloadOf } from '../../../rdb/test/support/handmade.ts';
import { BODIES, fileOf, ITEMS, moduleData } from '../../../rdb/test/support/newer.ts';
import { KeyCommands } from '../../src/backup/key-commands.ts';
import { RdbCensus } from '../../src/backup/rdb-census.ts';
import { fileKeys } from '../../src/import/file-keys.ts';
import { ValueDigest } from '../../src/import/value-digest.ts';

const FILE = fileOf('REDIS0017', moduleData('ft_index0'), ITEMS, moduleData('Vk-Search'));

it('gives a hash with a template the digest of the plain hash', () => {
  const [plain, packed, array] = [...fileKeys([FILE])].flat().map(({ digest }) => digest);
  const ofPayloads = BODIES.map((body) => new ValueDigest().ofPayload(payloadOf(body, 17)));
  expect([packed, array, ...ofPayloads]).toEqual(Array(6).fill(plain));
});

it('counts the keys, and names the search indexes', () => {
  const census = new RdbCensus(SlotSet.ALL);
  census.push(FILE);
  census.end();
  expect([census.keys, ...census.skipped]).toEqual([
    5,
    'the search index "books" and 2 more',
    'the search indexes of valkey-search',
  ]);
});

it('restores a hash with a template by HSET', () => {
  const [{ commands }] = new KeyCommands({ slots: SlotSet.ALL, skip: 0, version: 10 }).batches(
    FILE,
  );
  const lines = commands.map(({ command }) =>
    command.map((word) => Buffer.from(word as string)).join(' '),
  );
  for (const key of ['packed', 'array']) expect(lines).toContain(`HSET ${key} age 42 name Ada`);
});
