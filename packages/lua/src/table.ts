// Hot path: the tables of Lua programs.
//
// The values of the keys 1 to n lie in an array, all others in a hash part. Keys of the hash part keep their place when their
// value becomes nil, so that `next` can go on from them, as Lua allows it while a table is traversed.
//
// `keys.ts` tells how programs find fields without a search, and `table-layout.ts` what `#` returns if the keys 1 to n have holes.

import { FieldName, KeyList } from './keys.ts';
import { beforeGrowth, GROWTH_MASK } from './runtime/growth.ts';
import { journal } from './runtime/journal.ts';
import { charge, requireRoom } from './runtime/memory.ts';
import { TableLayout } from './table-layout.ts';
import type { LuaThread } from './thread.ts';
import type { LuaUserdata } from './userdata.ts';

/**
 * What Lua values are in JavaScript:
 *
 * | Lua | JavaScript |
 * |---|---|
 * | nil | undefined |
 * | boolean, number | the same |
 * | string | a string with one character per byte, U+0000 to U+00FF |
 * | table | {@link LuaTable} |
 * | function | a function that is called as {@link LuaFunction} says |
 * | thread | {@link LuaThread} |
 * | userdata | {@link LuaUserdata} |
 *
 * `null` is not a Lua value.
 */
export type LuaValue =
  | undefined
  | boolean
  | number
  | string
  | LuaTable
  | LuaFunction
  | LuaThread
  | LuaUserdata;

/**
 * A Lua function, or one that Lua programs can call. The number of arguments counts, as `select('#', ...)` can tell. It returns
 * one value as it is, and no value or several as an array, which the caller must not change. So no array is allocated for the
 * usual single result. Errors are thrown as `LuaError`.
 *
 * Results of Lua functions are read with `firstOf` or `allOf` only: they may stand for a call that is still to be made.
 */
export interface LuaFunction {
  (...args: LuaValue[]): LuaResults;
  /** The same function in the form that can be paused. Functions of the host rarely have one. */
  pausable?: PausableFunction;
  /**
   * For functions of the host that programs cannot change: what a program calls instead, without the first argument, if that is a
   * constant string. So the host looks a command up once, and not at each call. It is asked once for each place in a program.
   * `isResultUsed` is false if the call is a statement.
   */
  specialize?: (first: string, isResultUsed: boolean) => LuaFunction | undefined;
}

/** What a function returns: one value, or an array of any number of values. */
export type LuaResults = LuaValue | readonly LuaValue[];

/** The form of a function that coroutines and pausable executions run. */
export type PausableFunction = (...args: LuaValue[]) => PausableRun;

/**
 * It yields `undefined` where the execution may pause, and the arguments of `coroutine.yield`, whose results it is resumed with.
 */
export type PausableRun = Generator<
  readonly LuaValue[] | undefined,
  LuaResults,
  readonly LuaValue[]
>;

/** Removed keys are dropped from the hash part when there are as many of them as other keys, and at least this many. */
const REMOVED_MIN = 16;
/** From this number on, keys that are numbers may become items though some below them are missing. */
const NUMBERS_MIN = 16;
/** Rough sizes in bytes, for the limit of memory. */
const TABLE_BYTES = 160;
const ITEM_BYTES = 8;
const KEY_BYTES = 48;
/** The journal gets a step for each of a table's first changes in a call: this many, and one for this many entries. Then it gets a copy. */
const STEPS_MIN = 4;
const ENTRIES_PER_STEP = 16;

/** The keys of tables that the host makes. Nothing follows them, so each table gets its own list. */
const NO_KEYS = new KeyList([], true, { left: 0 });
const NO_VALUES: LuaValue[] = [];
/** For tables that begin with fields only, most of which never get an item. They take an array of their own at the first one. */
export const NO_ITEMS: LuaValue[] = [];

const NEWINDEX = new FieldName('__newindex');

