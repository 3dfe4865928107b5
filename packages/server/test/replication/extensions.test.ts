// Nodes that differ in their extensions, and values that change while they move.

import { keySlot } from '@slotmesh/crc16-slots';
import { describe, expect, test } from 'vitest';
import { LoneServer } from '../support/lone-server.ts';
import { Machines, NODE_TIMEOUT_MS } from '../support/machines.ts';

const WITHOUT = 'slotmesh-bloom no';
const LACK = /lacks the type MBbloom-- of the extension bf/;
const SLOT = keySlot('b');

describe('a replica without the extension', () => {
  test('makes its primary refuse the write, and stalls if it has missed one', () => {
    const machines = new Machines(['', WITHOUT], 1);
    expect(String(machines.call(0, 'BF.ADD b x'))).toMatch(/replica 10.0.0.1:6379 .* extension bf/);
    expect(machines.call(0, 'SET plain 1')).toBe('OK');
    expect(machines.call(0, 'DBSIZE')).toBe(1);

    machines.stop(1);
    machines.call(0, 'CLIENT KILL TYPE replica');
    expect(machines.call(0, 'BF.ADD b x')).toBe(1);
    machines.start(1, '10.0.0.1');
    machines.time.advance(NODE_TIMEOUT_MS);
    expect(machines.log(0).join()).toContain('writes of an extension that it lacks');
    expect(machines.call(1, 'INFO replication')).toMatch(LACK);
    expect(machines.call(0, 'BF.ADD b y')).toBe(1);

    machines.call(0, 'DEL b');
    machines.time.advance(5 * NODE_TIMEOUT_MS);
    expect(machines.call(1, 'INFO replication')).toContain('master_link_status:up');
  });

  test.each([
    ['', true],
    ['slotmesh-replica-modules "ReJSON bf"', false],
  ])(
    'is dropped by a write during its synchronization, unless it has the module: %s',
    (line, isDropped) => {
      const node = LoneServer.running({ config: `repl-diskless-sync-delay 0\n${line}` });
      const replica = node.connect();
      for (const command of ['REPLCONF capa eof', 'PSYNC ? -1', 'REPLCONF ACK 0']) {
        if (command.includes('ACK')) expect(node.run('BF.ADD b x')).toBe(':1\r\n');
        replica.write(`${command}\r\n`);
        node.time.advance(200);
      }
      expect([replica.isClosed, replica.received.includes('BF.ADD')]).toEqual([
        isDropped,
        !isDropped,
      ]);
    },
  );
});

describe.each([
  ['the target', ['', WITHOUT], LACK],
  ["the target's replica", ['', '', '', WITHOUT], /has not announced the extension bf/],
])('if %s lacks the extension', (_, configs, reason) => {
  test.each([100, 200_000])('both migrations of a filter for %i items fail by name', (capacity) => {
    const machines = new Machines(configs, 2);
    const [source, target] = [0, 1].map((node) => machines.call(node, 'CLUSTER MYID'));
    machines.call(0, `BF.INSERT b CAPACITY ${capacity} ITEMS x`);
    machines.call(0, `CLUSTER MIGRATESLOTS SLOTSRANGE ${SLOT} ${SLOT} NODE ${target}`);
    machines.time.advance(NODE_TIMEOUT_MS);
    expect(String(machines.call(0, 'CLUSTER GETSLOTMIGRATIONS'))).toMatch(reason);
    machines.call(1, `CLUSTER SETSLOT ${SLOT} IMPORTING ${source}`);
    machines.call(0, `CLUSTER SETSLOT ${SLOT} MIGRATING ${target}`);
    expect(String(machines.call(0, 'MIGRATE 10.0.0.1 6379 b 0 500'))).toMatch(reason);
    expect(machines.call(0, 'BF.EXISTS b x')).toBe(1);
    expect(machines.call(1, 'DBSIZE')).toBe(0);
  });
});

test('a large value arrives whole although it changes, and the target saves and synchronizes meanwhile', () => {
  const machines = new Machines(['', '', '', ''], 2);
  const target = machines.call(1, 'CLUSTER MYID');
  machines.call(0, 'BF.RESERVE b 0.01 3000000');
  machines.call(0, `CLUSTER MIGRATESLOTS SLOTSRANGE ${SLOT} ${SLOT} NODE ${target}`);
  machines.time.advanceUntil(
    () => machines.server(1).keyspace.databases[0].countInSlot(SLOT) > 0,
    1000,
  );
  expect(machines.call(1, 'SAVE')).toBe('OK');
  expect(machines.call(0, 'BF.ADD b x')).toBe(1);
  machines.call(2, `CLUSTER REPLICATE ${target}`);
  machines.time.advance(2 * NODE_TIMEOUT_MS);
  for (const node of [1, 2, 3])
    expect(machines.call(node, 'BF.MEXISTS b x y', ['READONLY'])).toEqual([1, 0]);
});

test('a script that meets a moved key takes its edits back', () => {
  const machines = new Machines(['', ''], 2);
  machines.call(0, 'BF.RESERVE b 0.01 100000');
  machines.call(0, `CLUSTER SETSLOT ${SLOT} MIGRATING ${machines.call(1, 'CLUSTER MYID')}`);
  const script = "redis.call('BF.ADD', KEYS[1], 'x') return redis.call('GET', '{b}moved')";
  expect(String(machines.call(0, ['EVAL', script, '1', 'b']))).toContain('TRYAGAIN');
  expect(machines.call(0, 'BF.EXISTS b x')).toBe(0);
});
