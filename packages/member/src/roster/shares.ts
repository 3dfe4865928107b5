// Who should have which slots. Workers get equal shares, and a slot only moves from a member above its share to one below it.

import { SLOT_COUNT, type SlotRange, SlotSet } from '@slotmesh/crc16-slots';
import { type Entry, formatAddress, type Move, slotsOf } from './roster.ts';

/** Slots have no owner while their data is copied, so a member with a store gives away this many at a time. */
const COPIED_SLOTS_MAX = 512;

/** Gives the slots of failed members to their standbys, and all other slots without an owner to the workers. */
export function assignUnowned(
  members: readonly Entry[],
  moves: readonly Move[],
  failed: readonly Entry[],
): readonly Entry[] {
  if (members.reduce((sum, { slots }) => sum + slots.count, 0) === SLOT_COUNT) return members;
  const heirs = members.map((entry) =>
    withSlots(entry, slotsOf(failed.filter((one) => standbyOf(one, members) === entry))),
  );
  let unowned = SlotSet.ALL.difference(slotsOf(heirs));
  const needs = needsOf(heirs, moves, slotsOf([...members, ...failed]).count > 0);
  return heirs.map((entry) => {
    const share = firstSlots(unowned, needs.get(entry.id) ?? 0);
    unowned = unowned.difference(share);
    return withSlots(entry, share);
  });
}

/** New moves towards equal shares, beside those that are open. */
export function planMoves(
  members: readonly Entry[],
  open: readonly Move[],
  version: number,
): Move[] {
  // A leaver's slots count as its standby's from the start, or the workers would fill that standby up meanwhile.
  const bequests = members.flatMap((entry) => {
    const heir = entry.isLeaving ? standbyOf(entry, members) : undefined;
    return heir ? [{ id: '', from: entry.id, to: heir.id, slots: restingSlots(entry, open) }] : [];
  });
  const needs = needsOf(members, [...open, ...bequests], true);
  const moves: Move[] = [];
  const start = (source: Entry, to: string, countMax: number): number => {
    const resting = restingSlots(source, [...open, ...moves]);
    const room = source.hasStore
      ? COPIED_SLOTS_MAX - (source.slots.count - resting.count)
      : SLOT_COUNT;
    const slots = firstSlots(resting, Math.min(countMax, room));
    if (slots.count > 0)
      moves.push({ id: `${version}.${moves.length}`, from: source.id, to, slots });
    return slots.count;
  };
  for (const source of members) {
    const bequest = bequests.find(({ from }) => from === source.id);
    if (bequest !== undefined) start(source, bequest.to, SLOT_COUNT);
    let surplus = -(needs.get(source.id) ?? 0);
    for (const [id, need] of needs) {
      if (surplus <= 0) break;
      const count = need > 0 ? start(source, id, Math.min(need, surplus)) : 0;
      needs.set(id, need - count);
      surplus -= count;
    }
  }
  return moves;
}

/**
 * By member: how many slots it lacks once the moves have ended; negative if it has too many. A standby works from its first slot on.
 * `mayDraft`: standbys work too if no other member does. In a new cluster they wait instead.
 */
function needsOf(
  members: readonly Entry[],
  moves: readonly Move[],
  mayDraft: boolean,
): Map<string, number> {
  const needs = new Map(members.map(({ id, slots }) => [id, -slots.count]));
  const needOf = (id: string): number => needs.get(id) ?? 0;
  for (const { from, to, slots } of moves) {
    needs.set(from, needOf(from) + slots.count).set(to, needOf(to) - slots.count);
  }
  const staying = members.filter(({ isLeaving }) => !isLeaving);
  const working = staying.filter(({ id, standbyFor }) => standbyFor === '' || needOf(id) < 0);
  const workers = working.length === 0 && mayDraft ? staying : working;
  // The remainder of the division stays with those that have most.
  for (const [rank, { id }] of workers.sort((a, b) => needOf(a.id) - needOf(b.id)).entries()) {
    needs.set(id, needOf(id) + Math.ceil((SLOT_COUNT - rank) / workers.length));
  }
  return needs;
}

function standbyOf(entry: Entry, members: readonly Entry[]): Entry | undefined {
  const address = formatAddress(entry);
  return members.find(({ standbyFor, isLeaving }) => standbyFor === address && !isLeaving);
}

function restingSlots({ id, slots }: Entry, moves: readonly Move[]): SlotSet {
  return slots.difference(slotsOf(moves.filter(({ from }) => from === id)));
}

function withSlots(entry: Entry, slots: SlotSet): Entry {
  return slots.count === 0 ? entry : { ...entry, slots: entry.slots.union(slots) };
}

function firstSlots(slots: SlotSet, count: number): SlotSet {
  if (count <= 0) return SlotSet.EMPTY;
  const ranges: SlotRange[] = [];
  let missing = count;
  for (const { start, end } of slots.ranges()) {
    if (missing > 0) ranges.push({ start, end: Math.min(end, start + missing - 1) });
    missing -= end - start + 1;
  }
  return SlotSet.fromRanges(ranges);
}
