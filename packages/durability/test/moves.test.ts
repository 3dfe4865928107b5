// The slots 5-9 move from the shard `s` to the shard `t`. The node `a` leads one of them, and the test plays the other.

import { SlotSet } from '@slotmesh/crc16-slots';
import { describe, expect, it } from 'vitest';
import { PROBE_MS } from '../src/limits.ts';
import { type Driver, leader } from './driver.ts';
import { type RecordParts, recordOf } from './fixtures.ts';

const move = {
  id: 'm',
  slots: SlotSet.parse('5-9'),
  source: { lineage: 's', generation: 1, slotEpoch: 0 },
  target: { lineage: 't', generation: 1, slotEpoch: 0 },
};
const TARGET = { shard: 't', slots: SlotSet.parse('10-19') };
const ELSEWHERE = { leader: 'd', members: 'd', keepers: 'de' };

function proposed({ machine: { proposal } }: Driver) {
  return (
    proposal && { slots: `${proposal.slots}`, slotEpoch: proposal.slotEpoch, move: proposal.move }
  );
}

describe('the source', () => {
  const target = (parts: RecordParts = {}) => recordOf({ ...TARGET, ...ELSEWHERE, ...parts });
  const source = (parts: RecordParts = {}) => leader({ records: [recordOf(parts), target()] });
  const NOTED = target({ version: 1, move });

  it('gives the slots when the target has the note and all keys, and cannot take that back', () => {
    const a = source();
    const moves = a.machine.moves!;
    expect([moves.offer('m'), moves.offer('n')]).toEqual([move.source, null]);
    a.learn(NOTED);
    expect([moves.confirm('n'), proposed(a)]).toEqual([false, null]);
    moves.confirm('m');
    a.settle();
    expect(proposed(a)).toEqual({ slots: '0-9', slotEpoch: 0, move });
    expect([moves.withdraw('m'), `${a.machine.withheld}`]).toEqual([false, '5-9']);
  });

  it('refuses a withdrawn move by a new slot epoch, and never gives by that note', () => {
    const a = source();
    const moves = a.machine.moves!;
    moves.offer('m');
    moves.withdraw('m');
    a.learn(NOTED);
    expect(proposed(a)).toEqual({ slots: '0-9', slotEpoch: 1, move: null });
    a.accept('b');
    moves.offer('m');
    expect(moves.confirm('m')).toBe(true);
    a.settle();
    expect(proposed(a)).toBeNull();
  });

  it('drops given slots only when the target has taken them', () => {
    const a = source({ move });
    a.learn(NOTED);
    expect(proposed(a)).toBeNull();
    a.learn(target({ version: 2, slotEpoch: 1, slots: SlotSet.parse('5-19') }));
    expect(proposed(a)).toEqual({ slots: '0-4', slotEpoch: 2, move: null });
  });

  it('keeps given slots if the target has accepted a loss, and has then dropped its note', () => {
    const a = source({ move });
    const recovered = { shard: 'u', lineage: 't', generation: 2 };
    a.learn(target({ ...recovered, move }));
    expect(proposed(a)).toBeNull();
    a.learn(target({ ...recovered, version: 1, slotEpoch: 1 }));
    expect(proposed(a)).toEqual({ slots: '0-9', slotEpoch: 2, move: null });
  });

  it("reminds the target's keepers of given slots", () => {
    const a = source({ move });
    a.wait(PROBE_MS);
    expect(a.sent('tell')).toContainEqual({ to: 'e', kind: 'tell', chosen: a.record });
  });
});