/** A table of a Lua program. */
export class LuaTable {
  /** The values of the keys 1 to `items.length`. The last one is not nil; others may be. Read only outside this class. */
  items: LuaValue[];
  /** The hash part: a key has the value at the same place. */
  private keys: KeyList;
  private values: LuaValue[];
  metatable: LuaTable | undefined = undefined;
  /** Programs cannot change the table. Compiled programs rely on its values, so this cannot be taken back. */
  readonly = false;
  /** The most items that the table had when it lost some. */
  private lengthMax = 0;
  /** Null until the table has a hole. */
  private layout: TableLayout | null = null;
  /** For how many items and other keys its constructor has made room. A table of the host has grown from nothing. */
  private firstItemCount: number;
  private firstKeyCount: number;
  /** See `runtime/journal.ts`. */
  private stamp: number = journal.call;

  /** `items` are the values of the keys 1 to n. The table keeps the arrays. */
  constructor(items: LuaValue[] = [], keys: KeyList = NO_KEYS, values: LuaValue[] = NO_VALUES) {
    charge(TABLE_BYTES + items.length * ITEM_BYTES);
    this.items = items;
    this.keys = keys;
    this.values = values;
    this.firstItemCount = keys === NO_KEYS ? 0 : items.length;
    this.firstKeyCount = values.length;
    for (let i = 0; i < items.length; i++) {
      if (items[i] !== undefined) continue;
      this.beginLayout();
      this.trim();
      break;
    }
  }

  /** For a constructor that fills a new table afterwards: it has this many items and other keys. */
  reserve(itemCount: number, keyCount: number): this {
    this.firstItemCount = itemCount;
    this.firstKeyCount = keyCount;
    return this;
  }

  /** Adds the items of such a constructor, which come last. Its last expression may have given more than there is room for. */
  fill(items: readonly LuaValue[]): this {
    if (items.length > this.firstItemCount) this.firstItemCount = items.length;
    this.layout?.growArray(items.length);
    for (let i = 0; i < items.length; i++) this.set(i + 1, items[i]);
    return this;
  }

  /** A border, as the operator `#` returns it without metatables. */
  get length(): number {
    return this.layout === null ? this.items.length : this.layout.border;
  }

  /** The table is about to get its first hole. Its past is not recorded: the other keys are taken to have come before the items. */
  private beginLayout(): TableLayout {
    const length = Math.max(this.items.length, this.lengthMax);
    let filled = Math.min(length, this.firstItemCount);
    const had = (key: unknown): boolean => typeof key !== 'number' || key <= filled;
    const layout = new TableLayout(this.firstItemCount, this.firstKeyCount, had);
    for (const key of this.keys.names) if (key !== null) layout.assign(key);
    for (; filled < length; filled++) layout.assign(filled + 1);
    layout.has = (key) => this.get(key as LuaValue) !== undefined;
    this.layout = layout;
    return layout;
  }

  /** Whether an assignment makes a hole, or takes a place that a later item would have had. */
  private isIrregular(key: LuaValue, value: LuaValue): boolean {
    if (typeof key !== 'number' || key < 1 || !Number.isInteger(key)) return false;
    return value === undefined ? key !== this.items.length : key > this.items.length + 1;
  }

  /** Without metatables, as `rawget`. */
  get(key: LuaValue): LuaValue {
    if (typeof key === 'number') {
      const { items } = this;
      const index = key | 0;
      if (index === key && index > 0 && index <= items.length) return items[index - 1];
    }
    const place = this.keys.placeOf(key);
    return place < 0 ? undefined : this.values[place];
  }

  /** {@link get} for a name of a program. */
  field(field: FieldName): LuaValue {
    if (this.keys !== field.keys) return this.searchField(field);
    const { place } = field;
    return place < 0 ? undefined : this.values[place];
  }

  private searchField(field: FieldName): LuaValue {
    const { keys } = this;
    const place = keys.placeOf(field.name);
    // In a list that grows, the name may appear later.
    if (place >= 0 || keys.isShared) {
      field.keys = keys;
      field.place = place;
    }
    return place < 0 ? undefined : this.values[place];
  }

