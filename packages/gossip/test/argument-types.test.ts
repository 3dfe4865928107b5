// Calls that only plain JavaScript can make.

import { seededRandom } from '@slotmesh/machine';
import { Topology } from '@slotmesh/topology';
import { expect, test } from 'vitest';
import { Gossip, type GossipEffect } from '../src/index.ts';

const address = { host: '127.0.0.1', port: 7000, altPort: 0, busPort: 17000 };

function gossipWith(change: object): Gossip {
  const topology = new Topology({ id: 'a'.repeat(40), address, createdMs: 1 });
  return new Gossip({ topology, nowMs: 1, random: seededRandom(1), ...change });
}

test.each([
  ['random must be an object with uint32() and below(limit)', { random: Math.random }],
  ['secrets must be an object with uint32() and below(limit)', { secrets: Math.random }],
])('%s', (message, change) => {
  expect(() => gossipWith(change)).toThrow(message);
});

test('connects to a node although it was made without nowMs', () => {
  const gossip = gossipWith({ nowMs: undefined });
  const effects: GossipEffect[] = [];
  gossip.meet(1, { ...address, busPort: 17001 });
  gossip.step(101, { kind: 'tick' }, effects);
  expect(effects).toMatchObject([{ kind: 'connect' }]);
});

test('tell sends the epoch that it is given', () => {
  const gossip = gossipWith({});
  const effects: GossipEffect[] = [];
  const peer = { id: 'b'.repeat(40), address: { ...address, busPort: 17001 }, createdMs: 1 };
  const node = gossip.topology.addNode(peer);
  gossip.step(101, { kind: 'tick' }, effects);
  const link = gossip.topology.outboundLink(node);
  gossip.step(
    102,
    { kind: 'linkUp', link, localHost: '127.0.0.1', remoteHost: '127.0.0.1' },
    effects,
  );
  gossip.tell(103, node, 'failoverAuthAck', 0, effects, 7);
  expect(effects.at(-1)).toMatchObject({ message: { header: { currentEpoch: 7 } } });
});

test('meet takes the usual bus port if none is given, and refuses a text', () => {
  const gossip = gossipWith({});
  const effects: GossipEffect[] = [];
  gossip.meet(1, { host: '127.0.0.1', port: 7001 } as never);
  gossip.step(101, { kind: 'tick' }, effects);
  expect(effects).toMatchObject([{ kind: 'connect', address: { altPort: 0, busPort: 17001 } }]);
  expect(() => gossip.meet(101, '127.0.0.1:7001' as never)).toThrow('an address must be { host');
});
