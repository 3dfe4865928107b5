// One ballot of Paxos for the next roster: first the promises of a majority, then its acceptance.

import {
  type Ballot,
  type Body,
  compareBallots,
  type Proposal,
  type Send,
  type Vote,
} from './messages.ts';
import { hasMajority, type Roster } from './roster.ts';

export class Proposer {
  readonly ballot: Ballot;
  readonly #base: Roster;
  readonly #send: Send;
  /** Of the current phase. */
  readonly #votes = new Map<string, Vote>();
  #proposed: Roster | null = null;

  constructor(base: Roster, ballot: Ballot, send: Send) {
    this.ballot = ballot;
    this.#base = base;
    this.#send = send;
  }

  /** Asks the voters that have not answered in this phase. */
  ask(): void {
    const { ballot } = this;
    const roster = this.#proposed;
    const body: Body =
      roster === null ? { kind: 'prepare', ballot } : { kind: 'accept', ballot, roster };
    for (const { id } of this.#base.voters) if (!this.#votes.has(id)) this.#send(id, body);
  }

  /** Returns the next roster once it is chosen. */
  count(from: string, vote: Vote, plan: () => Roster): Roster | null {
    const ballot = this.#proposed === null ? vote.promised : vote.accepted?.ballot;
    if (compareBallots(this.ballot, ballot) !== 0) return null;
    this.#votes.set(from, vote);
    if (!hasMajority(this.#base.voters, (id) => this.#votes.has(id))) return null;
    if (this.#proposed !== null) return this.#proposed;
    this.#proposed = this.latestAccepted()?.roster ?? plan();
    this.#votes.clear();
    this.ask();
    return null;
  }

  /** This proposal may be chosen already, so no other one may be made. */
  latestAccepted(): Proposal | undefined {
    const proposals = [...this.#votes.values()].flatMap(({ accepted }) => accepted ?? []);
    return proposals.sort((a, b) => compareBallots(a.ballot, b.ballot)).at(-1);
  }
}
