// V8 hashes a text of more than 16,383 characters by its length alone, so a native Map of many such keys takes quadratic time.
// This package has no dependencies, so it cannot use the TextMap of @slotmesh/machine.

const NATIVE_LENGTH_MAX = 16_383;

export function isLongKey(key: unknown): key is string {
  return typeof key === 'string' && key.length > NATIVE_LENGTH_MAX;
}

/** The places of a table's long keys. */
export class LongKeys {
  readonly #byHash = new Map<number, { readonly key: string; readonly place: number }[]>();

  /** -1 if the key is not there. */
  placeOf(key: string): number {
    return this.#byHash.get(hashOf(key))?.find((one) => one.key === key)?.place ?? -1;
  }

  /** The key must be new. */
  add(key: string, place: number): void {
    const hash = hashOf(key);
    this.#byHash.set(hash, [...(this.#byHash.get(hash) ?? []), { key, place }]);
  }

  delete(key: string): void {
    const hash = hashOf(key);
    const others = this.#byHash.get(hash)?.filter((one) => one.key !== key) ?? [];
    if (others.length > 0) this.#byHash.set(hash, others);
    else this.#byHash.delete(hash);
  }
}

/** FNV-1a. */
function hashOf(text: string): number {
  let hash = 0x811c9dc5 | 0;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash;
}
