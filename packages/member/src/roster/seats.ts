// Who votes. The seats go to the newest members before those are ready. So a deploy that stops one old member for each new one that is
// ready never stops a majority of the voters, however many it replaces at a time.

import type { Report } from './reports.ts';
import { type Entry, entryOf, hasMajority, isVoter, type Peer, type Roster } from './roster.ts';

/** An even number of voters survives no more failures than one voter less. */
function seatsFor(memberCount: number): number {
  if (memberCount >= 5) return 5;
  return memberCount >= 3 ? 3 : 1;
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
  const newest = staying.slice(-seatsFor(staying.length));
  const voters =
    staying.some(({ id }) => reports.get(id)?.isStarting) && newest.every(({ id }) => isFit(id))
      ? newest
      : fillSeats(base, members, staying, isFit);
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
): Peer[] {
  const newestFirst = [...staying].reverse();
  const seated = newestFirst.filter(({ id }) => isVoter(base, id));
  const voters: Peer[] = [
    ...seated.filter(({ id }) => isFit(id)),
    ...seated.filter(({ id }) => !isFit(id)),
    ...newestFirst.filter(({ id }) => !isVoter(base, id) && isFit(id)),
  ].slice(0, Math.max(3, seatsFor(staying.length)));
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
  const own = staying.indexOf(self);
  return (
    ranks.length === seatsFor(staying.length) &&
    (ranks.includes(own) || ranks.every((rank) => rank > own))
  );
}
