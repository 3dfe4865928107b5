// A voter is an acceptor of Paxos for the next roster, and grants leases. One class does both, because each limits the other:
// a voter that has accepted a member's removal grants it no lease, and withholds that vote until its earlier grants have expired.

import type { Millis } from '@slotmesh/machine';
import {
  type Answer,
  type Ballot,
  compareBallots,
  type Proposal,
  type Send,
  type Status,
  type Vote,
} from './messages.ts';
import { type Entry, entryOf, entryOfRun, type Roster } from './roster.ts';

export const NO_VOTE: Vote = { promised: null, accepted: null };

export class Voter {
  /** Replaced at each change. */
  vote: Vote;
  readonly #grantedMs = new Map<string, Millis>();
  /** Until this time an earlier run, or other voters, may have granted leases. */
  #unknownUntilMs: Millis;
  readonly #proposers = new Set<string>();

  constructor(nowMs: Millis, { promised, accepted }: Vote) {
    this.vote = { promised, accepted };
    this.#unknownUntilMs = nowMs;
  }

  learn(nowMs: Millis, former: Roster | null, roster: Roster): void {
    this.vote = NO_VOTE;
    this.#proposers.clear();
    if (former?.votersSince !== roster.votersSince) this.#unknownUntilMs = nowMs;
    for (const id of this.#grantedMs.keys()) if (!entryOf(roster, id)) this.#grantedMs.delete(id);
  }

  answer(nowMs: Millis, roster: Roster, { profile, sentMs }: Status): Answer {
    const entry = entryOfRun(roster, profile);
    const granted = entry !== undefined && this.mayGrant(roster, entry) ? entry.since : 0;
    if (granted !== 0) this.#grantedMs.set(profile.id, nowMs);
    return { kind: 'answer', run: profile.run, sentMs, votersSince: roster.votersSince, granted };
  }

  /** The accepted roster may be chosen already. New voters would know nothing of this grant. */
  mayGrant(roster: Roster, entry: Entry): boolean {
    const next = this.vote.accepted?.roster ?? roster;
    return (
      next.votersSince === roster.votersSince && entryOf(next, entry.id)?.since === entry.since
    );
  }

  prepare(from: string, ballot: Ballot): void {
    this.#proposers.add(from);
    if (compareBallots(ballot, this.vote.promised) > 0)
      this.vote = { ...this.vote, promised: ballot };
  }

  accept(from: string, { ballot, roster }: Proposal): void {
    this.#proposers.add(from);
    if (compareBallots(ballot, this.vote.promised) < 0) return;
    if (compareBallots(ballot, this.vote.accepted?.ballot) === 0) return;
    this.vote = { promised: ballot, accepted: { ballot, roster } };
  }

  /** Answers the waiting proposers. To be called only while {@link vote} is on the disk. */
  reply(nowMs: Millis, roster: Roster, send: Send): void {
    if (this.#proposers.size === 0) return;
    const next = this.vote.accepted?.roster ?? roster;
    // A member without slots has given them all up by itself.
    const evicted = roster.members.filter(({ id, slots }) => slots.count > 0 && !entryOf(next, id));
    if (evicted.some((entry) => this.mayHoldLease(nowMs, entry))) return;
    for (const proposer of this.#proposers) send(proposer, { kind: 'vote', ...this.vote });
    this.#proposers.clear();
  }

  mayHoldLease(nowMs: Millis, { id, timeoutMs }: Entry): boolean {
    return nowMs <= Math.max(this.#unknownUntilMs, this.#grantedMs.get(id) ?? 0) + timeoutMs;
  }
}
