// The roster: the one record of who is a member, who votes, and who has which slots. docs/internals/members.md has the safety argument.

import { SlotSet } from '@slotmesh/crc16-slots';

/** A member that holds a lease reports to the voters this often. */
export const STATUSES_PER_TIMEOUT = 4;
const TICK_MS_MAX = 100;

export interface Address {
  readonly host: string;
  readonly port: number;
}

export interface Peer extends Address {
  readonly id: string;
}

/** What a process says about itself. It does not change while the process runs. */
export interface Profile extends Peer {
  /** Counts the starts with this id. */
  readonly run: number;
  readonly timeoutMs: number;
  readonly meta: string;
  /** `host:port` of the member whose slots this one waits for; '' if it takes a share. */
  readonly standbyFor: string;
  readonly hasStore: boolean;
}

/** A session: one process, from its admission until it fails, leaves or restarts. */
export interface Entry extends Profile {
  /** The version that admitted it. */
  readonly since: number;
  readonly isLeaving: boolean;
  readonly slots: SlotSet;
}

/** The slots stay in the source's entry until it reports that the target has them. A move ends with the session of either side. */
export interface Move {
  /** Never used again. */
  readonly id: string;
  readonly from: string;
  readonly to: string;
  readonly slots: SlotSet;
}

/** The voters of each version choose the next one. */
export interface Roster {
  /** The founder's id. */
  readonly cluster: string;
  readonly version: number;
  /** A voter need not be a member: one that has failed keeps its seat until another can take it. */
  readonly voters: readonly Peer[];
  /** The version since which the voters are these. */
  readonly votersSince: number;
  readonly members: readonly Entry[];
  readonly moves: readonly Move[];
  /** The latest sessions that have left in order, by {@link sessionOf}. */
  readonly left: readonly string[];
}

/** It has no members, so a founder that crashes before it has saved this roster can safely make it again. */
export function firstRoster({ id, host, port }: Peer): Roster {
  const voters = [{ id, host, port }];
  return { cluster: id, version: 1, voters, votersSince: 1, members: [], moves: [], left: [] };
}

/** The pause between the ticks of a member with this node timeout. */
export function tickMsOf(timeoutMs: number): number {
  return Math.min(TICK_MS_MAX, timeoutMs / 10);
}

export function entryOf(roster: Pick<Roster, 'members'>, id: string): Entry | undefined {
  return roster.members.find((entry) => entry.id === id);
}

/** The entry of this very process. An entry of an earlier run may have slots which that run has given away. */
export function entryOfRun(roster: Roster, { id, run }: Profile): Entry | undefined {
  const entry = entryOf(roster, id);
  return entry?.run === run ? entry : undefined;
}

export function sessionOf({ id, since }: Entry): string {
  return `${id}.${since}`;
}

export function isVoter(roster: Roster, id: string): boolean {
  return roster.voters.some((voter) => voter.id === id);
}

export function majorityOf(voters: readonly Peer[]): number {
  return (voters.length >> 1) + 1;
}

export function hasMajority(voters: readonly Peer[], agrees: (id: string) => boolean): boolean {
  return voters.filter(({ id }) => agrees(id)).length >= majorityOf(voters);
}

/** Members and voters, each once. */
export function peersOf(roster: Roster): Peer[] {
  return [...roster.members, ...roster.voters.filter(({ id }) => !entryOf(roster, id))];
}

export function slotsOf(holders: readonly { readonly slots: SlotSet }[]): SlotSet {
  return holders.reduce((all, { slots }) => all.union(slots), SlotSet.EMPTY);
}

export function formatAddress({ host, port }: Address): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}
