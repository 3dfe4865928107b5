// All nodes restart without durable writes, so no replica knows the age of its data.

import { expect, it } from 'vitest';
import { ALWAYS, DurableCluster } from '../support/durable-cluster.ts';

const [PRIMARY, REPLICA] = [0, 3];
const OTHERS = [1, 2, 4, 5];
const NODE_TIMEOUT_MS = 2000;

function afterBlackout(files: object, before?: (cluster: DurableCluster) => void): DurableCluster {
  const directives = { ...files, 'cluster-node-timeout': `${NODE_TIMEOUT_MS}` };
  const cluster = new DurableCluster({ replicas: 1, isOn: false, directives });
  expect([cluster.ask(PRIMARY, 'SET b 1'), cluster.ask(1, 'SET c 1')]).toEqual(['OK', 'OK']);
  cluster.advance(1500);
  before?.(cluster);
  cluster.kill(PRIMARY, REPLICA, ...OTHERS);
  return cluster;
}

const roleOf = (cluster: DurableCluster, node: number) =>
  (cluster.ask(node, 'ROLE') as string[])[0];

it.each([
  ['an append-only file', ALWAYS],
  ['an RDB file', {}],
])('a replica with %s replaces a primary that does not return', (_, files) => {
  const cluster = afterBlackout(files, (one) => one.ask(REPLICA, 'SAVE'));
  cluster.start(REPLICA, ...OTHERS);
  cluster.advance(10 * NODE_TIMEOUT_MS);
  expect(cluster.ask(REPLICA, 'INCR b')).toBe(2);
});

it('so does the replica of a shard without keys', () => {
  const cluster = afterBlackout(ALWAYS, (one) => {
    one.ask(PRIMARY, 'DEL b');
    one.advance(500);
  });
  cluster.start(REPLICA, ...OTHERS);
  cluster.advance(10 * NODE_TIMEOUT_MS);
  expect(cluster.ask(REPLICA, 'INCR b')).toBe(1);
});

it('its data do not age while it waits for the voters', () => {
  const cluster = afterBlackout(ALWAYS);
  cluster.start(REPLICA);
  cluster.advance(30 * NODE_TIMEOUT_MS);
  cluster.start(...OTHERS);
  cluster.advance(6 * NODE_TIMEOUT_MS);
  expect(cluster.ask(REPLICA, 'INCR b')).toBe(2);
});

it.each([1, 1.7])('a primary that starts %d node timeouts after its failure stays', (timeouts) => {
  const cluster = afterBlackout(ALWAYS);
  cluster.start(REPLICA, ...OTHERS);
  cluster.until(() => String(cluster.ask(REPLICA, 'CLUSTER NODES')).includes('master,fail '));
  cluster.advance(timeouts * NODE_TIMEOUT_MS);
  cluster.start(PRIMARY);
  cluster.advance(6 * NODE_TIMEOUT_MS);
  expect(cluster.ask(PRIMARY, 'INCR b')).toBe(2);
});

it('a replica without data does not stand', () => {
  const cluster = afterBlackout({});
  cluster.start(REPLICA, ...OTHERS);
  cluster.advance(10 * NODE_TIMEOUT_MS);
  expect([cluster.ask(REPLICA, 'DBSIZE'), roleOf(cluster, REPLICA)]).toEqual([0, 'slave']);
});

it('a replica with the data of another shard does not stand, although their slot has moved', () => {
  const cluster = afterBlackout(ALWAYS, (one) => {
    one.isolate(4);
    one.ask(1, 'DEL c');
    const move = `CLUSTER SETSLOT ${one.ask(1, 'CLUSTER KEYSLOT c')} NODE ${one.idOf(PRIMARY)}`;
    one.ask(PRIMARY, 'CLUSTER BUMPEPOCH');
    for (const node of [PRIMARY, 2]) expect(one.ask(node, move)).toBe('OK');
    one.advance(500);
    expect(one.ask(4, `CLUSTER REPLICATE ${one.idOf(PRIMARY)}`)).toBe('OK');
  });
  cluster.mendCuts();
  cluster.start(...OTHERS);
  cluster.advance(10 * NODE_TIMEOUT_MS);
  expect([cluster.ask(4, 'DBSIZE'), roleOf(cluster, 4)]).toEqual([1, 'slave']);
});
