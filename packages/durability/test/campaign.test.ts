// How the primary `a` wins a term, and what a replica learns from the keepers.

import { expect, it } from 'vitest';
import { RETRY_MS } from '../src/limits.ts';
import { Driver } from './driver.ts';
import { recordOf } from './fixtures.ts';

const PROMISE = { promisedTerm: 2, promisedTo: 'a' };

it('bids above all promises, once a quorum has answered', () => {
  const a = new Driver('a');
  expect(a.bids).toEqual([]);
  a.answer('b', { promisedTerm: 4 });
  expect(a.bids).toEqual([5]);
});

it('does not bid if it is no member', () => {
  const a = new Driver('a', { records: [recordOf({ members: 'bc', leader: 'b' })] });
  a.answer('b');
  expect([a.bids, a.machine.role]).toEqual([[], 'outsider']);
});

it('does not count a promise to another node, and bids again after a pause', () => {
  const a = new Driver('a');
  a.answer('b');
  a.answer('b', { ...PROMISE, promisedTo: 'c' });
  expect([a.machine.proposal, a.bids]).toEqual([null, [2]]);
  a.wait(RETRY_MS);
  expect(a.bids).toEqual([2, 3]);
});

it('proposes only when its own promise is saved, and leads only when its own proposal is', () => {
  const a = new Driver('a');
  const save = () => {
    a.step({ kind: 'saving' });
    a.step({ kind: 'saved' });
  };
  a.saves = false;
  a.answer('b');
  for (const keeper of 'bc') a.answer(keeper, PROMISE);
  expect(a.machine.proposal).toBeNull();
  save();
  a.accept('bc');
  expect(a.machine.role).toBe('candidate');
  save();
  expect(a.machine.role).toBe('leader');
});

it('keeps a promise that has overtaken an older answer', () => {
  const a = new Driver('a');
  a.saves = false;
  a.answer('b');
  a.answer('b', PROMISE);
  a.saves = true;
  a.answer('b');
  expect(a.machine.proposal?.term).toBe(2);
});

it('continues a proposal that may have been chosen', () => {
  const a = new Driver('a');
  a.answer('b');
  a.answer('b', { ...PROMISE, accepted: recordOf({ version: 1, members: 'ab' }) });
  expect(a.machine.proposal).toEqual(recordOf({ term: 2, version: 1, members: 'ab' }));
});

it('passes over a proposal that drops it only when that cannot have been chosen', () => {
  const a = new Driver('a', { records: [recordOf({ leader: 'b' })] });
  a.answer('b');
  a.answer('b', { ...PROMISE, accepted: recordOf({ version: 1, leader: 'b', members: 'bc' }) });
  expect(a.sent('propose')).toEqual([]);
  a.answer('c', PROMISE);
  expect(a.machine.proposal).toEqual(recordOf({ term: 2 }));
});

it('does not vouch for a replica that the keepers have dropped without its knowledge', () => {
  const a = new Driver('a');
  const [, b, c] = recordOf({ members: 'abc' }).members;
  expect(a.machine.vouchesFor(c)).toBe(true);
  for (const keeper of 'bc')
    a.answer(keeper, { accepted: recordOf({ version: 1, members: 'ab' }) });
  expect([a.machine.vouchesFor(b), a.machine.vouchesFor(c)]).toEqual([true, false]);
});

it.each([
  ['b', true],
  ['c', false],
])(
  'tells the replica %s from the keepers whether it may succeed, when `on` was never announced',
  (name, isMember) => {
    const replica = new Driver(name, {
      records: [recordOf({ phase: 'starting', members: 'ab', keepers: 'ade' })],
      facts: { isPrimaryFailing: () => true },
    });
    const accepted = recordOf({ version: 1, members: 'ab', keepers: 'ade' });
    replica.answer('a', { accepted });
    expect(replica.machine.isMember).toBeNull();
    replica.answer('d', { accepted });
    expect(replica.machine.isMember).toBe(isMember);
  },
);

it('lets any replica succeed while a term can still begin from `starting`', () => {
  const c = new Driver('c', {
    records: [recordOf({ phase: 'starting', members: 'ab' })],
    facts: { isPrimaryFailing: () => true },
  });
  c.answer('b');
  c.answer('a', { accepted: recordOf({ version: 1, members: 'ab' }) });
  expect(c.machine.isMember).toBeNull();
});
