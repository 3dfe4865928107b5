// What a node makes of records that reach it out of order. The shard `s` has given the slots 0-9 to the shard `t`.

import { SlotSet } from '@slotmesh/crc16-slots';
import { expect, it } from 'vitest';
import { Durability, parseMessage } from '../src/index.ts';
import { factsOf } from './fixtures.ts';

const SOURCE_BEFORE = 's:1:1:0:a:on:0-9:a/1:a,b,c::s:0:';
const SOURCE_AFTER = 's:1:2:5:b:on::b/1:a,b,c::s:2:';
const SOURCE_OFF = 's:1:2:6:b:off::b/1:a,b,c::s:2:';
const TARGET_AFTER = 't:2:1:3:c:on:0-19:c/1:a,b,c::t:1:';

/** The primary `a`, which was away and owns these slots by its own table. `r` is its replica. */
function afterHearing(slots: string, ...records: string[]): Durability {
  const machine = new Durability({
    nowMs: 0,
    saved: [],
    options: { memberTimeoutMs: 1000, downAfterMs: 15_000, replicasMin: 0 },
    facts: factsOf('a', {
      self: () => ({ node: 'a', dataId: '1' }),
      slots: () => SlotSet.parse(slots),
      isOfShard: (node) => node === 'a' || node === 'r',
    }),
  });
  for (const record of records) {
    machine.step(0, { kind: 'message', from: 'b', message: parseMessage(`tell=${record}`)! }, []);
    machine.settle(0, []);
  }
  return machine;
}

it.each([
  [[SOURCE_AFTER]],
  [[SOURCE_OFF]],
  [[SOURCE_AFTER, SOURCE_OFF]],
  [[TARGET_AFTER]],
  [[TARGET_AFTER, SOURCE_OFF]],
])('keeps a stale source from answering after %j', (news) => {
  const machine = afterHearing('0-9', SOURCE_BEFORE, ...news);
  expect([machine.holdsReplies, machine.safeOffset]).toEqual([true, -1]);
});

it('leaves a stale record the slots that have not moved', () => {
  const machine = afterHearing('0-9 50', SOURCE_BEFORE.replace('0-9', '0-9,50'), TARGET_AFTER);
  expect(machine.record?.shard).toBe('s');
  expect(machine.slotsOf(machine.record!).toString()).toBe('50');
  expect(machine.withheld.toString()).toBe('0-9');
});

it('stays with the record of its slots when the last leader of another shard becomes its replica', () => {
  const withoutItsData = SOURCE_BEFORE.replace('a/1', 'a/0');
  const machine = afterHearing('0-9', withoutItsData, 'u:2:1:0:r:on:20-29:r/1:r,b,c::u:0:');
  expect([machine.liveRecords.length, machine.record?.shard]).toEqual([2, 's']);
});
