// What the next roster should be, by the reports of the members. Slots leave an entry in only two ways: its process has reported
// the move as sent, or the entry is removed, for which the voters outwait its lease.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { Report } from './reports.ts';
import {
  type Entry,
  entryOf,
  hasMajority,
  isVoter,
  type Move,
  type Roster,
  sessionOf,
  slotsOf,
} from './roster.ts';
import { chooseVoters } from './seats.ts';
import { assignUnowned, planMoves } from './shares.ts';

/** A member that misses more departures than this reports the older ones as failures. */
const LEFT_MAX = 64;

type Recent = ReadonlyMap<string, Report>;

/** Null if nothing has to change. */
export function planRoster(base: Roster, reports: Recent): Roster | null {
  const version = base.version + 1;
  const hasFailed = (entry: Entry): boolean =>
    hasMajority(base.voters, (id) => reports.get(id)?.silent.includes(sessionOf(entry)) ?? false);
  const updated = updateEntries(base, reports);
  const failed = updated.filter(hasFailed);
  const gone = updated.filter((entry) => mayGo(base, entry));
  const present = updated.filter((entry) => !failed.includes(entry) && !gone.includes(entry));
  const { sent, open } = sortMoves(base, present, reports);
  const members = assignUnowned(
    present.map((entry) => applyMoves(entry, sent)),
    open,
    failed,
  );
  const moves = [...open, ...planMoves(members, open, version)];
  // A change of voters suspends all grants, so it must not wait for the lease of a failed member.
  const newVoters = failed.length > 0 ? null : chooseVoters(base, members, reports);
  if (newVoters === null && isSame(members, base.members) && isSame(moves, base.moves)) return null;
  const voters = (newVoters ?? base.voters).map((voter) => {
    const { id, host, port } = entryOf({ members }, voter.id) ?? voter;
    return { id, host, port };
  });
  const votersSince = newVoters === null ? base.votersSince : version;
  const left = [...base.left.slice(-LEFT_MAX), ...gone.map(sessionOf)];
  return { cluster: base.cluster, version, voters, votersSince, members, moves, left };
}

/** Admits new processes, and marks those that want to leave. A restarted member keeps its slots: the lock on its folder shows that the former run is over. */
function updateEntries(base: Roster, reports: Recent): Entry[] {
  const entries = new Map(base.members.map((entry) => [entry.id, entry]));
  for (const [id, { profile, isLeaving, isConnected }] of reports) {
    const entry = entries.get(id);
    if (entry === undefined ? isConnected && !isLeaving : profile.run > entry.run) {
      const slots = entry?.slots ?? SlotSet.EMPTY;
      entries.set(id, { ...profile, since: base.version + 1, isLeaving, slots });
    } else if (entry?.run === profile.run && isLeaving && !entry.isLeaving) {
      entries.set(id, { ...entry, isLeaving });
    }
  }
  return [...entries.values()];
}

/** A leaver gives up its seat first. Its removal then proves that the new voters work without it. */
function mayGo(base: Roster, { id, isLeaving, slots }: Entry): boolean {
  return isLeaving && slots.count === 0 && !isVoter(base, id);
}

/** The moves that are finished, and those that continue. The others are cancelled. */
function sortMoves(
  base: Roster,
  members: readonly Entry[],
  reports: Recent,
): Record<'sent' | 'open', Move[]> {
  const lasting = new Map(
    members.filter(({ since }) => since <= base.version).map((entry) => [entry.id, entry]),
  );
  const sent: Move[] = [];
  const open: Move[] = [];
  for (const move of base.moves) {
    if (!lasting.has(move.from) || lasting.get(move.to)?.isLeaving !== false) continue;
    const report = reports.get(move.from);
    if (report?.sent.includes(move.id)) sent.push(move);
    else if (!report?.abandoned.includes(move.id)) open.push(move);
  }
  return { sent, open };
}

function applyMoves(entry: Entry, moves: readonly Move[]): Entry {
  const given = slotsOf(moves.filter(({ from }) => from === entry.id));
  const received = slotsOf(moves.filter(({ to }) => to === entry.id));
  if (given.count + received.count === 0) return entry;
  return { ...entry, slots: entry.slots.difference(given).union(received) };
}

function isSame<T>(a: readonly T[], b: readonly T[]): boolean {
  return a.length === b.length && a.every((one, i) => one === b[i]);
}
