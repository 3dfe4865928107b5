// When the leader `a` may answer a read, and for how long a promise keeps a successor from leading.

import { expect, it } from 'vitest';
import { PROMISE_MS, READ_LEASE_MS } from '../src/limits.ts';
import { Driver, leader } from './driver.ts';
import { memberOf, recordOf } from './fixtures.ts';

const NONE = Number.NEGATIVE_INFINITY;

function grant(a, node, askedMs, term = a.record.term) {
  a.step({ kind: 'ack', member: memberOf(node), term, offset: 0, askedMs });
}

function leased() {
  const a = leader();
  for (const node of 'bc') grant(a, node, 50);
  expect(a.machine.leaseEndMs).toBe(50 + READ_LEASE_MS);
  return a;
}

it('takes what all members have applied as a proof for reads, although they have not synced it', () => {
  const a = leader();
  const { term } = a.record;
  a.step({ kind: 'ack', member: memberOf('b'), term, offset: 2, appliedOffset: 9 });
  a.step({ kind: 'ack', member: memberOf('c'), term, offset: 3, appliedOffset: 7 });
  expect([a.machine.safeOffset, a.machine.freshOffset]).toEqual([2, 7]);
});

it('has no lease beside a member that grants none in this term, as one of 0.6.0', () => {
  const a = leader();
  grant(a, 'b', 50);
  a.ack('c', 9);
  grant(a, 'c', 50, 1);
  expect(a.machine.leaseEndMs).toBe(NONE);
  grant(a, 'c', 20);
  expect(a.machine.leaseEndMs).toBe(20 + READ_LEASE_MS);
});

it('has no lease while a replica joins that has granted none', () => {
  const a = leased();
  a.facts.replicas = () => ['b', 'c', 'd'];
  a.ack('d', 0);
  a.wait(100);
  expect([a.machine.awaited.length, a.machine.leaseEndMs]).toEqual([3, NONE]);
});

it('has no lease from the offer of a move on', () => {
  const a = leased();
  a.machine.moves.offer('m');
  expect(a.machine.leaseEndMs).toBe(NONE);
});

it('has no lease once it knows of a later term', () => {
  const a = leased();
  a.answer('b', { promisedTerm: 3, promisedTo: 'b' });
  expect([a.machine.leaseEndMs, a.machine.freshOffset]).toEqual([NONE, -1]);
});

it('starts a cache empty only a promise after the report of the last lost copy', () => {
  const facts = {
    isPrimary: () => true,
    isDisposable: () => true,
    isReplaced: (node) => node === 'a',
  };
  const records = [recordOf({ members: 'ab', keepers: 'abc' })];
  const c = new Driver('c', { records, facts, electionFacts: { primary: () => null } });
  c.answer('b');
  c.nowMs = 1000;
  c.receive('b', { kind: 'tell', chosen: c.record, lostId: 'b' });
  c.answer('b', { promisedTerm: 2, promisedTo: 'c' });
  c.nowMs += PROMISE_MS - 1;
  c.receive('b', { kind: 'tell', chosen: c.record, lostId: 'b' });
  expect([c.bids, c.machine.proposal]).toEqual([[2], null]);
  c.nowMs += 1;
  c.settle();
  expect(c.machine.proposal?.members).toEqual([memberOf('c')]);
});
