// Replies and errors in the forms of other clients.

import { keyForSlot, SlotSet } from '@slotmesh/crc16-slots';
import { ReplyError } from '@slotmesh/resp';
import { expect, it } from 'vitest';
import { readReply } from '../../src/coordinator/caller-replies.ts';
import { type ClusterReply, MigrationCoordinator, NoReply, PeerIdentity } from '../../src/index.ts';
import { FakeCluster } from './fake-cluster.ts';

const MOVE = [{ from: 'a', to: 'b', slots: SlotSet.of(0) }];
const KEYS = ['x', 'y', 'z'].map((name) => keyForSlot(0, name));

const coordinator = () =>
  new MigrationCoordinator({
    seeds: [{ host: '127.0.0.1', port: 1 }],
    keysPerMigrate: 2,
    patienceMs: 1000,
  });

function clusterWithKeys(): FakeCluster {
  const cluster = new FakeCluster(['a', 'b'], MOVE[0].slots);
  for (const key of KEYS) cluster.node('a').keys.set(key, 'value');
  return cluster;
}

it.each<[unknown]>([
  [new Error('Command timed out')],
  [new Error('LOADING wait')],
  [null],
  [''],
  ['QUEUED'],
  [{}],
  [[null]],
  [false],
])('moves all keys if any one step gets %o', (reply) => {
  const clean = clusterWithKeys();
  clean.run(coordinator().move(MOVE));
  const steps = clean.log.flatMap((line, i) =>
    /KEYSINSLOT|SETSLOT|MIGRATE/.test(line) ? [i + 1] : [],
  );
  expect(steps.length).toBeGreaterThan(10);
  for (const step of steps) {
    const cluster = clusterWithKeys();
    cluster.before = () => (cluster.log.length === step ? (reply as ClusterReply) : undefined);
    expect(cluster.run(coordinator().move(MOVE)).outcome).toBe('done');
    cluster.gossip();
    expect([...cluster.node('b').keys.keys()], clean.log[step - 1]).toEqual(KEYS);
    expect(cluster.openSlots).toBe('');
  }
});

it.each<[string, ClusterReply, string]>([
  ['GETKEYSINSLOT', 0, 'its reply is not understood'],
  ['GETKEYSINSLOT', ['\ufffd'], 'let the client return bytes'],
  ['DUMP', '\ufffd', 'let the client return bytes'],
])('fails without a loss if %s always gets %j', (command, reply, message) => {
  const cluster = clusterWithKeys();
  if (command === 'DUMP') cluster.node('b').keys.set(KEYS[0], 'other');
  cluster.before = (line) => (line.includes(command) ? reply : undefined);
  expect(() => cluster.run(coordinator().move(MOVE))).toThrow(message);
  expect(KEYS.map((key) => cluster.get(key))).toEqual(KEYS.map(() => 'value'));
});

it('plans no repair without knowing which atomic migrations run', () => {
  const cluster = clusterWithKeys();
  cluster.before = (line) => (line === 'INFO server' ? new NoReply('reset') : undefined);
  expect(() => cluster.run(coordinator().readViews())).toThrow('does not answer INFO server');
});

it('does not take an old atomic migration for the one that it has failed to start', () => {
  const cluster = clusterWithKeys();
  const old = ['name', 'old', 'operation', 'EXPORT', 'slot_ranges', '0-0', 'state', 'success'];
  cluster.before = (line) => {
    if (line.startsWith('INFO')) return 'valkey_version:9.1.0';
    if (!/MIGRAT(ESLOTS|IONS)/.test(line)) return undefined;
    return cluster.log.at(-2)?.includes('MIGRATESLOTS') ? [old] : new NoReply('reset');
  };
  const atomic = new MigrationCoordinator({
    seeds: [{ host: '127.0.0.1', port: 1 }],
    patienceMs: 0,
  });
  expect(() => cluster.run(atomic.move(MOVE))).toThrow('does not answer CLUSTER MIGRATESLOTS');
});

it('refuses an answer that lacks replies', () => {
  const task = coordinator().move(MOVE);
  task.next();
  expect(() => task.next({ nowMs: 0, replies: [] })).toThrow('one reply for each');
});

it('tells the refusal of a node from the failure of a client', () => {
  expect(readReply(new Error('NOPERM no'), [])).toBeInstanceOf(ReplyError);
  const check = new PeerIdentity().check([{ node: 'a' }]);
  check.next();
  expect(check.next(new Error('TLS failed') as never).value).toEqual(new NoReply('TLS failed'));
});
