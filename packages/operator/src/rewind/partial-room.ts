// Finds room for a rewind of some keys, or refuses it.
//
// The keys that go are always deleted first. A key that changes keeps its present value until the new one is whole, so both need room
// for a moment. If that is too much, the largest of those keys are deleted first too, as few as possible.

import { keySlot, type SlotSet } from '@slotmesh/crc16-slots';
import type { ClusterTask } from '@slotmesh/slot-migration';
import type { ClusterAccess } from '@slotmesh/slot-migration/internal';
import type { LiveNode } from '../admin/survey.ts';
import type { ChangePlan } from '../backup/change-plan.ts';
import type { ShardWrites } from '../backup/disk-room.ts';
import { commandOn, type KeyName } from '../backup/key-scan.ts';
import { loggedCommands } from '../backup/key-sender.ts';
import { memoryOf, noRoomText, sumOver } from '../backup/room.ts';
import { writerOf } from '../backup/slot-writer.ts';
import { type ChosenKeys, Mark } from './chosen-keys.ts';
import type { PastPart } from './past.ts';

/** The commands in flight count against `maxmemory` too. */
const COMMAND_BYTES_MAX: number = 2 * 1024 * 1024;
/** A node takes memory in pages, and its tables grow in steps. */
const GROWTH = 1.05;
/** Present values are sorted into classes by the number of bits of their size. */
const CLASS_COUNT = 48;
/** A guess for the name of a key that goes. */
const NAME_BYTES = 64;
const MEMORY_USAGE = ['MEMORY', 'USAGE'];

export interface RoomPlan {
  /** Null if the keys fit. */
  readonly refusal: string | null;
  /** The number of keys that change, and are deleted first. */
  readonly makingRoom: number;
}

/** What the rewind needs at one primary. All numbers are bytes. */
class Need {
  readonly primary: LiveNode;
  readonly roomBytes: number;
  /** The keys that return, less those that go. */
  #baseBytes: number;
  /** Of the keys that change, by class: the sum of their differences, the sum of those that grow, and the most that one needs twice. */
  readonly #differences = new Float64Array(CLASS_COUNT);
  readonly #growths = new Float64Array(CLASS_COUNT);
  readonly #overlaps = new Float64Array(CLASS_COUNT);

  constructor(primary: LiveNode, addedBytes: number) {
    const { limitBytes, keptBytes, backlogBytes } = memoryOf(primary.report.info);
    const buffers = Math.min(addedBytes, backlogBytes) + Math.min(addedBytes, COMMAND_BYTES_MAX);
    this.primary = primary;
    this.roomBytes = addedBytes === 0 ? Infinity : limitBytes - keptBytes - buffers;
    this.#baseBytes = addedBytes;
  }

  goes(presentBytes: number): void {
    this.#baseBytes -= presentBytes;
  }

  /** Returns the class of the key. */
  changes(presentBytes: number, pastBytes: number): number {
    const sizeClass = Math.ceil(Math.log2(presentBytes + 1));
    this.#baseBytes -= pastBytes;
    this.#differences[sizeClass] += pastBytes - presentBytes;
    this.#growths[sizeClass] += Math.max(0, pastBytes - presentBytes);
    const overlap = Math.min(pastBytes, presentBytes);
    this.#overlaps[sizeClass] = Math.max(this.#overlaps[sizeClass], overlap);
    return sizeClass;
  }

  /** The most that the node needs beyond its present use, if the keys of this class and above are deleted first. */
  peakBytes(firstClass: number = CLASS_COUNT): number {
    const sum = (numbers: Float64Array): number => numbers.reduce((a, b) => a + b, 0);
    const bytes =
      this.#baseBytes +
      sum(this.#differences.subarray(firstClass)) +
      sum(this.#growths.subarray(0, firstClass)) +
      Math.max(0, ...this.#overlaps.subarray(0, firstClass));
    return bytes > 0 ? GROWTH * bytes : bytes;
  }

  /** The highest class for {@link peakBytes} with which the keys fit. Negative if there is none. */
  get firstClass(): number {
    let sizeClass = CLASS_COUNT;
    while (sizeClass >= 0 && this.peakBytes(sizeClass) > this.roomBytes) sizeClass--;
    return sizeClass;
  }
}

/** Marks the keys that make room. `leftovers` are deleted first too. Changes nothing in the cluster. @throws MigrationError */
export function* planRoom(
  cluster: ClusterAccess,
  primaries: readonly LiveNode[],
  plan: ChangePlan,
  keys: ChosenKeys,
  leftovers: readonly KeyName[],
): ClusterTask<RoomPlan> {
  const { table } = keys;
  for (let row = 0; row < table.size; row++) {
    if (table.markOf(row) === Mark.makesRoom) table.setMark(row, Mark.changes);
  }
  const short = primaries
    .map((primary) => new Need(primary, sumOver(primary.slots, plan.addedBytes)))
    .filter((need) => need.peakBytes() > need.roomBytes);
  // Usually the keys fit beside all present ones, which then need not be measured.
  if (short.length === 0) return { refusal: null, makingRoom: 0 };
  const send = writerOf(cluster, primaries);
  const needOf = (slot: number) => short.find(({ primary }) => primary.slots.has(slot));
  const staged = leftovers.map((name) => commandOn(MEMORY_USAGE, name));
  for (const [i, bytes] of (yield* send(staged)).entries())
    needOf(staged[i].slot)?.goes(Number(bytes));
  const classes = new Uint8Array(table.size);
  const measured = [Mark.goes, Mark.changes];
  for (const { rows, commands } of keys.commands(MEMORY_USAGE, measured)) {
    for (const [i, bytes] of (yield* send(commands)).entries()) {
      const [row, need] = [rows[i], needOf(commands[i].slot)];
      if (table.markOf(row) === Mark.goes) need?.goes(Number(bytes));
      else classes[row] = need?.changes(Number(bytes), table.bytesOf(row)) ?? 0;
    }
  }
  const full = short.find(({ firstClass }) => firstClass < 0);
  if (full !== undefined) {
    const { primary, roomBytes } = full;
    const addedBytes = sumOver(primary.slots, plan.addedBytes);
    const refusal = noRoomText(
      primary.name,
      addedBytes,
      addedBytes + roomBytes - full.peakBytes(0),
    );
    return { refusal, makingRoom: 0 };
  }
  const firstClasses = new Map(short.map((need) => [need, need.firstClass]));
  let makingRoom = 0;
  for (let row = 0; row < table.size; row++) {
    if (table.markOf(row) !== Mark.changes) continue;
    const need = needOf(keySlot(table.nameOf(row).key));
    if (need === undefined || classes[row] < (firstClasses.get(need) as number)) continue;
    table.setMark(row, Mark.makesRoom);
    makingRoom++;
  }
  return { refusal: null, makingRoom };
}

/** What the rewind sends to the owner of these slots. A deletion takes room on a disk too. */
export function writesOf(
  parts: readonly PastPart[],
  plan: ChangePlan,
  keys: ChosenKeys,
  owned: SlotSet,
): ShardWrites {
  const online = keys.scope.missingOnly ? 'missing' : 'replace';
  return {
    memoryBytes: sumOver(owned, plan.addedBytes) + NAME_BYTES * plan.going,
    *commands() {
      for (const { commands } of keys.commands(['UNLINK'], [Mark.goes, Mark.makesRoom]))
        yield commands.filter(({ slot }) => owned.has(slot));
      for (const part of parts) {
        const slots = part.slots.intersection(owned);
        yield* loggedCommands(part.chunks(), { slots, online, wants: keys.isWritten });
      }
    },
  };
}
