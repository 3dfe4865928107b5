// Hot path: reads and writes entries in their blocks (entry-layout.ts); bench in bench/keyspace.bench.ts.

import {
  type Arena,
  BLOCK_UNITS_MAX,
  copyBytes,
  type KeyProbe,
  sameBytes,
  UNIT_BITS,
  UNIT_BYTES,
  UNIT_MASK,
  UNIT_WORDS,
  viewOf,
  writeWords,
} from '@slotmesh/arena';
import { type Blocks, Form, releaseTrees, treeMemory } from '@slotmesh/collections';
import { type DetachedValue, type ExpiryTime, NO_EXPIRY } from '../keyspace.ts';
import { CELL_BYTES } from '../slot-index/index-page.ts';
import type { StoreParts } from '../store-parts.ts';
import { fieldTimerMs, ValueKind } from '../value-kind.ts';
import type { AccessClock } from './access-clock.ts';
import {
  ACCESS_SHIFT,
  HEADER_WORDS,
  KEY_LENGTH_MAX,
  KEY_LENGTH_SHIFT,
  KIND_MASK,
  KIND_SHIFT,
  LARGE,
  SHAPE_MASK,
  SHAPE_SHIFT,
  SLOT_MASK,
  TIMED,
  VALUE_LENGTH_MASK,
  WIDE,
} from './entry-layout.ts';
import { roomyUnits, spareUnitsMax, unitsOf } from './entry-size.ts';
import { timeAt, timedWord, UNPLACED, writeTime } from './entry-time.ts';
import { ExpiryHeap, HEAP_ENTRY_BYTES } from './expiry-heap.ts';
import type { FieldTimers } from './field-timers.ts';
import { LargeValues } from './large-values.ts';

const WORD_BYTES = 4;
const NO_BYTES: Uint8Array = new Uint8Array(0);
/** Up to this many words a loop copies faster than a call does. */
const LOOP_WORDS_MAX = 40;
/** Masks for the last word of a key, by the number of its bytes in that word. */
const TAIL_MASKS: Int32Array = Int32Array.of(0, 0xff, 0xffff, 0xffffff);
/** A detached value passes through this buffer, because a view of its own would cost more than the copy. */
const SHORT_VALUE: Uint8Array = new Uint8Array(1024);

export class Entries {
  /** The value that `open` read lies in `bytes[valueStart, valueEnd)`. */
  bytes: Uint8Array = NO_BYTES;
  /** A view of the same memory. Null if the value does not lie in the entry's block. */
  view: DataView | null = null;
  valueStart = 0;
  valueEnd = 0;
  kind: ValueKind = ValueKind.string;
  expireAtMs: ExpiryTime = NO_EXPIRY;
  /** Access data in the format of {@link AccessClock}. */
  access = 0;
  /** The key that `openKey` read lies in `keyBytes[keyStart, keyEnd)`. */
  keyBytes: Uint8Array = NO_BYTES;
  keyStart = 0;
  keyEnd = 0;

  readonly heap: ExpiryHeap;
  /** Number of entries in the heap by slot, and the number of those whose slot was dropped. */
  readonly expiring: Uint32Array;
  droppedExpiring = 0;
  /** Large values and long keys. */
  readonly largeValues: LargeValues;
  /** Number of entries whose value is not a string. */
  collectionCount = 0;
  readonly #arena: Arena;
  /** The memory of large collections. */
  readonly #blocks: Blocks;
  readonly #fieldTimers: FieldTimers;
  readonly #clock: AccessClock;

  /** `expiring` has a zero for each slot. */
  constructor(expiring: Uint32Array, arena: Arena, { blocks, fieldTimers, clock }: StoreParts) {
    this.#arena = arena;
    this.#blocks = blocks;
    this.largeValues = new LargeValues(arena.slabs);
    this.#fieldTimers = fieldTimers;
    this.#clock = clock;
    this.expiring = expiring;
    this.heap = new ExpiryHeap((ref, place) => {
      const words = arena.words[ref >>> UNIT_BITS];
      const at = (ref & UNIT_MASK) * UNIT_WORDS;
      const timed = at + timedWord(words[at]) + 2;
      // If exactly one of the two places is -1, the entry enters or leaves the heap.
      if ((words[timed] ^ place) < 0) expiring[words[at] & SLOT_MASK] += place < 0 ? -1 : 1;
      words[timed] = place;
    });
  }

