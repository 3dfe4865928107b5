// What members say to each other, and what each one saves. Any message may be lost, repeated or late.

import type { SlotSet } from '@slotmesh/crc16-slots';
import type { Profile, Roster } from './roster.ts';

export interface Ballot {
  readonly round: number;
  /** The proposer's id and run, so that no restart repeats a ballot. */
  readonly by: string;
}

export interface Proposal {
  readonly ballot: Ballot;
  readonly roster: Roster;
}

/** A voter's part in choosing the next version. */
export interface Vote {
  readonly promised: Ballot | null;
  readonly accepted: Proposal | null;
}

export interface SavedState extends Vote {
  readonly id: string;
  readonly run: number;
  /** The name of the cluster; '' if it has none. */
  readonly name: string;
  readonly roster: Roster | null;
  /** Slots of other members of which the store may have the only copy. */
  readonly strays: SlotSet;
}

/** What a member wants of the next roster. */
export interface Wishes {
  /** It is not ready yet, and waits for the seats to move. */
  readonly isStarting: boolean;
  readonly isLeaving: boolean;
  /** Moves whose targets have all data. The sender has stopped owning their slots. */
  readonly sent: readonly string[];
  readonly abandoned: readonly string[];
}

/** A member's heartbeat to the voters, and its request for a lease. */
export interface Status extends Wishes {
  readonly kind: 'status';
  readonly profile: Profile;
  /** The most voters that the sender's release works with. */
  readonly seatsMax: number;
  /** By the sender's clock. */
  readonly sentMs: number;
  /** A majority of the voters answers the sender. */
  readonly isConnected: boolean;
  /** Of a voter: the sessions from which it has received nothing for their node timeout. */
  readonly silent: readonly string[];
}

/** A voter's answer to a status, whose `run` and `sentMs` it repeats. */
export interface Answer {
  readonly kind: 'answer';
  readonly run: number;
  readonly sentMs: number;
  readonly votersSince: number;
  /** `since` of the session that gets a lease; 0 = no lease. */
  readonly granted: number;
}

/** The sender has no roster. */
export interface Hello {
  readonly kind: 'hello';
  /** The ids of those seeds that have answered. */
  readonly seeds: readonly string[];
  readonly hasAll: boolean;
  readonly expect: number;
}

export type Body =
  | Status
  | Answer
  | Hello
  | { readonly kind: 'behind' }
  /** `isToSeed`: the receiver has answered at a seed of the sender. */
  | { readonly kind: 'roster'; readonly roster: Roster; readonly isToSeed: boolean }
  | { readonly kind: 'prepare'; readonly ballot: Ballot }
  | ({ readonly kind: 'accept' } & Proposal)
  | ({ readonly kind: 'vote' } & Vote);

export type Message = Body & {
  /** Of the sender's roster; '' and 0 without one. */
  readonly cluster: string;
  readonly version: number;
  /** The sender's option. Null from release f5cd44a6, which fits any name. */
  readonly name: string | null;
};

export type RosterMessage = Extract<Message, { kind: 'roster' }>;

export type Send = (to: string, body: Body) => void;

/** Above zero if `a` is the later ballot. */
export function compareBallots(a: Ballot, b: Ballot | null | undefined): number {
  if (!b) return 1;
  return a.round - b.round || Number(a.by > b.by) - Number(a.by < b.by);
}