  /** Without metatables, as `rawset`. The key must be neither nil nor NaN. */
  set(key: LuaValue, value: LuaValue): void {
    if (this.stamp !== journal.call) this.saveKey(key, value);
    if (this.layout !== null) this.layout.assign(key);
    else if (this.isIrregular(key, value)) this.beginLayout().assign(key);
    if (typeof key === 'number') {
      const { items } = this;
      const index = key | 0;
      if (index === key && index > 0 && index <= items.length + 1) {
        if (index <= items.length) {
          items[index - 1] = value;
          if (value === undefined && index === items.length) this.trim();
        } else if (value !== undefined) this.append(value);
        else this.setHashed(key, value);
        return;
      }
    }
    this.setHashed(key, value);
  }

  /** {@link set} for a name of a program. */
  setField(field: FieldName, value: LuaValue): void {
    if (this.stamp !== journal.call) this.saveKey(field.name, value);
    const before = this.field(field);
    if (before !== undefined && value !== undefined) this.values[field.place] = value;
    else if (this.layout !== null) this.set(field.name, value);
    else if (field.keys === this.keys && field.place < 0) this.addField(field, value);
    else this.setHashed(field.name, value);
  }

  /** Sets a key as a program does it. False if a metamethod or an error has to decide. */
  put(key: LuaValue, value: LuaValue): boolean {
    if (typeof key === 'number' && value !== undefined && !this.readonly) {
      if (this.stamp !== journal.call) return this.putNew(key, value);
      const { items } = this;
      const index = key | 0;
      if (index === key && index > 0 && index <= items.length && items[index - 1] !== undefined) {
        items[index - 1] = value;
        return true;
      }
      // The usual way to fill an array.
      const isPlain = this.metatable === undefined && this.layout === null;
      if (key === items.length + 1 && isPlain && this.keys.numbers === 0) {
        this.pushItem(value);
        return true;
      }
    }
    return this.putNew(key, value);
  }

  /** {@link put} for a key that may be new. */
  private putNew(key: LuaValue, value: LuaValue): boolean {
    if (this.readonly || key === undefined || Number.isNaN(key)) return false;
    if (this.metatable !== undefined && this.isGuarded() && this.get(key) === undefined)
      return false;
    this.set(key, value);
    return true;
  }

  /** {@link put} for a name of a program. */
  putField(field: FieldName, value: LuaValue): boolean {
    if (this.readonly) return false;
    if (this.keys === field.keys && value !== undefined && this.stamp === journal.call) {
      const { place } = field;
      if (place >= 0 && this.values[place] !== undefined) {
        this.values[place] = value;
        return true;
      }
    }
    if (this.metatable !== undefined && this.isGuarded() && this.field(field) === undefined)
      return false;
    this.setField(field, value);
    return true;
  }

  /** Whether a metamethod decides about new keys. */
  private isGuarded(): boolean {
    return this.metatable!.field(NEWINDEX) !== undefined;
  }

  /** Adds a name that a list of shared keys does not have. */
  private addField(field: FieldName, value: LuaValue): void {
    if (value === undefined) return;
    const { keys } = this;
    if (field.extended !== keys) {
      field.extended = keys;
      field.extension = keys.followedBy(field.name);
    }
    if (field.extension === null) {
      this.addKey(field.name, value);
      return;
    }
    charge(KEY_BYTES);
    this.keys = field.extension;
    this.addValue(value);
  }

  private addValue(value: LuaValue): void {
    if (this.values === NO_VALUES) this.values = [value];
    else this.values.push(value);
  }

  /** Inserts a value before an item. */
  insertItem(key: number, value: LuaValue): void {
    if (this.layout !== null || value === undefined) {
      for (let at = this.length; at >= key; at--) this.set(at + 1, this.get(at));
      this.set(key, value);
      return;
    }
    beforeGrowth(this.items.length, ITEM_BYTES);
    charge(ITEM_BYTES);
    if (this.stamp !== journal.call) this.saveInsertion(key);
    this.items.splice(key - 1, 0, value);
    this.collectItems(this.items.length);
  }

