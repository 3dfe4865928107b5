// The last step of an atomic migration, at the source and at the target.

import { SlotSet } from '@slotmesh/crc16-slots';
import { expect, it } from 'vitest';
import { id, TestNode } from './support.ts';

const SLOTS = SlotSet.parse('0-9');

/** A primary with slots 0 to 99 and config epoch 5, which knows another one with 100 to 199 and config epoch 6. */
function twoPrimaries(): TestNode {
  const node = new TestNode({ lease: false });
  const { topology } = node;
  const other = node.add('o');
  topology.assignSlots(SlotSet.parse('0-99'), topology.self);
  topology.assignSlots(SlotSet.parse('100-199'), other);
  topology.setConfigEpoch(topology.self, 5);
  topology.setConfigEpoch(other, 6);
  return node;
}

function takeSlots(node: TestNode, slots: string, sourceEpoch: number): string {
  const command = { slots: SlotSet.parse(slots), sourceId: id('o'), sourceEpoch };
  return node.execute({ kind: 'takeSlots', ...command }).text;
}

it('the source takes no new config epoch until the target has answered', () => {
  const node = twoPrimaries();
  node.execute({ kind: 'startHandover', slots: SLOTS });
  expect(node.execute({ kind: 'bumpEpoch' }).text).toBe('STILL 5');
  expect(takeSlots(node, '100-109', 6)).toMatch(/handing slots over/);
  node.execute({ kind: 'endHandover', slots: SLOTS, isTargetLost: false });
  expect(node.execute({ kind: 'bumpEpoch' }).text).toBe('BUMPED 7');
});

it('a handover ends also while nodes.conf cannot be saved', () => {
  const node = twoPrimaries();
  node.execute({ kind: 'startHandover', slots: SLOTS });
  node.input({ kind: 'saveFailed', reason: 'disk full' });
  node.execute({ kind: 'endHandover', slots: SLOTS, isTargetLost: false });
  node.input({ kind: 'saved' });
  expect(node.execute({ kind: 'bumpEpoch' }).text).toBe('BUMPED 7');
});

it('a claim that was decided before the node became a replica changes nothing', () => {
  const node = twoPrimaries();
  const { topology } = node;
  topology.unassignSlots(SlotSet.parse('0-99'));
  expect(node.execute({ kind: 'replicate', id: id('o') }).text).toBe('OK');
  node.core.claimSlots(SLOTS);
  expect(topology.slotsOf(topology.self).count).toBe(0);
  expect(topology.configEpochOf(topology.self)).toBe(5);
});

it('the source beats any claim of a target that is lost', () => {
  const node = twoPrimaries();
  node.execute({ kind: 'startHandover', slots: SLOTS });
  node.execute({ kind: 'endHandover', slots: SLOTS, isTargetLost: true });
  expect(node.topology.configEpochOf(node.topology.self)).toBeGreaterThan(6 + 2);
});

it('the target beats the config epoch that the source names, though it has not heard of it', () => {
  const node = twoPrimaries();
  expect(takeSlots(node, '100-109', 20)).toBe('OK');
  const { topology } = node;
  expect(String(topology.slotsOf(topology.self))).toBe('0-109');
  expect(topology.configEpochOf(topology.self)).toBeGreaterThan(20);
});

it('the target takes only slots that the source owns', () => {
  const node = twoPrimaries();
  expect(takeSlots(node, '99-109', 6)).toMatch(/no longer owned/);
  expect(String(node.topology.slotsOf(node.topology.self))).toBe('0-99');
});
