// Hot path: which keys the hash part of a table has.
//
// Tables that a program builds in the same way share one list, which never changes: a table that gets another key takes the list that
// follows. So a place in a program remembers the list that it has met and where its name is in it, and finds the field of the next
// table without a search. Tables with computed keys have a list of their own.

import { isLongKey, LongKeys } from './long-keys.ts';

/** Up to this number of keys a search through all is faster than an index. */
const SEARCHED_MAX = 16;
/** Longer lists are not shared. */
const SHARED_KEYS_MAX = 32;
/** How many lists the tables of a chunk may share, besides those that its source shows. */
const SHARED_LISTS_MAX = 1000;

export class KeyList {
  /** Keys that have moved to the items of a table have left null behind. */
  names: unknown[];
  readonly isShared: boolean;
  /** How many keys have no value, in a list of one table. */
  removed = 0;
  /** How many keys are numbers. */
  numbers = 0;
  #places: Map<unknown, number> | null = null;
  /** The part of the index that has the long keys. */
  #longKeys: LongKeys | null = null;
  /** The key that was searched for last: a program often changes the value that it has just read. */
  #latest: unknown = undefined;
  #latestPlace = -1;
  #following: Map<string, KeyList> | null = null;
  /** How many lists may still follow. Lists that follow each other share the count. */
  readonly #budget: { left: number };

  constructor(
    names: unknown[],
    isShared: boolean,
    budget: { left: number } = { left: SHARED_LISTS_MAX },
  ) {
    this.names = names;
    this.isShared = isShared;
    this.#budget = budget;
  }

  /** The list of the tables that have these fields from the beginning. */
  with(names: readonly string[]): KeyList {
    return new KeyList([...names], true, this.#budget);
  }

  /** The list of one table. */
  copy(): KeyList {
    const list = new KeyList([...this.names], false, this.#budget);
    list.removed = this.removed;
    list.numbers = this.numbers;
    return list;
  }

  /** The shared list with one more name; null if there are too many. */
  followedBy(name: string): KeyList | null {
    const known = this.#following?.get(name);
    if (known !== undefined) return known;
    if (this.names.length >= SHARED_KEYS_MAX || this.#budget.left === 0) return null;
    this.#budget.left--;
    const list = new KeyList([...this.names, name], true, this.#budget);
    this.#following ??= new Map();
    this.#following.set(name, list);
    return list;
  }

  /** -1 if the key is not there. */
  placeOf(key: unknown): number {
    const isLatest = typeof key === 'string' ? isText(this.#latest, key) : key === this.#latest;
    if (isLatest) return this.#latestPlace;
    const place = this.#search(key);
    this.#latest = key;
    this.#latestPlace = place;
    return place;
  }

  #search(key: unknown): number {
    const { names } = this;
    if (names.length > SEARCHED_MAX) {
      const places = this.#places ?? this.#buildIndex();
      return (isLongKey(key) ? this.#longKeys?.placeOf(key) : places.get(key)) ?? -1;
    }
    return typeof key === 'string' ? indexOfText(names, key) : names.indexOf(key);
  }

  /** Adds a new key to a list that is not shared. */
  add(key: unknown): void {
    const place = this.names.length;
    if (this.#places !== null) this.#index(this.#places, key, place);
    this.#latest = key;
    this.#latestPlace = place;
    this.names.push(key);
    if (typeof key === 'number') this.numbers++;
  }

  /** Takes a key that is a number out of a list that is not shared. Its place stays empty. */
  forget(key: number, place: number): void {
    this.names[place] = null;
    this.#places?.delete(key);
    this.#latest = undefined;
    this.#latestPlace = -1;
    this.numbers--;
  }

  #buildIndex(): Map<unknown, number> {
    const places = new Map<unknown, number>();
    this.names.forEach((key, place) => {
      if (key !== null) this.#index(places, key, place);
    });
    this.#places = places;
    return places;
  }

  #index(places: Map<unknown, number>, key: unknown, place: number): void {
    if (isLongKey(key)) {
      this.#longKeys ??= new LongKeys();
      this.#longKeys.add(key, place);
    } else places.set(key, place);
  }
}

/** By length and first character of a text: the place at which such a text was found last, in any list. */
const LIKELY_PLACES = new Uint8Array(512);

/** To compare two texts takes a call into the engine. So the likely place is tried first, and lengths are compared before texts. */
function indexOfText(names: readonly unknown[], text: string): number {
  const { length } = text;
  const sample = length === 0 ? 0 : ((length << 5) ^ text.charCodeAt(0)) & 511;
  const likely = LIKELY_PLACES[sample];
  if (likely < names.length && isText(names[likely], text)) return likely;
  for (let i = 0; i < names.length; i++) {
    if (i === likely || !isText(names[i], text)) continue;
    LIKELY_PLACES[sample] = i;
    return i;
  }
  return -1;
}

function isText(name: unknown, text: string): boolean {
  return typeof name === 'string' && name.length === text.length && name === text;
}

/** A place of a program that has the name of a field, with what it has met last. */
export class FieldName {
  readonly name: string;
  keys: KeyList | null = null;
  /** Where the name lies in the keys; -1 if it is not there. */
  place = -1;
  /** The list of keys to which this place has last added the name, and the list that followed. */
  extended: KeyList | null = null;
  extension: KeyList | null = null;
  /** For the search in the table behind `__index`. */
  private search: FieldName | null = null;

  constructor(name: string) {
    this.name = name;
  }

  get inherited(): FieldName {
    this.search ??= new FieldName(this.name);
    return this.search;
  }
}
