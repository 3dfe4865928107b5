// Hot path: the keys of JSON objects.
//
// Objects that follow each other mostly have the same keys in the same order. So each object expects the keys of the last one that began
// like it, and compares the text with them instead of making a new string for each key. Their tables share the lists of their keys.

import { KeyList } from '../../keys.ts';
import { detached } from '../../runtime/growth.ts';

/** So many objects with other keys are read before new lists replace the known ones. */
const MISSES_MAX = 10_000;
/** Shapes outlive the program, so they keep no longer keys. */
const NAME_LENGTH_MAX = 256;

/** The keys that an object has so far. */
export class Shape {
  readonly keys: KeyList;
  /** The last key and the quote behind it. */
  readonly token: string;
  /** The shape that followed this one last; null if its key has escapes. */
  expected: Shape | null = null;
  readonly #following = new Map<string, Shape>();

  constructor(keys: KeyList, token: string) {
    this.keys = keys;
    this.token = token;
  }

  /** The shape with one more key. Null if the object has the key already, or if there are too many shapes. */
  followedBy(name: string): Shape | null {
    let shape = this.#following.get(name);
    if (shape === undefined) {
      if (name.length > NAME_LENGTH_MAX) return null;
      const kept = detached(name);
      const keys = this.keys.placeOf(kept) < 0 ? this.keys.followedBy(kept) : null;
      if (keys === null) return null;
      shape = new Shape(keys, `${kept}"`);
      this.#following.set(kept, shape);
    }
    this.expected = /["\\]/.test(name) ? null : shape;
    return shape;
  }
}

/** What one library knows of the objects that it has read. */
export class Shapes {
  #empty = new Shape(new KeyList([], true), '');
  #misses = 0;

  /** The shape of an object without keys. */
  get empty(): Shape {
    return this.#empty;
  }

  /** An object did not fit into the known shapes. */
  miss(): void {
    if (++this.#misses < MISSES_MAX) return;
    this.#misses = 0;
    this.#empty = new Shape(new KeyList([], true), '');
  }
}
