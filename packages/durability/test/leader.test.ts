// Which replicas the leader `a` waits for, and how it changes members and keepers.

import { describe, expect, it } from 'vitest';
import { type Driver, leader } from './driver.ts';
import { OPTIONS, recordOf } from './fixtures.ts';

const proposed = ({ machine }: Driver) =>
  machine.proposal?.members.map(({ node }) => node).join('');

it('releases what all members have acknowledged in its term', () => {
  const a = leader();
  a.ack('b', 9);
  a.ack('c', 5);
  a.ack('c', 3);
  a.ack('c', 9, 1);
  expect(a.machine.safeOffset).toBe(5);
});

it('stops leading when a keeper has promised a later term', () => {
  const a = leader();
  a.answer('b', { promisedTerm: 3, promisedTo: 'b' });
  expect([a.machine.role, a.machine.safeOffset]).toEqual(['candidate', -1]);
});

it('asks a keeper that has missed its last proposal until it answers', () => {
  const a = leader();
  const ackAll = () => ['b', 'c'].forEach((node) => void a.ack(node, 0));
  a.wait(2000, ackAll);
  expect(a.sent('ask')).toMatchObject([
    { to: 'c', term: 0 },
    { to: 'c', term: 0 },
  ]);
  a.answer('c');
  a.effects.length = 0;
  a.wait(2000, ackAll);
  expect([a.sent('ask'), a.machine.role]).toEqual([[], 'leader']);
});

describe('a late member', () => {
  it('is dropped after a fresh answer of a quorum, and awaited until that is chosen', () => {
    const a = leader();
    a.ack('b', 9);
    a.lose('c');
    expect(proposed(a)).toBeUndefined();
    a.answer('b');
    expect([proposed(a), a.machine.safeOffset]).toEqual(['ab', 0]);
    a.accept('b');
    expect(a.machine.safeOffset).toBe(9);
  });

  it("is dropped on the leader's own disk first, if it may be alive", () => {
    const a = leader();
    a.saves = false;
    a.write(9);
    a.ack('b', 9);
    a.wait(OPTIONS.memberTimeoutMs, () => a.answer('b'));
    expect(proposed(a)).toBeUndefined();
    a.wait(100, () => a.answer('b'));
    expect([proposed(a), a.sent('propose')]).toEqual(['ab', []]);
    a.saves = true;
    a.settle();
    expect(a.sent('propose')).toMatchObject([{ to: 'b' }, { to: 'c' }]);
  });

  it('is dropped before the keepers change, if it is lost and another member is only slow', () => {
    const a = leader({ facts: { reachableNodes: () => ['b', 'd'] }, replicasMin: 1 });
    a.write(9);
    a.wait(OPTIONS.memberTimeoutMs + 100, () => a.answer('b'));
    a.facts.isGone = (node) => node === 'c';
    a.lose('c');
    a.wait(100, () => a.answer('b'));
    expect(a.machine.proposal).toBeNull();
    a.ack('b', 9);
    a.wait(100, () => a.answer('b'));
    expect([proposed(a), a.machine.proposal?.keepers]).toEqual(['ab', [...'abc']]);
  });

  it('stays if the minimum of replicas needs it', () => {
    const a = leader({ replicasMin: 2 });
    a.lose('c');
    a.answer('b');
    expect(proposed(a)).toBeUndefined();
    expect(a.machine.stall).toEqual({ cause: 'min-replicas', nodes: ['c'] });
  });
});

describe('a new replica', () => {
  const alone = () =>
    leader({ records: [recordOf({ members: 'a' })], facts: { replicas: () => ['b'] } });

  it('is awaited first, and proposed when it has all that was released without it', () => {
    const a = alone();
    a.ack('b', 0);
    a.write(9);
    a.wait(100);
    a.ack('b', 8);
    expect([proposed(a), a.machine.safeOffset]).toEqual([undefined, 8]);
    a.ack('b', 9);
    expect(proposed(a)).toBe('ab');
  });

  it('is not awaited while it needs more than half the timeout for a mark', () => {
    const a = alone();
    a.write(9);
    a.ack('b', 0);
    a.wait(OPTIONS.memberTimeoutMs / 2 + 100);
    a.ack('b', 9);
    a.wait(100);
    expect(a.machine.awaited).toEqual([]);
    a.wait(100);
    expect(proposed(a)).toBe('ab');
  });
});

it.each(['bd', 'db'])(
  'needs the old and the new keepers for a change: answers of %s',
  ([first, second]) => {
    const a = leader({ records: [recordOf({ members: 'a' })] });
    a.facts.reachableNodes = () => ['d', 'e'];
    a.facts.isGone = (node) => 'bc'.includes(node);
    a.answer(first);
    expect(a.machine.proposal).toBeNull();
    a.answer(second);
    a.accept(first);
    expect(a.record.keepers).toEqual([...'abc']);
    a.accept(second);
    expect(a.record).toMatchObject({ keepers: [...'ade'], formerKeepers: [...'abc'] });
    a.accept('d');
    expect(a.record.formerKeepers).toEqual([]);
  },
);
