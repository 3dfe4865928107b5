// The older members of the table and of the machines.

import { Gossip, type GossipEffect } from '@slotmesh/gossip';
import { seededRandom } from '@slotmesh/machine';
import { NO_NODE, Topology } from '@slotmesh/topology';
import { expect, it } from 'vitest';
import {
  ClusterCore,
  type ClusterEffect,
  clusterDefaults,
  recoverySilenceMsMax,
  recoveryWaitMsMax,
} from '../src/index.ts';

const nowMs = 1_700_000_000_000;
const id = 'a'.repeat(40);

function parts() {
  const address = { host: '10.0.0.1', port: 7000, altPort: 0, busPort: 17000 };
  const facts = {
    keyCountInSlot: () => 0,
    keyCount: () => 0,
    replicationOffset: () => 0,
    primaryLinkUp: () => false,
    lastPrimaryInteractionMs: () => null,
    isLoading: () => false,
  };
  const topology = new Topology({ id, address, createdMs: nowMs });
  return { topology, options: clusterDefaults, random: seededRandom(1), facts, nowMs };
}

it('steps down for keepSilent', () => {
  const owner = parts();
  new ClusterCore(owner).execute(nowMs, { kind: 'addSlots', slots: [1] }, { push() {} });
  const gossip = new Gossip(owner);
  const effects: GossipEffect[] = [];
  expect([gossip.isSilent(nowMs), gossip.mayServe(nowMs)]).toEqual([false, true]);
  gossip.keepSilent(nowMs + 1000);
  expect([gossip.isSilent(nowMs), gossip.mayServe(nowMs)]).toEqual([true, false]);
  gossip.settle(nowMs, effects);
  expect(gossip.hasSteppedDown).toBe(true);
  expect(recoverySilenceMsMax(1000)).toBe(recoveryWaitMsMax(1000));
});

it('finds rows for guess', () => {
  const { topology } = parts();
  const rows = new Int32Array([9, 9]);
  topology.guess([{ node: id }, { node: 'b'.repeat(40) }], rows);
  expect([...rows]).toEqual([topology.self, NO_NODE]);
});

it.each([
  [false, ['notice', 'persist']],
  [true, ['persist', 'notice']],
])('orders the first batch of a lone node as each release did; tick: %s', (ticks, kinds) => {
  const core = new ClusterCore(parts());
  const effects: ClusterEffect[] = [];
  core.execute(nowMs, { kind: 'addSlots', slots: [...Array(16384).keys()] }, effects);
  if (ticks) core.step(nowMs + 100, { kind: 'tick' }, effects);
  core.settle(nowMs + 100, effects);
  expect(effects.map(({ kind }) => kind)).toEqual(kinds);
  expect(core.isSilent(nowMs)).toBe(false);
});
