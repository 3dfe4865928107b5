// A member's side of its lease. It counts from the time when a status was sent, so a late answer extends nothing.

import type { Millis } from '@slotmesh/machine';
import type { Answer } from './messages.ts';
import { entryOfRun, isVoter, majorityOf, type Peer, type Profile, type Roster } from './roster.ts';

/** The lease's share of the node timeout, for which voters wait. A voter's clock may therefore run a tenth faster. */
const LEASE_SHARE = 0.9;
const NEVER: Millis = Number.NEGATIVE_INFINITY;

export class Lease {
  readonly #self: Profile;
  readonly #answeredMs = new Map<string, Millis>();
  readonly #grantedMs = new Map<string, Millis>();
  #connectedUntilMs = NEVER;
  #openUntilMs = NEVER;

  constructor(self: Profile) {
    this.#self = self;
  }

  isOpen(nowMs: Millis): boolean {
    return nowMs < this.#openUntilMs;
  }

  /** Whether a majority of the voters answers, with or without a lease. */
  isConnected(nowMs: Millis): boolean {
    return nowMs < this.#connectedUntilMs;
  }

  /** The voters that have not granted a request of the last half node timeout. */
  silentVoters(nowMs: Millis, { voters }: Roster): Peer[] {
    const sinceMs = nowMs - this.#self.timeoutMs / 2;
    return voters.filter(({ id }) => (this.#grantedMs.get(id) ?? NEVER) < sinceMs);
  }

  learn(former: Roster, roster: Roster): void {
    const isNewSession =
      entryOfRun(former, this.#self)?.since !== entryOfRun(roster, this.#self)?.since;
    if (isNewSession) this.#openUntilMs = NEVER;
    if (!isNewSession && former.votersSince === roster.votersSince) return;
    this.#grantedMs.clear();
    this.#answeredMs.clear();
  }

  count(from: string, answer: Answer, roster: Roster): void {
    if (answer.run !== this.#self.run || answer.votersSince !== roster.votersSince) return;
    if (!isVoter(roster, from)) return;
    const endOf = (times: Map<string, Millis>): Millis => {
      times.set(from, Math.max(answer.sentMs, times.get(from) ?? NEVER));
      const latestFirst = [...times.values()].sort((a, b) => b - a);
      return (
        (latestFirst[majorityOf(roster.voters) - 1] ?? NEVER) + this.#self.timeoutMs * LEASE_SHARE
      );
    };
    this.#connectedUntilMs = Math.max(this.#connectedUntilMs, endOf(this.#answeredMs));
    if (answer.granted !== entryOfRun(roster, this.#self)?.since) return;
    this.#openUntilMs = Math.max(this.#openUntilMs, endOf(this.#grantedMs));
  }
}
