// What must hold in every run. A paused process counts as an owner, because it may resume at any instant.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { entryOf, type Roster, sessionOf, slotsOf } from '../../src/roster/roster.ts';
import type { MemberInfo, SlotsChange } from '../../src/view.ts';
import type { MapStore } from '../map-store.ts';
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
  /** Keys that are written once, with their slots. No eviction excuses their loss. */
  readonly #singles = new Map<string, number>();
  readonly #lostStores: MapStore[] = [];
  /** A breach inside a call of the store, where the member would catch it. */
  #breach: string | null = null;

  constructor(world: World) {
    this.#world = world;
  }

  get machines(): Machine[] {
    return this.#world.all.filter(
      ({ judge, isRetired, isRunning }) => judge === this && (isRunning || !isRetired),
    );
  }

  get running(): Machine[] {
    return this.#world.all.filter(({ judge, isRunning }) => judge === this && isRunning);
  }

  /** Runs the end of a turn, which is the only place where a member can become an owner. */
  watch(machine: Machine, settle: () => void) {
    const { core } = machine;
    const [slots, roster] = [core.slots, core.agreement.roster];
    settle();
    if (this.#breach !== null) this.#fail(this.#breach);
    if (core.agreement.roster !== roster)
      this.#checkRoster(machine, core.agreement.roster as Roster);
    if (core.slots === slots) return;
    for (const other of this.running) {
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
    const { dice } = this.#world;
    const { running } = this;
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
      if (last && dice.chance(0.8)) continue;
      by.store.set(slot, value, Buffer.from(value));
      this.#singles.set(value, slot);
    }
  }

  /** Another store must have each key that a member drops, or have had it when it was lost. */
  checkDrop({ store, index }: Machine, slot: number) {
    const others = [...this.machines.map((one) => one.store), ...this.#lostStores];
    for (const key of store?.keys(slot) ?? []) {
      if (this.#singles.has(key) && !others.some((one) => one !== store && one?.get(slot, key)))
        this.#breach ??= `${index} drops the only copy of a key in slot ${slot}`;
    }
  }

  /** The machine's process has ended, and what its store had is gone. */
  noteLostStore({ store }: Machine) {
    if (store === undefined) return;
    this.#lostStores.push(store);
    for (const slot of store.slots.keys()) this.#acknowledged.delete(slot);
  }

  /** At rest, the owners have all keys that were not in a lost store. Returns how many were. */
  checkKeys() {
    let lost = 0;
    for (const [key, slot] of this.#singles) {
      if (this.running.some(({ core, store }) => core.slots.has(slot) && store?.get(slot, key)))
        continue;
      if (!this.#lostStores.some((store) => store.get(slot, key)))
        this.#fail(`a key of slot ${slot} has not reached its owner`);
      lost++;
    }
    return lost;
  }

  /** Why the cluster is not at rest; null if it is. */
  unrest() {
    const { running } = this;
    const ids = String(running.map(({ id }) => id).sort());
    const isAll = (members: readonly MemberInfo[]) =>
      String(members.map(({ id }) => id).sort()) === ids;
    if (running.some(({ isLeaving }) => isLeaving)) return 'a member is leaving';
    if (running.some(({ isReady }) => !isReady)) return 'a member is not ready';
    if (slotsOf(running.map(({ core }) => core)).count < SLOT_COUNT) return 'a slot has no owner';
    for (const { core, events, store } of running) {
      const { roster } = core.agreement;
      if (!isAll(core.view.members)) return 'the member lists differ';
      if (roster?.version !== this.#rosters.size || roster.moves.length > 0)
        return 'slots are moving';
      if (roster.voters.length < (running.length >= 5 ? 5 : running.length >= 3 ? 3 : 1))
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
      // The slots of an evicted member may have an older value, until their next write.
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
