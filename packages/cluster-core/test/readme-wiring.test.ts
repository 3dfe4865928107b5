// Runs the code with which the README of failover joins that machine with gossip, without this package.

import { readFileSync } from 'node:fs';
import { SlotSet } from '@slotmesh/crc16-slots';
import { Failover, factsWithoutData } from '@slotmesh/failover';
import { Gossip, type GossipEffect, type GossipInput } from '@slotmesh/gossip';
import { seededRandom } from '@slotmesh/machine';
import { type LinkId, Topology } from '@slotmesh/topology';
import { expect, it } from 'vitest';

const readme = readFileSync(new URL('../../failover/README.md', import.meta.url), 'utf8');
const code = /### With gossip.*?```js\n(.*?)```/s.exec(readme)?.[1];
const { turn, viaGossip } = new Function(`${code}; return { turn, viaGossip };`)();
const host = '127.0.0.1';
const addressOf = (port: number) => ({ host, port, altPort: 0, busPort: port });

function makeNode(port: number, nowMs: number, seed: number) {
  const id = String(port).repeat(40);
  const topology = new Topology({ id, address: addressOf(port), createdMs: nowMs });
  const data = { offset: 900 };
  const facts = { ...factsWithoutData, replicationOffset: () => data.offset };
  const random = seededRandom(port, seed);
  const parts = { topology, nowMs, random, facts, options: { nodeTimeoutMs: 2000 } };
  const [gossip, failover] = [new Gossip(parts), new Failover(parts)];
  const [inbox, effects]: [GossipInput[], GossipEffect[]] = [[], []];
  const links = new Map<LinkId, { inbox: GossipInput[]; link: LinkId }>();
  return { id, port, topology, data, gossip, failover, inbox, effects, links };
}

it.each([1, 2, 3])('elects the replica with more data, then fails over gracefully (%i)', (seed) => {
  let nowMs = 1_700_000_000_000;
  let lastInbound = -1;
  const nodes = [1, 2, 3, 4, 5].map((port) => makeNode(port, nowMs, seed));
  const [first, voter, , behind, ahead] = nodes;

  function carryOut({ inbox, links }: typeof first, effect: GossipEffect): void {
    if (effect.kind === 'send') {
      const end = links.get(effect.link);
      end?.inbox.push({ kind: 'message', link: end.link, message: effect.message });
    }
    if (effect.kind !== 'connect') return;
    const peer = nodes.find(({ port }) => port === effect.address.busPort);
    if (peer === undefined) return;
    lastInbound += 2;
    const [link, inbound] = [effect.link, lastInbound as LinkId];
    links.set(link, { inbox: peer.inbox, link: inbound });
    peer.links.set(inbound, { inbox, link });
    inbox.push({ kind: 'linkUp', link, remoteHost: host, localHost: host });
    peer.inbox.push({ kind: 'linkUp', link: inbound, remoteHost: host, localHost: host });
  }

  function run(ms: number): void {
    for (const endMs = nowMs + ms; nowMs < endMs; nowMs += 100) {
      for (const node of nodes) {
        const inputs = [...node.inbox.splice(0), { kind: 'tick' }];
        turn(nowMs, node.gossip, node.failover, inputs, node.effects);
        for (const effect of node.effects.splice(0)) carryOut(node, effect);
      }
    }
  }

  const sinkOf = (node: typeof first) => viaGossip(nowMs, node.gossip, node.effects);
  const owner = () => voter.topology.idOf(voter.topology.ownerOf(0));
  nodes.forEach(({ topology, gossip }, slot) => {
    if (slot < 3) topology.assignSlots(SlotSet.of(slot), topology.self);
    if (slot > 0) gossip.meet(nowMs, addressOf(first.port));
  });
  run(8000);
  behind.data.offset = 100;
  for (const node of [behind, ahead]) {
    node.failover.replicate(node.topology.find(first.id), sinkOf(node));
  }
  run(5000);
  nodes.shift();
  run(15_000);
  expect(owner()).toBe(ahead.id);

  behind.data.offset = 900;
  behind.failover.failover(nowMs, 'graceful', sinkOf(behind));
  run(3000);
  expect(owner()).toBe(behind.id);
});
