// The example of docs/internals/adding-a-type.md on whole servers.

import { keySlot } from '@slotmesh/crc16-slots';
import { describe, expect, test } from 'vitest';
import { DataTypes } from '../../../commands/src/data/registry/data-type.ts';
import { servedCommands } from '../../../commands/src/served-commands.ts';
import { COLLECTION_TYPES } from '../../../commands/src/types/index.ts';
import { STRING_TYPE } from '../../../commands/src/types/strings/string-type.ts';
import { HIGHSCORE_TYPE } from '../../../commands/test/support/highscore-type.ts';
import { Machines, NODE_TIMEOUT_MS } from '../support/machines.ts';

const served = servedCommands(new DataTypes(STRING_TYPE, [...COLLECTION_TYPES, HIGHSCORE_TYPE]));
const [SOURCE, TARGET, SOURCE_REPLICA, TARGET_REPLICA] = [0, 1, 2, 3];
/** By keys of one slot of the source. The large value is saved and moved in slices. */
const PLAYERS = { '{b}small': 'ada', '{b}large': 'bob '.repeat(30_000) };
const SLOT = keySlot('b');

function filled(config = '', count = 4): Machines {
  const machines = new Machines(Array(count).fill(config), 2, { instruments: { served } });
  for (const [key, player] of Object.entries(PLAYERS)) {
    expect(machines.call(SOURCE, ['HIGHSCORE.OFFER', key, '2.5', player])).toBe(1);
  }
  return machines;
}

function expectPlayers(machines: Machines, ...nodes: number[]): void {
  machines.time.advance(NODE_TIMEOUT_MS);
  for (const node of nodes) {
    for (const [key, player] of Object.entries(PLAYERS)) {
      expect(machines.call(node, ['HIGHSCORE.PLAYER', key], ['READONLY'])).toBe(player);
    }
  }
}

describe('a type that is only registered', () => {
  test.each([
    ['an RDB file', ''],
    ['the commands of an append-only file', 'appendonly yes\naof-use-rdb-preamble no'],
  ])('survives a restart from %s', (_, config) => {
    // Without a replica, the primary has only its files.
    const machines = filled(config, 2);
    if (config !== '') expect(machines.call(SOURCE, 'BGREWRITEAOF')).toMatch(/started/);
    machines.time.advance(NODE_TIMEOUT_MS);
    machines.stop(SOURCE);
    machines.start(SOURCE, `10.0.0.${SOURCE}`);
    expectPlayers(machines, SOURCE);
  });

  test('reaches a replica by the stream, and another one by a snapshot', () => {
    const machines = filled();
    const id = machines.call(SOURCE, 'CLUSTER MYID');
    expect(machines.call(TARGET_REPLICA, `CLUSTER REPLICATE ${id}`)).toBe('OK');
    expectPlayers(machines, SOURCE_REPLICA, TARGET_REPLICA);
  });

  test('moves key by key', () => {
    const machines = filled();
    const [source, target] = [SOURCE, TARGET].map((node) => machines.call(node, 'CLUSTER MYID'));
    const migrate = ['MIGRATE', `10.0.0.${TARGET}`, '6379', '', '0', '500', 'KEYS'];
    const replies = [
      machines.call(TARGET, `CLUSTER SETSLOT ${SLOT} IMPORTING ${source}`),
      machines.call(SOURCE, `CLUSTER SETSLOT ${SLOT} MIGRATING ${target}`),
      machines.call(SOURCE, [...migrate, ...Object.keys(PLAYERS)]),
      machines.call(TARGET, `CLUSTER SETSLOT ${SLOT} NODE ${target}`),
    ];
    expect(replies).toEqual(['OK', 'OK', 'OK', 'OK']);
    expectPlayers(machines, TARGET, TARGET_REPLICA);
  });

  test('moves atomically', () => {
    const machines = filled();
    const target = machines.call(TARGET, 'CLUSTER MYID');
    const command = `CLUSTER MIGRATESLOTS SLOTSRANGE ${SLOT} ${SLOT} NODE ${target}`;
    expect(machines.call(SOURCE, command)).toBe('OK');
    expectPlayers(machines, TARGET, TARGET_REPLICA);
    expect(machines.call(SOURCE, 'DBSIZE')).toBe(0);
  });
});
