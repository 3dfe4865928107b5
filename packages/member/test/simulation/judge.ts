// What must hold in every run. A paused process counts as an owner, because it may resume at any instant.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { entryOf, type Roster, sessionOf, slotsOf } from '../../src/roster/roster.ts';
import type { MemberInfo, SlotsChange } from '../../src/view.ts';
import type { Machine, World } from './world.ts';

const WRITTEN_SLOTS = Array.from({ length: 64 }, (_, i) => i * 256 + 7);

export class Judge {
  readonly counts = { writes: 0, readsAfterMoves: 0, evictions: 0, departures: 0, voterChanges: 0 };
  /** Called in the turn in which a version is chosen. */
  onChosen: (proposer: Machine) => void = () => {};
  readonly #world: World;
  readonly #rosters = new Map<number, Roster>();
  readonly #epochs = new Int32Array(SLOT_COUNT);
  readonly #owners = new Int32Array(SLOT_COUNT);
  readonly #acknowledged = new Map<number, { value: string; by: Machine }>();

  constructor(world: World) {
    this.#world = world;
  }

  /** Runs the end of a turn, which is the only place where a member can become an owner. */
  watch(machine: Machine, settle: () => void) {
    const { core } = machine;
    const [slots, roster] = [core.slots, core.agreement.roster];
    settle();
    if (core.agreement.roster !== roster)
      this.#checkRoster(machine, core.agreement.roster as Roster);
    if (core.slots === slots) return;
    for (const other of this.#world.running) {
      if (other !== machine && other.core.slots.intersects(core.slots))
        this.#fail(`two owners: ${machine.index} and ${other.index}`);
    }
  }

  checkEpoch({ index }: Machine, { gained, epoch }: SlotsChange) {
    const [epochs, owners] = [this.#epochs, this.#owners];
    for (const { start, end } of gained.ranges()) {
      for (let slot = start; slot <= end; slot++) {
        if (epoch < epochs[slot] + Number(owners[slot] !== index))
          this.#fail(`old epoch for slot ${slot}`);
      }
      epochs.fill(epoch, start, end + 1);
      owners.fill(index, start, end + 1);
    }
  }

  /** Owners read this many slots, and must find the last acknowledged write. Then they write. */
  write(count = WRITTEN_SLOTS.length) {
    const { dice, running } = this.#world;
    const first = dice.below(WRITTEN_SLOTS.length);
    for (let i = 0; i < count; i++) {
      const slot = WRITTEN_SLOTS[(first + i) % WRITTEN_SLOTS.length];
      const by = running.find(({ core, process }) => !process.isPaused && core.slots.has(slot));
      if (by?.store === undefined) continue;
      const last = this.#acknowledged.get(slot);
      if (last && last.value !== Buffer.from(by.store.get(slot, 'key') ?? []).toString())
        this.#fail(`lost write in slot ${slot}`);
      if (last && last.by !== by) this.counts.readsAfterMoves++;
      const value = String(this.counts.writes++);
      by.store.set(slot, 'key', Buffer.from(value));
      this.#acknowledged.set(slot, { value, by });
    }
  }

  /** Why the cluster is not at rest; null if it is. */
  unrest() {
    const { running } = this.#world;
    const ids = String(running.map(({ id }) => id).sort());
    const isAll = (members: readonly MemberInfo[]) =>
      String(members.map(({ id }) => id).sort()) === ids;
    if (running.some(({ isLeaving }) => isLeaving)) return 'a member is leaving';
    if (slotsOf(running.map(({ core }) => core)).count < SLOT_COUNT) return 'a slot has no owner';
    for (const { core, events, store } of running) {
      const { roster } = core.agreement;
      if (!isAll(core.view.members)) return 'the member lists differ';
      if (roster?.version !== this.#rosters.size || roster.moves.length > 0)
        return 'slots are moving';
      if (roster.voters.length < (running.length >= 5 ? 5 : Math.min(running.length, 3)))
        return 'seats are empty';
      const alive = new Set<MemberInfo>();
      for (const event of events) {
        if (event.kind === 'join' || event.kind === 'alive') alive.add(event.value);
        if (event.kind === 'fail' || event.kind === 'leave' || event.kind === 'suspect')
          alive.delete(event.value);
      }
      if (!isAll([...alive])) return 'the events give another member list';
      if ([...(store?.slots.keys() ?? [])].some((slot) => !core.slots.has(slot)))
        return 'data is left behind';
    }
    const shares = running
      .filter((one) => one.standbyFor === '' || one.core.slots.count > 0)
      .map(({ core }) => core.slots.count);
    return Math.max(...shares) - Math.min(...shares) > 1 ? `the shares are ${shares}` : null;
  }

  #checkRoster(machine: Machine, roster: Roster) {
    const known = this.#rosters.get(roster.version);
    if (known !== undefined) {
      if (describe(known) !== describe(roster))
        this.#fail(`two rosters of version ${roster.version}`);
      return;
    }
    this.#rosters.set(roster.version, roster);
    if (roster.votersSince === roster.version) this.counts.voterChanges++;
    for (const entry of this.#rosters.get(roster.version - 1)?.members ?? []) {
      if (entryOf(roster, entry.id)) continue;
      const hasLeft = roster.left.includes(sessionOf(entry));
      this.counts[hasLeft ? 'departures' : 'evictions']++;
      // The only excuse for a loss: the slots of an evicted member, until their next write.
      for (const slot of WRITTEN_SLOTS)
        if (!hasLeft && entry.slots.has(slot)) this.#acknowledged.delete(slot);
    }
    this.onChosen(machine);
  }

  #fail(what: string): never {
    throw new Error(`${what} at ${this.#world.time.nowMs} ms`);
  }
}

function describe({ cluster, voters, members, moves }: Roster) {
  return JSON.stringify([
    cluster,
    voters.map(({ id }) => id),
    members.map((entry) => [sessionOf(entry), entry.run, entry.isLeaving, entry.slots]),
    moves.map(({ id, from, to, slots }) => [id, from, to, slots]),
  ]);
}