  // ---- reading -------------------------------------------------------------------------------------------------

  matches(ref: number, probe: KeyProbe): boolean {
    const words = this.#arena.words[ref >>> UNIT_BITS];
    let at = (ref & UNIT_MASK) * UNIT_WORDS;
    const head = words[at];
    if ((head & LARGE) !== 0) return this.#matchesLarge(ref, probe);
    const { length } = probe;
    if (head >>> KEY_LENGTH_SHIFT !== length) return false;
    at += HEADER_WORDS[(head & SHAPE_MASK) >> SHAPE_SHIFT];
    const key = probe.words;
    const whole = length >> 2;
    const tail = length & 3;
    if (tail !== 0 && ((words[at + whole] ^ key[whole]) & TAIL_MASKS[tail]) !== 0) return false;
    for (let i = 0; i < whole; i++) if (words[(at + i) | 0] !== key[i]) return false;
    return true;
  }

  #matchesLarge(ref: number, probe: KeyProbe): boolean {
    this.openKey(ref);
    const { keyBytes, keyStart } = this;
    if (this.keyEnd - keyStart !== probe.length) return false;
    return sameBytes(keyBytes, keyStart, probe.bytes, probe.start, probe.start + probe.length);
  }

  /** Reads the type of the value, where it lies, the expiry and the access data. */
  open(ref: number): void {
    const segment = ref >>> UNIT_BITS;
    const words = this.#arena.words[segment];
    const at = (ref & UNIT_MASK) * UNIT_WORDS;
    const head = words[at];
    const size = words[at + 1];
    const valueLength = (head & WIDE) !== 0 ? words[at + 2] : size & VALUE_LENGTH_MASK;
    const body = at + HEADER_WORDS[(head & SHAPE_MASK) >> SHAPE_SHIFT];
    if ((head & LARGE) !== 0) {
      this.bytes = this.largeValues.at(words[body - 1]).value;
      this.view = null;
      this.valueStart = 0;
    } else {
      this.bytes = this.#arena.bytes[segment];
      this.view = this.#arena.views[segment];
      this.valueStart = body * WORD_BYTES + (head >>> KEY_LENGTH_SHIFT);
    }
    this.valueEnd = this.valueStart + valueLength;
    this.kind = ((head & KIND_MASK) >> KIND_SHIFT) as ValueKind;
    this.access = size >>> ACCESS_SHIFT;
    this.expireAtMs = (head & TIMED) === 0 ? NO_EXPIRY : timeAt(words, at + timedWord(head));
  }

  /** Reads where the key lies. */
  openKey(ref: number): void {
    const segment = ref >>> UNIT_BITS;
    const words = this.#arena.words[segment];
    const at = (ref & UNIT_MASK) * UNIT_WORDS;
    const head = words[at];
    const body = at + HEADER_WORDS[(head & SHAPE_MASK) >> SHAPE_SHIFT];
    const long = (head & LARGE) === 0 ? NO_BYTES : this.largeValues.at(words[body - 1]).key;
    const isLong = long.length > 0;
    this.keyBytes = isLong ? long : this.#arena.bytes[segment];
    this.keyStart = isLong ? 0 : body * WORD_BYTES;
    this.keyEnd = this.keyStart + (isLong ? long.length : head >>> KEY_LENGTH_SHIFT);
  }

  isLarge(ref: number): boolean {
    return (this.#headOf(ref) & LARGE) !== 0;
  }

  slotOf(ref: number): number {
    return this.#headOf(ref) & SLOT_MASK;
  }

  kindOf(ref: number): number {
    return (this.#headOf(ref) & KIND_MASK) >> KIND_SHIFT;
  }

  expireAtMsOf(ref: number): ExpiryTime {
    const words = this.#arena.words[ref >>> UNIT_BITS];
    const at = (ref & UNIT_MASK) * UNIT_WORDS;
    return (words[at] & TIMED) === 0 ? NO_EXPIRY : timeAt(words, at + timedWord(words[at]));
  }

  accessOf(ref: number): number {
    return this.#arena.words[ref >>> UNIT_BITS][accessWord(ref)] >>> ACCESS_SHIFT;
  }

  /** The higher the score, the better it is to evict the entry: its idle time, or how rarely it is used. */
  evictionScore(ref: number, byFrequency: boolean): number {
    const access = this.accessOf(ref);
    return byFrequency ? 255 - this.#clock.frequency(access) : this.#clock.idleMs(access);
  }

  /** Bytes that an entry uses, including its share of the index. */
  memoryOf(ref: number): number {
    const head = this.#headOf(ref);
    let bytes = this.#arena.unitsAt(ref) * UNIT_BYTES + CELL_BYTES;
    if ((head & LARGE) !== 0) bytes += this.largeValues.at(this.#largeNumber(ref)).heldBytes;
    if (this.expireAtMsOf(ref) !== NO_EXPIRY) bytes += HEAP_ENTRY_BYTES;
    if (this.kindOf(ref) !== ValueKind.string) {
      this.open(ref);
      bytes += treeMemory(this.bytes, this.valueStart);
    }
    return bytes;
  }

  /** Drops the references to the entry read last, so that their memory can be freed. */
  forgetEntry(): void {
    this.bytes = NO_BYTES;
    this.view = null;
    this.keyBytes = NO_BYTES;
  }

  // ---- writing -------------------------------------------------------------------------------------------------

  touch(ref: number): void {
    const words = this.#arena.words[ref >>> UNIT_BITS];
    const at = accessWord(ref);
    const access = words[at] >>> ACCESS_SHIFT;
    const touched = this.#clock.touched(access);
    if (touched !== access) {
      words[at] = (touched << ACCESS_SHIFT) | (words[at] & VALUE_LENGTH_MASK);
    }
  }

  setAccess(ref: number, access: number): void {
    const words = this.#arena.words[ref >>> UNIT_BITS];
    const at = accessWord(ref);
    words[at] = (access << ACCESS_SHIFT) | (words[at] & VALUE_LENGTH_MASK);
  }

  /**
   * Writes an entry with the key in the probe and returns its reference. `old` is the entry that it replaces, or 0. The
   * new entry uses the old one's block if it fits. The value may lie in the arena. If it is shorter than `valueLength`,
   * the remaining bytes are undefined. `isGrowing`: the value gets spare room, because it will probably grow again.
   */
  write(
    old: number,
    kind: number,
    slot: number,
    probe: KeyProbe,
    value: Uint8Array,
    valueStart: number,
    valueEnd: number,
    valueLength: number,
    expireAtMs: ExpiryTime,
    isGrowing = false,
  ): number {
    const keyLength = probe.length;
    let shape = valueLength > VALUE_LENGTH_MASK ? WIDE : 0;
    if (expireAtMs !== NO_EXPIRY) shape |= TIMED;
    const header = HEADER_WORDS[shape >> SHAPE_SHIFT];
    const units = unitsOf(header * WORD_BYTES + keyLength + valueLength);
    if (units > BLOCK_UNITS_MAX || keyLength > KEY_LENGTH_MAX) {
      const buffer = this.largeValues.allocate(
        valueLength,
        Math.min(valueLength, TOUCHED_BYTES_MAX),
        value.subarray(valueStart, valueEnd),
      );
      return this.writeLarge(old, kind, slot, probe, buffer, valueLength, expireAtMs);
    }
    const keepsAccess = old !== 0 && this.#clock.countsAccesses;
    const access = keepsAccess ? this.accessOf(old) : this.#clock.fresh();
    const place = old === 0 ? UNPLACED : this.#placeFor(old, expireAtMs);
    const isInPlace =
      old !== 0 && (this.#headOf(old) & LARGE) === 0 && this.#arena.fits(old, units);
    const ref = isInPlace
      ? old
      : this.#arena.allocate(isGrowing ? Math.min(roomyUnits(units), BLOCK_UNITS_MAX) : units);
    const segment = ref >>> UNIT_BITS;
    const words = this.#arena.words[segment];
    const bytes = this.#arena.bytes[segment];
    const at = (ref & UNIT_MASK) * UNIT_WORDS;
    let source = value;
    let from = valueStart;
    if (isInPlace && value === bytes) {
      // The new header or value could overwrite bytes that are still to be read.
      source = value.slice(valueStart, valueEnd);
      from = 0;
    }
    words[at] = slot | (kind << KIND_SHIFT) | shape | (keyLength << KEY_LENGTH_SHIFT);
    words[at + 1] = ((shape & WIDE) === 0 ? valueLength : 0) | (access << ACCESS_SHIFT);
    if ((shape & WIDE) !== 0) words[at + 2] = valueLength;
    if ((shape & TIMED) !== 0) {
      const timed = at + timedWord(shape);
      writeTime(words, timed, expireAtMs);
      words[timed + 2] = place;
    }
    const body = at + header;
    const key = probe.words;
    for (let i = 0; i < keyLength; i += 4) words[body + (i >> 2)] = key[i >> 2];
    const to = body * WORD_BYTES + keyLength;
    const end = from + valueEnd - valueStart;
    // A value that changes its size comes from the entry that was read last.
    const view = (source === this.bytes ? this.view : null) ?? viewOf(source);
    writeWords(bytes, this.#arena.views[segment], to, source, view, from, end);
    this.#schedule(ref, place, expireAtMs);
    if (old !== 0 && !isInPlace) this.#drop(old);
    return ref;
  }

  /**
   * Like {@link write}, for a value that does not lie in the block: the first `valueLength` bytes of `value`. The entry takes it
   * over without a copy.
   */
  writeLarge(
    old: number,
    kind: number,
    slot: number,
    probe: KeyProbe,
    value: Uint8Array,
    valueLength: number,
    expireAtMs: ExpiryTime,
  ): number {
    const isLong = probe.length > KEY_LENGTH_MAX;
    const keyLength = isLong ? 0 : probe.length;
    const keysEnd = probe.start + probe.length;
    const longKey = isLong ? copyBytes(probe.bytes, probe.start, keysEnd) : NO_BYTES;
    // Always with room for an expiry, so that setting one later does not require a new entry.
    const shape = LARGE | WIDE | TIMED;
    const header = HEADER_WORDS[shape >> SHAPE_SHIFT];
    const ref = this.#arena.allocate(unitsOf(header * WORD_BYTES + keyLength));
    const number = this.largeValues.add(slot, value, longKey);
    const keepsAccess = old !== 0 && this.#clock.countsAccesses;
    const access = keepsAccess ? this.accessOf(old) : this.#clock.fresh();
    const place = old === 0 ? UNPLACED : this.#placeFor(old, expireAtMs);
    const words = this.#arena.words[ref >>> UNIT_BITS];
    const at = (ref & UNIT_MASK) * UNIT_WORDS;
    words[at] = slot | (kind << KIND_SHIFT) | shape | (keyLength << KEY_LENGTH_SHIFT);
    words[at + 1] = access << ACCESS_SHIFT;
    words[at + 2] = valueLength;
    writeTime(words, at + 3, expireAtMs);
    words[at + 5] = place;
    const body = at + header;
    words[body - 1] = number;
    for (let i = 0; i < keyLength; i += 4) words[body + (i >> 2)] = probe.words[i >> 2];
    this.#schedule(ref, place, expireAtMs);
    if (old !== 0) this.#drop(old);
    return ref;
  }

  /** Sets or removes the expiry. Returns false if the entry has no room for one and must be written again. */
  setExpiry(ref: number, expireAtMs: ExpiryTime): boolean {
    const words = this.#arena.words[ref >>> UNIT_BITS];
    const at = (ref & UNIT_MASK) * UNIT_WORDS;
    if ((words[at] & TIMED) === 0) return expireAtMs === NO_EXPIRY;
    const timed = at + timedWord(words[at]);
    const place = words[timed + 2];
    if (expireAtMs === NO_EXPIRY) {
      if (place !== UNPLACED) this.heap.remove(place);
      return true;
    }
    writeTime(words, timed, expireAtMs);
    if (place === UNPLACED) this.heap.add(ref, Number(expireAtMs));
    else this.heap.change(place, Number(expireAtMs));
    return true;
  }

  /**
   * Resizes the value within its block. Returns false if the block is too small for it, or much too large. New bytes are
   * undefined.
   */
  resizeInBlock(ref: number, length: number): boolean {
    const words = this.#arena.words[ref >>> UNIT_BITS];
    const at = (ref & UNIT_MASK) * UNIT_WORDS;
    const head = words[at];
    const isWide = length > VALUE_LENGTH_MASK;
    if ((head & LARGE) !== 0 || isWide !== ((head & WIDE) !== 0)) return false;
    const header = HEADER_WORDS[(head & SHAPE_MASK) >> SHAPE_SHIFT] * WORD_BYTES;
    const units = unitsOf(header + (head >>> KEY_LENGTH_SHIFT) + length);
    if (units > BLOCK_UNITS_MAX) return false;
    const spare = this.#arena.unitsAt(ref) - units;
    if ((spare < 0 || spare > spareUnitsMax(units)) && !this.#arena.fits(ref, units)) return false;
    if (isWide) words[at + 2] = length;
    else words[at + 1] = (words[at + 1] & ~VALUE_LENGTH_MASK) | length;
    return true;
  }

  /**
   * Resizes the value of a LARGE entry. New bytes are zero. Returns false if the entry must be written again: because it
   * is or becomes a small one, or because it would hold far more memory than it needs.
   */
  resizeLarge(ref: number, length: number): boolean {
    const words = this.#arena.words[ref >>> UNIT_BITS];
    const at = (ref & UNIT_MASK) * UNIT_WORDS;
    if ((words[at] & LARGE) === 0 || length < BLOCK_UNITS_MAX * UNIT_BYTES) return false;
    const large = this.largeValues.at(this.#largeNumber(ref));
    const { value } = large;
    if (value.length > 4 * length) return false;
    const oldLength = words[at + 2];
    if (length > value.length) {
      const capacity = length + Math.min(length >> 1, SLACK_MAX);
      const larger = this.largeValues.allocate(capacity, length, value.subarray(0, oldLength));
      this.largeValues.replaceValue(large, larger);
    } else if (length > oldLength) value.fill(0, oldLength, length);
    words[at + 2] = length;
    return true;
  }

  /** Takes the value out of an entry that is about to be released. Copies the value only if it lies in the block. */
  detach(ref: number): DetachedValue {
    this.open(ref);
    const { kind, expireAtMs, access, bytes, valueStart, valueEnd } = this;
    const length = valueEnd - valueStart;
    if (kind !== ValueKind.string) this.#blocks.keyedBytes -= treeMemory(bytes, valueStart);
    this.#stopFieldTimer(ref);
    if (this.isLarge(ref)) {
      const { value } = this.largeValues.detach(this.#largeNumber(ref));
      return { kind, expireAtMs, access, bytes: value, length };
    }
    const copy = copyBytes(bytes, valueStart, valueEnd);
    // The blocks of a collection belong to the copy now.
    if (kind !== ValueKind.string) bytes[valueStart] = Form.listpack;
    return { kind, expireAtMs, access, bytes: copy, length };
  }

  /** Like {@link write}, for a value that {@link detach} took out of another entry. */
  attach(old: number, slot: number, probe: KeyProbe, detached: DetachedValue): number {
    const { kind, bytes, length, expireAtMs, access } = detached;
    const isLarge = length > BLOCK_UNITS_MAX * UNIT_BYTES;
    const isShort = length <= SHORT_VALUE.length;
    if (isShort) SHORT_VALUE.set(length === bytes.length ? bytes : bytes.subarray(0, length));
    const source = isShort ? SHORT_VALUE : bytes;
    const ref = isLarge
      ? this.writeLarge(old, kind, slot, probe, bytes, length, expireAtMs)
      : this.write(old, kind, slot, probe, source, 0, length, length, expireAtMs);
    if (access >= 0) this.setAccess(ref, access);
    return ref;
  }

  /** Counts a value that an entry is about to get. {@link releaseValue} takes that back. */
  countValue(kind: ValueKind, bytes: Uint8Array, start: number): void {
    if (kind === ValueKind.string) return;
    this.collectionCount++;
    this.#blocks.keyedBytes += treeMemory(bytes, start);
  }

  /** Gives up the value of an entry that is about to be deleted, or to get another value. */
  releaseValue(ref: number): void {
    if (this.kindOf(ref) === ValueKind.string) return;
    this.collectionCount--;
    this.open(ref);
    this.#stopFieldTimer(ref);
    this.#blocks.keyedBytes -= treeMemory(this.bytes, this.valueStart);
    releaseTrees(this.#blocks, this.bytes, this.valueStart);
  }

  /** The value that `open` has read is about to lose its key. */
  #stopFieldTimer(ref: number): void {
    const timeMs = fieldTimerMs(this.kind, this.bytes, this.valueStart);
    if (timeMs === 0) return;
    this.openKey(ref);
    const { keyBytes, keyStart, keyEnd } = this;
    this.#fieldTimers.remove(timeMs, this.slotOf(ref), keyBytes, keyStart, keyEnd);
  }

  /** Frees an entry and all its memory. */
  release(ref: number): void {
    this.releaseValue(ref);
    const words = this.#arena.words[ref >>> UNIT_BITS];
    const at = (ref & UNIT_MASK) * UNIT_WORDS;
    if ((words[at] & TIMED) !== 0) {
      const place = words[at + timedWord(words[at]) + 2];
      if (place !== UNPLACED) this.heap.remove(place);
    }
    this.#drop(ref);
  }

  /** Removes the entries of a slot from the counts. {@link releaseDropped} must still be called for each of them. */
  dropSlot(slot: number): void {
    this.droppedExpiring += this.expiring[slot];
    this.expiring[slot] = 0;
  }

  releaseDropped(ref: number): void {
    this.releaseValue(ref);
    this.unscheduleDropped(ref);
    this.#drop(ref);
  }

  /** Removes an entry of a dropped slot from the expiry heap. */
  unscheduleDropped(ref: number): void {
    const words = this.#arena.words[ref >>> UNIT_BITS];
    const at = (ref & UNIT_MASK) * UNIT_WORDS;
    if ((words[at] & TIMED) === 0) return;
    const place = words[at + timedWord(words[at]) + 2];
    if (place === UNPLACED) return;
    // The heap subtracts the entry from its slot's count, which does not include it any more.
    this.expiring[words[at] & SLOT_MASK]++;
    this.droppedExpiring--;
    this.heap.remove(place);
  }

  /** Moves an entry to another block of its class. Returns the new reference. */
  move(ref: number): number {
    const to = this.#arena.allocate(this.#arena.unitsAt(ref));
    const words = this.#arena.words[ref >>> UNIT_BITS];
    const at = (ref & UNIT_MASK) * UNIT_WORDS;
    const target = this.#arena.words[to >>> UNIT_BITS];
    const targetAt = (to & UNIT_MASK) * UNIT_WORDS;
    const end = at + this.#arena.unitsAt(ref) * UNIT_WORDS;
    if (end - at > LOOP_WORDS_MAX) target.set(words.subarray(at, end), targetAt);
    else for (let i = at, j = targetAt; i < end; i++, j++) target[j] = words[i];
    if ((words[at] & TIMED) !== 0) {
      const place = words[at + timedWord(words[at]) + 2];
      if (place !== UNPLACED) this.heap.relocate(place, to);
    }
    this.#arena.free(ref);
    return to;
  }

  // ---- parts ---------------------------------------------------------------------------------------------------

  #headOf(ref: number): number {
    return this.#arena.words[ref >>> UNIT_BITS][(ref & UNIT_MASK) * UNIT_WORDS];
  }

  /** The place in the heap that the entry's replacement takes over, or -1. */
  #placeFor(old: number, expireAtMs: ExpiryTime): number {
    const words = this.#arena.words[old >>> UNIT_BITS];
    const at = (old & UNIT_MASK) * UNIT_WORDS;
    if ((words[at] & TIMED) === 0) return UNPLACED;
    const place = words[at + timedWord(words[at]) + 2];
    if (place === UNPLACED || expireAtMs !== NO_EXPIRY) return place;
    this.heap.remove(place);
    return UNPLACED;
  }

  /** Puts a new entry into the heap, at the place of the entry that it replaces if there is one. */
  #schedule(ref: number, place: number, expireAtMs: ExpiryTime): void {
    if (place !== UNPLACED) {
      this.heap.relocate(place, ref);
      this.heap.change(place, Number(expireAtMs));
    } else if (expireAtMs !== NO_EXPIRY) this.heap.add(ref, Number(expireAtMs));
  }

  /** The number of a LARGE entry in {@link largeValues}. */
  #largeNumber(ref: number): number {
    const words = this.#arena.words[ref >>> UNIT_BITS];
    const at = (ref & UNIT_MASK) * UNIT_WORDS;
    return words[at + HEADER_WORDS[(words[at] & SHAPE_MASK) >> SHAPE_SHIFT] - 1];
  }

  #drop(ref: number): void {
    if (this.isLarge(ref)) this.largeValues.drop(this.#largeNumber(ref));
    this.#arena.free(ref);
  }
}

/**
 * A large value that grows gets half of its length as spare room, up to this much. Otherwise each append would copy all
 * of it.
 */
const SLACK_MAX: number = 16 * 1024 * 1024;

/**
 * The OS provides this much of a new string at once, and the rest when it is used. A migration or a restore creates a long string with its
 * last piece, and that must not stall the node.
 */
const TOUCHED_BYTES_MAX: number = 1024 * 1024;

function accessWord(ref: number): number {
  return (ref & UNIT_MASK) * UNIT_WORDS + 1;
}
