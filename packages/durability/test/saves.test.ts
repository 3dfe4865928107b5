// When a node asks for a save of the records that it is told.

import { SlotSet } from '@slotmesh/crc16-slots';
import { expect, it } from 'vitest';
import { Driver } from './driver.ts';
import { recordOf } from './fixtures.ts';

function other(slot: number) {
  const parts = { leader: 'x', members: 'x', keepers: 'xyc' };
  return recordOf({ ...parts, shard: `s${slot}`, slots: SlotSet.of(slot) });
}

function node(): Driver {
  const c = new Driver('c', { facts: { isOfShard: (id) => 'abc'.includes(id) } });
  c.saves = false;
  return c;
}

const saves = ({ effects }: Driver) => effects.filter(({ kind }) => kind === 'persist').length;

it('saves the news of other shards together, at the next tick', () => {
  const c = node();
  for (let slot = 100; slot < 150; slot++) c.learn(other(slot));
  expect([saves(c), c.machine.needsTicks, c.machine.liveRecords.length]).toEqual([0, true, 51]);
  c.wait(300);
  expect(saves(c)).toBe(1);
});

it.each([
  ['of its own shard', recordOf({ version: 1 })],
  ['with one of its slots', other(5)],
])('saves a record %s at once, whatever follows in the batch', (_what, chosen) => {
  const c = node();
  c.machine.step(0, { kind: 'message', from: 'x', message: { kind: 'tell', chosen } }, c.effects);
  c.learn(other(100));
  expect(saves(c)).toBe(1);
});

it('saves at once if an answer waits for it', () => {
  const c = node();
  c.learn(other(100));
  c.receive('x', { kind: 'ask', chosen: other(100), term: 0 });
  expect(saves(c)).toBe(1);
});

it('sends each node only the new record when it turns the mode on', () => {
  const c = node();
  for (let slot = 100; slot < 150; slot++) c.learn(other(slot));
  c.facts.reachableNodes = () => ['x', 'y'];
  c.machine.begin('new');
  c.wait(100);
  expect(c.sent('tell').map(({ to, chosen }) => `${to} ${chosen.shard}`)).toEqual([
    'x new',
    'y new',
  ]);
});
