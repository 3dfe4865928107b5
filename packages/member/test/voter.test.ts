// The rules for leases that other voters have granted. A search rarely meets them, because they need three faults at once.

import { SlotSet } from '@slotmesh/crc16-slots';
import { expect, it, vi } from 'vitest';
import { firstRoster } from '../src/roster/roster.ts';
import { NO_VOTE, Voter } from '../src/roster/voter.ts';

const peer = { id: 'a'.repeat(40), host: '127.0.0.1', port: 1 };
const profile = { ...peer, run: 1, timeoutMs: 1000, meta: '', standbyFor: '', hasStore: false };
const entry = { ...profile, since: 2, isLeaving: false, slots: SlotSet.ALL };
const roster = { ...firstRoster(peer), version: 5, members: [entry] };
const ballot = { round: 1, by: 'b' };

it.each([
  ['its start', 5000, roster],
  ['a change of voters', 0, { ...roster, votersSince: 5 }],
])('withholds an eviction for a node timeout after %s', (_, startMs, current) => {
  const [voter, send] = [new Voter(startMs, NO_VOTE), vi.fn()];
  voter.learn(5000, roster, current);
  voter.accept('b', { ballot, roster: { ...current, version: 6, members: [] } });
  voter.reply(6000, current, send);
  expect(send).not.toHaveBeenCalled();
  voter.reply(6001, current, send);
  expect(send).toHaveBeenCalledOnce();
});

it('grants no lease once it has accepted other voters, also after a restart', () => {
  const voter = new Voter(0, NO_VOTE);
  expect(voter.mayGrant(roster, entry)).toBe(true);
  voter.accept('b', { ballot, roster: { ...roster, version: 6, votersSince: 6 } });
  expect(new Voter(0, voter.vote).mayGrant(roster, entry)).toBe(false);
});
