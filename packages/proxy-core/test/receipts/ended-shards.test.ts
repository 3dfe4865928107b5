// A link breaks after the durable writes of its shard have ended.

import { textOf } from '@slotmesh/resp/internal';
import { describe, expect, it } from 'vitest';
import { durableShard, FILES, sendLines } from '../support/durable-shard.ts';
import { shown } from '../support/operator.ts';
import { VirtualProxy } from '../support/virtual-proxy.ts';

const LOST = '-ERR connection to the node lost, the command may have been executed';

/** The proxy's present connections to node 0 lose all replies. Returns what breaks them. */
function loseReplies({ cluster, proxy }) {
  const { network } = cluster;
  const ends = [...network.sockets].filter(
    ({ localAddress, peer }) =>
      localAddress === proxy.address && peer.localAddress === cluster.nodes[0].address,
  );
  const send = network.send.bind(network);
  network.send = (to, item) => (ends.includes(to) && item.kind === 'data') || send(to, item);
  return () => {
    for (const end of ends) network.break(end, [end, end.peer]);
  };
}

function turnOff({ cluster }) {
  expect(cluster.call(0, 'CLUSTER', 'DURABLE', 'OFF')).toBe('OK');
  cluster.advance(1200);
  expect(textOf(cluster.call(0, 'CLUSTER', 'DURABLE', 'STATUS')[1])).toBe('off');
}

function twoShards() {
  const options = { primaries: 2, replicas: 2, directives: FILES };
  const scene = new VirtualProxy({}, options, (cluster) => {
    for (const node of [0, 1]) expect(cluster.call(node, 'CLUSTER', 'DURABLE', 'ON')).toBe('OK');
    cluster.advance(5000);
  });
  scene.cluster.advance(100);
  return scene;
}

function giveAllSlots({ cluster }) {
  const target = textOf(cluster.call(1, 'CLUSTER', 'MYID'));
  const move = ['MIGRATESLOTS', 'SLOTSRANGE', '0', '8191', 'NODE', target];
  expect(cluster.call(0, 'CLUSTER', ...move)).toBe('OK');
  cluster.advance(1200);
  expect(cluster.call(1, 'CLUSTER', 'COUNTKEYSINSLOT', '3300')).toBe(1);
}

describe.each([
  ['the mode is turned off', durableShard, turnOff],
  ['the shard has given away its last slot', twoShards, giveAllSlots],
])('after %s', (_, make, end) => {
  it('a write that has run gets its reply, and runs once', () => {
    const scene = make();
    const client = scene.connect();
    expect(client.call('INCR', 'b')).toBe(1);
    const breakLinks = loseReplies(scene);
    sendLines(scene, client, ['INCR b']);
    end(scene);
    expect(client.received).toEqual([]);
    breakLinks();
    expect([shown(client.next()), client.call('INCR', 'b')]).toEqual([2, 3]);
  });
});

it('a primary that loses its term as it gives a slot away confirms no write that stays behind', () => {
  const scene = twoShards();
  const { cluster } = scene;
  const client = scene.connect();
  expect(client.call('INCR', 'b')).toBe(1);
  const { durable } = cluster.nodes[0].server.cluster;
  const { machine } = durable;
  const settle = machine.settle.bind(machine);
  machine.settle = (...args) => {
    settle(...args);
    if (machine.proposal?.move && machine.proposal.term === 1) machine.noteTerm(2);
  };
  const target = textOf(cluster.call(1, 'CLUSTER', 'MYID'));
  const move = ['MIGRATESLOTS', 'SLOTSRANGE', '3300', '3300', 'NODE', target];
  expect(cluster.call(0, 'CLUSTER', ...move)).toBe('OK');
  cluster.time.advanceUntil(() => !machine.isLeading, 5000);
  client.send('INCR', 'b');
  cluster.advance(3000);
  expect(cluster.call(1, 'CLUSTER', 'COUNTKEYSINSLOT', '3300')).toBe(1);
  expect([shown(client.next()), client.call('INCR', 'b')]).toEqual([2, 3]);
});

it('a write that the node has refused after the end is sent again', () => {
  const scene = durableShard();
  const client = scene.connect();
  expect(client.call('INCR', 'b')).toBe(1);
  const breakLinks = loseReplies(scene);
  turnOff(scene);
  sendLines(scene, client, ['INCR b']);
  breakLinks();
  expect([shown(client.next()), client.call('INCR', 'b')]).toEqual([2, 3]);
});

it('a pop that was blocked at the end takes one element', () => {
  const scene = durableShard();
  const { cluster } = scene;
  const worker = scene.connect();
  sendLines(scene, worker, ['BLPOP jobs 0']);
  const breakLinks = loseReplies(scene);
  turnOff(scene);
  cluster.call(0, 'RPUSH', 'jobs', 'first', 'second');
  breakLinks();
  expect(worker.next()).toEqual(['jobs', 'first']);
  expect(cluster.call(0, 'LLEN', 'jobs')).toBe(1);
});

it('the proxy does not guess if that node has restarted', () => {
  const scene = twoShards();
  const client = scene.connect();
  expect(client.call('INCR', 'b')).toBe(1);
  loseReplies(scene);
  sendLines(scene, client, ['INCR b']);
  giveAllSlots(scene);
  scene.cluster.nodes[0].kill();
  scene.cluster.nodes[0].start();
  expect([shown(client.next()), client.call('INCR', 'b')]).toEqual([LOST, 3]);
});