describe('the target', () => {
  const source = (parts: RecordParts = {}) => recordOf({ ...ELSEWHERE, ...parts });
  const target = (parts: RecordParts = {}) =>
    leader({ records: [recordOf({ ...TARGET, ...parts }), source()] });

  it('notes one move, waits for the source, and claims the slots when they are given', () => {
    const a = target();
    const prepare = (id: string) => a.machine.moves!.prepare(id, move.slots, move.source);
    expect(['m', 'm', 'n'].map(prepare)).toEqual([true, true, false]);
    a.settle();
    a.accept('b');
    expect([a.record.move, proposed(a)]).toEqual([move, null]);
    a.learn(source({ version: 1, move }));
    expect(proposed(a)).toEqual({ slots: '5-19', slotEpoch: 1, move: null });
    a.accept('b');
    expect(a.effects.flatMap((one) => (one.kind === 'claim' ? `${one.slots}` : []))).toEqual([
      '5-9',
    ]);
  });

  it.each<RecordParts>([
    { slotEpoch: 1 },
    { phase: 'off' },
    { shard: 'u', lineage: 's', generation: 2 },
  ])('drops the note when the source has moved on to %j', (parts) => {
    const a = target({ move });
    a.learn(source({ version: 1, ...parts }));
    expect(proposed(a)).toMatchObject({ slots: '10-19', move: null });
  });

  it.each([
    ['all its slots', '0-9', { slots: '10-19', slotEpoch: 2, move: null }],
    ['only some of its slots', '1-9', null],
  ])('drops the note only if a third shard leaves the source no slot: %s', (_, taken, change) => {
    const a = target({ move });
    a.learn(recordOf({ ...ELSEWHERE, shard: 'u', slots: SlotSet.parse(taken), slotEpoch: 1 }));
    expect(proposed(a)).toEqual(change);
  });

  describe('that has taken the slots turns the mode off only', () => {
    const TAKEN = { slots: SlotSet.parse('5-19'), slotEpoch: 1 };
    const DROPPED = { slots: SlotSet.parse('0-4'), slotEpoch: 2, version: 2 };

    function turningOff(ofSource: RecordParts, inGossip: string): Driver {
      const a = leader({ records: [recordOf({ ...TARGET, ...TAKEN }), source(ofSource)] });
      a.facts.slots = () => SlotSet.parse(inGossip);
      a.machine.end();
      a.settle();
      expect(a.machine.proposal).toBeNull();
      return a;
    }

    it('when the source has dropped them', () => {
      const a = turningOff({ move }, '5-19');
      a.learn(source(DROPPED));
      expect(a.machine.proposal?.phase).toBe('off');
    });

    it('when gossip names it as their owner', () => {
      const a = turningOff(DROPPED, '10-19');
      a.facts.slots = () => TAKEN.slots;
      a.settle();
      expect(a.machine.proposal?.phase).toBe('off');
    });
  });

  it('does not take given slots after it has accepted a loss', () => {
    const a = leader({ records: [recordOf({ ...TARGET, move, generation: 2 }), source({ move })] });
    expect(proposed(a)).toEqual({ slots: '10-19', slotEpoch: 1, move: null });
  });

  it('turns the mode off only when the source has dropped the given slots', () => {
    const taken = recordOf({ ...TARGET, slots: SlotSet.parse('5-19'), slotEpoch: 1 });
    const a = leader({ records: [taken, source({ move })] });
    a.machine.end();
    a.settle();
    expect(a.machine.proposal).toBeNull();
    a.learn(source({ version: 1, slots: SlotSet.parse('0-4'), slotEpoch: 2 }));
    expect(a.machine.proposal?.phase).toBe('off');
  });

  it('turns the mode off only when it owns the slots of its record in gossip too', () => {
    const a = target();
    a.facts.slots = () => SlotSet.parse('15-19');
    a.machine.end();
    a.settle();
    expect(a.machine.proposal).toBeNull();
    a.facts.slots = () => TARGET.slots;
    a.settle();
    expect(a.machine.proposal?.phase).toBe('off');
  });

  it('adopts only slots of no shard', () => {
    const a = target();
    a.machine.moves!.adopt(SlotSet.parse('9 20'));
    a.settle();
    expect(proposed(a)).toEqual({ slots: '10-20', slotEpoch: 1, move: null });
  });
});
