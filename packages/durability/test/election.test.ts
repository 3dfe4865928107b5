// The keepers' election, as the member `b` sees it. Its primary is `a`.

import { SlotSet } from '@slotmesh/crc16-slots';
import { describe, expect, it } from 'vitest';
import { FIRST_WAIT_FACTOR, OPINION_MS, RANK_MS } from '../src/limits.ts';
import { Driver, type DriverParts } from './driver.ts';
import { OPTIONS, recordOf } from './fixtures.ts';

const chosen = recordOf();
const BACK = { kind: 'back', chosen, primary: 'a' } as const;
const STAND = { kind: 'stand', chosen, primary: 'a', offset: 5 } as const;
const PATIENCE_MAX_MS = FIRST_WAIT_FACTOR * OPTIONS.downAfterMs;

function standing(name = 'b', parts: DriverParts = {}): Driver {
  const node = new Driver(name, parts);
  node.write(5);
  node.lose('a');
  return node;
}

/** When the node bids, if `each` happens at once and at every tick. */
function bidMs(node: Driver, each: () => void): number {
  each();
  while (node.bids.length === 0 && node.nowMs <= PATIENCE_MAX_MS) node.wait(100, each);
  return node.nowMs;
}

describe('a member', () => {
  it('stands, bids when a quorum backs it, and succeeds when it has the promises', () => {
    const b = standing();
    const successes = () => b.effects.filter(({ kind }) => kind === 'succeed');
    expect(b.sent('stand')).toMatchObject([{ to: 'a' }, { to: 'c', primary: 'a', offset: 5 }]);
    b.wait(3 * RANK_MS, () => b.answer('c'));
    expect([b.bids, b.machine.skipsVotes]).toEqual([[], false]);
    b.receive('c', BACK);
    expect([b.bids, b.machine.skipsVotes, successes()]).toEqual([[2], true, []]);
    b.answer('c', { promisedTerm: 2, promisedTo: 'b' });
    expect(successes()).toEqual([{ kind: 'succeed', cause: 'refused' }]);
    b.facts.isPrimary = () => true;
    b.settle();
    expect(b.machine.proposal).toMatchObject({ term: 2, leader: 'b' });
  });

  it.each<[string, DriverParts]>([
    ['it was dropped', { records: [recordOf({ members: 'ac' })] }],
    ['the mode is still starting', { records: [recordOf({ phase: 'starting' })] }],
    ['it may not be promoted', { electionFacts: { mayStand: () => false } }],
    ['it would take slots of no record', { facts: { slots: () => SlotSet.parse('0-10') } }],
  ])('does not stand if %s', (_, parts) => {
    expect(standing('b', parts).sent('stand')).toEqual([]);
  });

  it.each([false, true])(
    'stands for a primary that resigns, unless its own disk fails: %s',
    (fails) => {
      const b = new Driver('b', { electionFacts: { isDiskFailing: () => fails } });
      b.receive('a', { kind: 'resign', chosen });
      expect(b.sent('stand')).toHaveLength(fails ? 0 : 2);
    },
  );

  it.each([
    ['is about an earlier term', { ...BACK, chosen: recordOf({ term: 0 }) }, 0],
    ['is about another primary', { ...BACK, primary: 'd' }, 0],
    ['has expired', BACK, OPINION_MS + 100],
  ])('ignores backing that %s', (_, message, ageMs) => {
    const b = standing();
    b.receive('c', message);
    b.wait(ageMs);
    b.answer('c');
    expect(b.bids).toEqual([]);
  });

  it.each([
    ['b', 'c', 4, 0],
    ['b', 'c', 6, RANK_MS],
    ['b', 'c', 5, 0],
    ['c', 'b', 5, RANK_MS],
  ])('%s with offset 5 leaves %s with offset %i a lead of %i ms', (name, other, offset, leadMs) => {
    const node = standing(name);
    node.answer(other);
    const each = () => {
      node.receive(other, { ...STAND, offset });
      node.receive(other, BACK);
    };
    expect(bidMs(node, each)).toBe(leadMs);
  });
});

it('a keeper backs a candidate as soon as it has lost the primary too', () => {
  const c = new Driver('c');
  c.receive('b', STAND);
  expect(c.sent('back')).toEqual([]);
  c.lose('a', 'silent');
  expect(c.sent('back')).toMatchObject([{ to: 'b', primary: 'a' }]);
});

describe('a rival', () => {
  it.each([
    ['has bid for the next term', { promisedTerm: 2 }, RANK_MS],
    ['has bid after two failed terms', { promisedTerm: 4 }, 4 * RANK_MS],
    ['has won', { accepted: recordOf({ term: 2, leader: 'c' }) }, PATIENCE_MAX_MS],
  ])('gets time to finish if it %s', (_, register, patienceMs) => {
    const b = standing();
    b.answer('c', { ...register, promisedTo: 'c' });
    expect(bidMs(b, () => b.receive('c', BACK))).toBe(patienceMs);
  });

  it.each([
    ['b', 'c', [2, 3]],
    ['c', 'b', [2]],
  ])('for the same term goes first if its id is smaller: %s against %s', (name, other, bids) => {
    const node = standing(name);
    node.answer(other);
    node.receive(other, BACK);
    node.answer(other, { promisedTerm: 2, promisedTo: other });
    node.wait(RANK_MS - 100, () => node.receive(other, BACK));
    expect(node.bids).toEqual(bids);
  });
});
