// Hot path: per changed key, while a client tracks with BCAST. Finds the clients that have a prefix of a name.
//
// Each prefix is kept once. A name costs one search for each length of a prefix, whatever the number of clients and prefixes.

import { TextMap } from '@slotmesh/machine/internal';

export class PrefixIndex<Holder> {
  readonly #byLength: Map<number, TextMap<Set<Holder>>> = new Map();

  add(prefix: string, holder: Holder): void {
    const prefixes = this.#byLength.get(prefix.length) ?? new TextMap();
    prefixes.set(prefix, (prefixes.get(prefix) ?? new Set<Holder>()).add(holder));
    this.#byLength.set(prefix.length, prefixes);
  }

  delete(prefix: string, holder: Holder): void {
    const prefixes = this.#byLength.get(prefix.length);
    const holders = prefixes?.get(prefix);
    holders?.delete(holder);
    if (holders?.size === 0) prefixes?.delete(prefix);
    if (prefixes?.size === 0) this.#byLength.delete(prefix.length);
  }

  /** The names that concern each holder, in their order. */
  match(names: readonly string[]): Map<Holder, string[]> {
    const matches = new Map<Holder, string[]>();
    for (const name of names) {
      for (const [length, prefixes] of this.#byLength) {
        const holders = length > name.length ? undefined : prefixes.get(name.slice(0, length));
        for (const holder of holders ?? []) {
          const wanted = matches.get(holder);
          if (wanted === undefined) matches.set(holder, [name]);
          // A holder can have the empty prefix beside others.
          else if (wanted.at(-1) !== name) wanted.push(name);
        }
      }
    }
    return matches;
  }
}
