// MEMBER_SEEDS=1-2000 searches further, and MEMBER_SEEDS=7-7 repeats one run.

import { SlotSet } from '@slotmesh/crc16-slots';
import { afterEach, expect, it, vi } from 'vitest';
import { Holdings } from '../../src/data/holdings.ts';
import { Transfers } from '../../src/data/transfers.ts';
import { OutStream } from '../../src/messaging/stream.ts';
import { Founding } from '../../src/roster/founding.ts';
import { Lease } from '../../src/roster/lease.ts';
import { Proposer } from '../../src/roster/proposer.ts';
import { Voter } from '../../src/roster/voter.ts';
import { MapStore } from '../map-store.ts';
import { runSeed } from './run-seed.ts';
import { TIMEOUT_MS, World } from './world.ts';

const [first, last] = (process.env.MEMBER_SEEDS ?? '1-20').split('-').map(Number);

afterEach(() => vi.restoreAllMocks());

it.each(Array.from({ length: last - first + 1 }, (_, i) => first + i))(
  'seed %i has one owner for each slot',
  (seed) => {
    expect(() => runSeed(seed)).not.toThrow();
  },
);

it('a restart leaves no data of a cancelled move behind', () => {
  expect(() => runSeed(1719)).not.toThrow();
});

it.each([1, 2, 3])('seed %i loses no write and no request while members join and leave', (seed) => {
  const { evictions, lostKeys, outcomes, readsAfterMoves } = runSeed(seed, true);
  expect([evictions, lostKeys, outcomes]).toEqual([0, 0, ['answered']]);
  expect(readsAfterMoves).toBeGreaterThan(0);
});

it('20 members, which do not ping idle links, recover from a partition and a loss of power', () => {
  const world = new World(1);
  const all = Array.from({ length: 20 }, () => world.add([0], { store: undefined }));
  world.settle();
  // The oldest twelve have a majority of the voters without the ninth.
  const byAge = all[0].core.view.members.map(({ id }) => id);
  all.sort((a, b) => byAge.indexOf(a.id) - byAge.indexOf(b.id));
  const heal = world.cut(
    all.slice(0, 12).flatMap((from) => all.slice(12).map((to) => [from, to] as const)),
  );
  all[8].kill(false);
  world.time.advance(3 * TIMEOUT_MS);
  heal();
  all[8].start();
  world.settle();
  expect(world.judge.counts.evictions).toBeGreaterThanOrEqual(8);
});

const { count } = Lease.prototype;
const { settle } = Holdings.prototype;
const { push } = OutStream.prototype;

it.each([
  [
    'a lease lasts too long',
    /two owners/,
    () =>
      vi.spyOn(Lease.prototype, 'count').mockImplementation(function (
        this: Lease,
        from,
        answer,
        roster,
      ) {
        count.call(this, from, { ...answer, sentMs: answer.sentMs + 500 }, roster);
      }),
  ],
  [
    'a source keeps the slots that it has sent',
    /two owners|lost write/,
    () => vi.spyOn(Transfers.prototype, 'frozen').mockReturnValue(SlotSet.EMPTY),
  ],
  [
    'a proposer ignores accepted proposals',
    /two rosters|two owners|old epoch/,
    () => vi.spyOn(Proposer.prototype, 'latestAccepted').mockReturnValue(undefined),
  ],
  [
    'a process founds without its seeds',
    /two rosters/,
    () => vi.spyOn(Founding.prototype, 'isFounder').mockReturnValue(true),
  ],
  [
    'a move skips keys',
    /lost write/,
    () => vi.spyOn(MapStore.prototype, 'keys').mockReturnValue([]),
  ],
  [
    'a returning member drops what it has',
    /drops the only copy/,
    () =>
      vi.spyOn(Holdings.prototype, 'settle').mockImplementation(function (this: Holdings) {
        for (const slot of this.offerable) this.release(slot);
        settle.call(this);
      }),
  ],
  [
    'a caller repeats a request that has no answer',
    /ran twice|has run/,
    () =>
      vi.spyOn(OutStream.prototype, 'push').mockImplementation(function (this: OutStream, parcel) {
        // The caller never learns that its request has left.
        push.call(this, { ...parcel });
      }),
  ],
  [
    'a voter does not outwait leases',
    /two owners/,
    () => vi.spyOn(Voter.prototype, 'mayHoldLease').mockReturnValue(false),
  ],
  [
    'a voter grants leases to a member that it evicts',
    // It then waits for ever for its own grants to expire.
    /not settled/,
    () => vi.spyOn(Voter.prototype, 'mayGrant').mockReturnValue(true),
  ],
])('the search finds the planted fault that %s', (_, breach, plant) => {
  const planted = plant();
  expect(() => {
    for (let seed = 1; seed <= 100; seed++) {
      planted.mockClear();
      runSeed(seed);
    }
  }).toThrow(breach);
});