  /** Takes an item out, and returns it. The items after it move up. */
  removeItem(key: number): LuaValue {
    const { items, length } = this;
    if (this.layout === null) {
      if (this.stamp !== journal.call) this.saveRemoval(key);
      if (length > this.lengthMax) this.lengthMax = length;
      return items.splice(key - 1, 1)[0];
    }
    const value = this.get(key);
    for (let at = key; at < length; at++) this.set(at, this.get(at + 1));
    this.set(length, undefined);
    return value;
  }

  /** Whether the journal needs a step that undoes the next change. */
  private needsStep(): boolean {
    if (this.stamp === journal.call) return false;
    const stepsMax = STEPS_MIN + (this.items.length + this.values.length) / ENTRIES_PER_STEP;
    if (journal.isRecording && journal.countChange(this) <= stepsMax) return true;
    this.saveWhole();
    return false;
  }

  private saveKey(key: LuaValue, value: LuaValue): void {
    if (this.movesKeys(key, value)) this.saveWhole();
    if (!this.needsStep()) return;
    const before = this.get(key);
    journal.add(() => this.set(key, before));
  }

  /** Whether an assignment moves the end of the items past other keys. A step would bring those back in another order. */
  private movesKeys(key: LuaValue, value: LuaValue): boolean {
    const { length } = this.items;
    if (value !== undefined) return key === length + 1 && this.get(length + 2) !== undefined;
    return key === length && length > 1 && this.items[length - 2] === undefined;
  }

  // A later hole gives the table a layout, which may then find another border. So these two steps do not ask for the length.
  private saveInsertion(key: number): void {
    if (this.needsStep()) journal.add(() => this.items.splice(key - 1, 1));
  }

  private saveRemoval(key: number): void {
    const value = this.get(key);
    if (this.needsStep()) journal.add(() => this.items.splice(key - 1, 0, value));
  }

  /** To be called before the metatable is replaced. @internal */
  saveMetatable(): void {
    const { metatable } = this;
    if (this.needsStep()) journal.add(() => Object.assign(this, { metatable }));
  }

  /** To be called before many entries move. The present call needs no further step for this table. @internal */
  saveWhole(): void {
    if (this.stamp === journal.call) return;
    if (journal.isRecording) journal.add(this.restorer());
    this.stamp = journal.call;
  }

  /** The layout is not copied: it holds no values, and finds a border in any state. */
  private restorer(): () => void {
    const bytes = (this.items.length + 2 * this.values.length) * ITEM_BYTES;
    requireRoom(bytes);
    charge(bytes);
    const { metatable, lengthMax, layout } = this;
    const [items, values] = [this.items.slice(), this.values.slice()];
    const keys = this.keys.isShared ? this.keys : this.keys.copy();
    return () => Object.assign(this, { items, keys, values, metatable, lengthMax, layout });
  }

  private pushItem(value: LuaValue): void {
    if ((this.items.length & GROWTH_MASK) === 0) this.prepareItems();
    charge(ITEM_BYTES);
    this.items.push(value);
  }

  private prepareItems(): void {
    if (this.items === NO_ITEMS) this.items = [];
    beforeGrowth(this.items.length, ITEM_BYTES);
  }

  /** Appends a value that is not nil. */
  private append(value: LuaValue): void {
    this.pushItem(value);
    this.collectItems(this.items.length);
  }

  /** The key has become an item. It leaves the hash part, and so do the following keys that have a value. */
  private collectItems(key: number): void {
    if (this.keys.numbers === 0) return;
    this.forget(key);
    for (let next = this.get(key + 1); next !== undefined; next = this.get(this.items.length + 1)) {
      this.pushItem(next);
      this.forget(this.items.length);
    }
  }

  private forget(key: number): void {
    const place = this.keys.placeOf(key);
    if (place < 0) return;
    this.replace(place, undefined);
    this.keys.forget(key, place);
  }

  private replace(place: number, value: LuaValue): void {
    const before = this.values[place];
    this.values[place] = value;
    if (this.keys.isShared || (before === undefined) === (value === undefined)) return;
    this.keys.removed += value === undefined ? 1 : -1;
  }

  private setHashed(key: LuaValue, value: LuaValue): void {
    const place = this.keys.placeOf(key);
    if (place >= 0) this.replace(place, value);
    else if (value !== undefined) this.addKey(key, value);
  }

