// Compares and restores all objects that a node can reach. No field is named here, so a new field of the machine counts at once.

import { SlotSet } from '@slotmesh/crc16-slots';

/** Records, members, registers and messages never change. The node freezes its ports. */
function isImmutable(value: object): boolean {
  if (value.constructor !== Object) return value instanceof SlotSet;
  return 'lineage' in value || 'chosen' in value || 'dataId' in value || Object.isFrozen(value);
}

/** Returns a function that undoes all later changes. It writes in place, so closures and references stay valid. */
export function snapshot(root: object): () => void {
  const objects = new Set([root]);
  const copies: object[] = [];
  for (const object of objects) {
    const copy = Symbol.iterator in object ? [...(object as Iterable<unknown>)] : { ...object };
    copies.push(copy);
    for (const child of object instanceof Map ? object.values() : Object.values(copy)) {
      if (typeof child === 'object' && child !== null && !isImmutable(child)) objects.add(child);
    }
  }
  const targets = [...objects];
  return () => {
    for (let i = 0; i < targets.length; i++) restore(targets[i], copies[i]);
  };
}

function restore(target: object, copy: object): void {
  if (!Array.isArray(copy)) Object.assign(target, copy);
  else if (Array.isArray(target)) {
    if (target.length !== copy.length) target.length = copy.length;
    for (let i = 0; i < copy.length; i++) target[i] = copy[i];
  } else if (target instanceof Map) {
    if (target.size > 0) target.clear();
    for (const [key, value] of copy) target.set(key, value);
  } else if (target instanceof Set) {
    if (target.size > 0) target.clear();
    for (const value of copy) target.add(value);
  }
}

const [OPEN, CLOSE, SEEN, FIRST_CODE] = [0, 1, 2, 3];

/** Encodes states as strings, without hashing. It ignores the order of maps and sets, and whether equal records or collections are one object. */
export class StateKeys {
  readonly #codes = new Map<unknown, number>();
  readonly #immutable = new WeakMap<object, number>();

  of(root: object): string {
    const codes: number[] = [];
    this.#write(root, codes, []);
    return String.fromCharCode(...codes);
  }

  #write(value: unknown, codes: number[], seen: object[]): void {
    if (typeof value === 'function') return;
    if (typeof value !== 'object' || value === null) codes.push(this.#codeOf(value));
    else if (seen.includes(value)) codes.push(SEEN, seen.indexOf(value));
    else if (isImmutable(value)) codes.push(this.#codeOfImmutable(value));
    else {
      // Every part of the machine refers to the context, which is written only once.
      if (!Array.isArray(value) && !(value instanceof Map)) seen.push(value);
      codes.push(OPEN);
      for (const child of childrenOf(value)) this.#write(child, codes, seen);
      codes.push(CLOSE);
    }
  }

  #codeOfImmutable(value: object): number {
    let code = this.#immutable.get(value);
    if (code === undefined) {
      code = this.#codeOf(value instanceof SlotSet ? `{${value}}` : this.of(Object.values(value)));
      this.#immutable.set(value, code);
    }
    return code;
  }

  #codeOf(value: unknown): number {
    let code = this.#codes.get(value);
    if (code === undefined) {
      code = FIRST_CODE + this.#codes.size;
      if (code > 0xffff) throw new Error('The states have too many different values');
      this.#codes.set(value, code);
    }
    return code;
  }
}

function childrenOf(value: object): unknown[] {
  if (Array.isArray(value)) return value;
  if (value instanceof Set) return value.size === 0 ? [] : [...value].sort();
  if (!(value instanceof Map)) return Object.values(value);
  if (value.size === 0) return [];
  const keys = [...value.keys()].sort();
  return keys.concat(keys.map((key) => value.get(key)));
}
