// Who votes. A deploy stops old members, and a scale-down stops new ones. So nearly all members vote, and the cluster outlasts the end of
// any minority. Of two halves the newer one has the majority before it is ready, so a deploy may replace all members at once.

import type { Report } from './reports.ts';
import { type Entry, entryOf, hasMajority, isVoter, type Peer, type Roster } from './roster.ts';

/** Each member sends its status to each voter. */
export const SEATS_MAX = 15;
/** Releases 0.4.0 and 0.5.0 take further seats away again, and a member of 0.5.0 does not get ready with them. */
export const RELEASED_SEATS_MAX = 5;

/** An even number of voters survives no more failures than one voter less. */
function seatsFor(memberCount: number, seatsMax = RELEASED_SEATS_MAX): number {
  return Math.min(seatsMax, Math.max(1, memberCount - 1 + (memberCount % 2)));
}

/** Up to five seats go to the newest. More go to the middle member by age, and to equally many of the oldest and of the newest. */
export function wantedVoters<T>(staying: readonly T[], seatsMax: number = SEATS_MAX): T[] {
  const seats = seatsFor(staying.length, seatsMax);
  if (seats <= RELEASED_SEATS_MAX) return staying.slice(-seats);
  const side = seats >> 1;
  return [...staying.slice(0, side), staying[staying.length >> 1], ...staying.slice(-side)];
}

/** The voters of the version after `base`, which has these members. Null if they stay as they are. */
export function chooseVoters(
  base: Roster,
  members: readonly Entry[],
  reports: ReadonlyMap<string, Report>,
): Peer[] | null {
  const isFit = (id: string): boolean => {
    const report = reports.get(id);
    return (
      report?.version === base.version && report.isConnected && entryOf(base, id) !== undefined
    );
  };
  // A leaver keeps its seat for one more version, so that the others have shown to be fit since it asked.
  const keepsSeat = (id: string): boolean => isVoter(base, id) && !entryOf(base, id)?.isLeaving;
  const staying = members.filter(({ id, isLeaving }) => !isLeaving || keepsSeat(id));
  // A silent member may run an earlier release, so it allows only the seats that exist.
  const seatsOfSilent = Math.max(RELEASED_SEATS_MAX, base.voters.length);
  const seatsMax = Math.min(
    SEATS_MAX,
    ...members.map(({ id }) => reports.get(id)?.seatsMax ?? seatsOfSilent),
  );
  const wanted = wantedVoters(staying, seatsMax);
  const isDue =
    wanted.length > RELEASED_SEATS_MAX || staying.some(({ id }) => reports.get(id)?.isStarting);
  const voters =
    isDue && wanted.every(({ id }) => isFit(id))
      ? wanted
      : fillSeats(base, members, staying, isFit, Math.min(wanted.length, seatsOfSilent));
  const isChange =
    voters.length !== base.voters.length || voters.some(({ id }) => !isVoter(base, id));
  return isChange && hasMajority(voters, isFit) ? voters : null;
}

/** Replaces the voters that have failed or leave, and no others. */
function fillSeats(
  base: Roster,
  members: readonly Entry[],
  staying: readonly Entry[],
  isFit: (id: string) => boolean,
  seats: number,
): Peer[] {
  const newestFirst = [...staying].reverse();
  const seated = newestFirst.filter(({ id }) => isVoter(base, id));
  const voters: Peer[] = [
    ...seated.filter(({ id }) => isFit(id)),
    ...seated.filter(({ id }) => !isFit(id)),
    ...newestFirst.filter(({ id }) => !isVoter(base, id) && isFit(id)),
  ].slice(0, Math.max(3, seats));
  // A failed third voter costs two members nothing, and completes a majority when it returns.
  const spare = base.voters.find(({ id }) => !entryOf({ members }, id));
  if (voters.length === 2 && spare !== undefined) return [...voters, spare];
  const isNoGain =
    seated.length === base.voters.length &&
    voters.length === seated.length + 1 &&
    voters.length % 2 === 0;
  return isNoGain ? seated : voters;
}

/**
 * Whether the seats are as a starting member needs them: all are taken by members that stay, and no older member votes in its place.
 * `canMove` is false while all voters run release f5cd44a6, which only fills empty seats.
 */
export function areSeatsSettled(roster: Roster, self: string, canMove: boolean): boolean {
  const staying = roster.members.filter(({ isLeaving }) => !isLeaving).map(({ id }) => id);
  const ranks = roster.voters.map(({ id }) => staying.indexOf(id));
  if (ranks.includes(-1)) return false;
  if (!canMove)
    return ranks.length >= Math.max(seatsFor(staying.length), Math.min(staying.length, 3));
  if (ranks.length > RELEASED_SEATS_MAX)
    return wantedVoters(staying).every((id) => isVoter(roster, id));
  const own = staying.indexOf(self);
  return (
    ranks.length === seatsFor(staying.length) &&
    (ranks.includes(own) || ranks.every((rank) => rank > own))
  );
}