  /** Adds a key to a list of its own. */
  private addKey(key: LuaValue, value: LuaValue): void {
    beforeGrowth(this.values.length, KEY_BYTES);
    charge(KEY_BYTES);
    if (this.keys.isShared) this.keys = this.keys.copy();
    const { removed, names, numbers } = this.keys;
    if (removed >= REMOVED_MIN && removed * 2 >= names.length) this.compact();
    // Whenever the numbers have doubled.
    const isTime = numbers >= NUMBERS_MIN && (numbers & (numbers - 1)) === 0;
    if (typeof key === 'number' && isTime && this.growItems(key)) {
      this.set(key, value);
      return;
    }
    this.keys.add(key);
    this.addValue(value);
  }

  /**
   * Moves whole numbers from the hash part to the items if more than half of the keys up to some number are there, as the C runtime
   * does it. `key` is about to be added. True if its place is among the items now.
   */
  private growItems(key: number): boolean {
    const known = this.items.length;
    const numbers = [key];
    this.keys.names.forEach((name, place) => {
      if (typeof name === 'number' && this.values[place] !== undefined) numbers.push(name);
    });
    const later = numbers
      .filter((one) => Number.isInteger(one) && one > known)
      .sort((a, b) => a - b);
    const count = later.findLastIndex((one, i) => known + i + 1 > one / 2) + 1;
    if (count === 0) return false;
    const length = later[count - 1]!;

    this.saveWhole();
    while (this.items.length < length) this.pushItem(this.get(this.items.length + 1));
    for (const moved of later.slice(0, count)) if (moved !== key) this.forget(moved);
    return length >= key;
  }

  private compact(): void {
    // Keys that a step brings back would lose their order.
    this.saveWhole();
    const { values } = this;
    const { names } = this.keys;
    const kept = new KeyList([], false);
    names.forEach((key, place) => {
      if (values[place] !== undefined) kept.add(key);
    });
    this.keys = kept;
    this.values = values.filter((value) => value !== undefined);
  }

  private trim(): void {
    const { items } = this;
    let { length } = items;
    if (length > this.lengthMax) this.lengthMax = length;
    while (length > 0 && items[length - 1] === undefined) length--;
    items.length = length;
  }

  /**
   * The key after `key` whose value is not nil; the first one after nil; nil at the end. The keys 1 to n come first, the others in
   * the order in which they were added. `null` if the table never had the key.
   */
  next(key: LuaValue): LuaValue | null {
    const place = key === undefined ? -1 : this.keys.placeOf(key);
    if (place >= 0) return this.keyAt(this.advance(-1 - place));
    if (key === undefined) return this.keyAt(this.advance(0));
    // The last items may have been removed during the traversal.
    const last = Math.max(this.items.length, this.lengthMax);
    const isItem = typeof key === 'number' && Number.isInteger(key) && key > 0 && key <= last;
    return isItem ? this.keyAt(this.advance(key)) : null;
  }

  /**
   * Goes through the table without searching: the cursor after `cursor`, 0 at the beginning and at the end. {@link keyAt} and
   * {@link valueAt} tell what lies there.
   */
  advance(cursor: number): number {
    const { items, values } = this;
    let place = 0;
    if (cursor >= 0) {
      for (let i = cursor; i < items.length; i++) if (items[i] !== undefined) return i + 1;
    } else {
      place = -cursor;
    }
    while (place < values.length && values[place] === undefined) place++;
    return place < values.length ? -1 - place : 0;
  }

  /** Like {@link advance}, for `ipairs`: only the keys from 1 to the first nil. */
  advanceItem(cursor: number): number {
    const { items } = this;
    return cursor < items.length && items[cursor] !== undefined ? cursor + 1 : 0;
  }

  keyAt(cursor: number): LuaValue {
    if (cursor === 0) return undefined;
    return cursor > 0 ? cursor : (this.keys.names[-1 - cursor] as LuaValue);
  }

  valueAt(cursor: number): LuaValue {
    return cursor > 0 ? this.items[cursor - 1] : this.values[-1 - cursor];
  }
}
