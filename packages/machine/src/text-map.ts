// Hot path. A Map and a Set for names that come from outside, and may therefore be long.
//
// V8 hashes a text of more than 16,383 characters by its length alone. A native Map compares each such text with all others of that
// length, so filling it takes quadratic time. These classes hash long texts themselves. Both iterate in the order of insertion.

const NATIVE_LENGTH_MAX = 16_383;

/** Stands for a long text in the native Map. */
interface LongText {
  readonly text: string;
  readonly hash: number;
}

/** A Map whose cost does not depend on how many long texts it has. */
export class TextMap<Value> {
  readonly #values: Map<string | LongText, Value> = new Map();
  #longByHash: Map<number, LongText[]> | null = null;

  get size(): number {
    return this.#values.size;
  }

  has(text: string): boolean {
    return this.#values.has(this.#keyOf(text));
  }

  get(text: string): Value | undefined {
    return this.#values.get(this.#keyOf(text));
  }

  set(text: string, value: Value): void {
    const key = this.#keyOf(text);
    if (typeof key !== 'string' && !this.#values.has(key)) {
      this.#longByHash ??= new Map();
      this.#longByHash.set(key.hash, [...(this.#longByHash.get(key.hash) ?? []), key]);
    }
    this.#values.set(key, value);
  }

  delete(text: string): boolean {
    const key = this.#keyOf(text);
    if (typeof key !== 'string') {
      const others = this.#longByHash?.get(key.hash)?.filter((one) => one !== key) ?? [];
      if (others.length > 0) this.#longByHash?.set(key.hash, others);
      else this.#longByHash?.delete(key.hash);
    }
    return this.#values.delete(key);
  }

  clear(): void {
    this.#values.clear();
    this.#longByHash = null;
  }

  *keys(): IterableIterator<string> {
    for (const key of this.#values.keys()) yield typeof key === 'string' ? key : key.text;
  }

  values(): IterableIterator<Value> {
    return this.#values.values();
  }

  /** For a long text that is absent, the key is a new object. */
  #keyOf(text: string): string | LongText {
    if (text.length <= NATIVE_LENGTH_MAX) return text;
    const hash = hashOf(text);
    return this.#longByHash?.get(hash)?.find((one) => one.text === text) ?? { text, hash };
  }
}

/** A Set whose cost does not depend on how many long texts it has. */
export class TextSet {
  readonly #texts: TextMap<true> = new TextMap();

  constructor(texts: Iterable<string> = []) {
    for (const text of texts) this.add(text);
  }

  get size(): number {
    return this.#texts.size;
  }

  has(text: string): boolean {
    return this.#texts.has(text);
  }

  add(text: string): this {
    this.#texts.set(text, true);
    return this;
  }

  delete(text: string): boolean {
    return this.#texts.delete(text);
  }

  clear(): void {
    this.#texts.clear();
  }

  [Symbol.iterator](): IterableIterator<string> {
    return this.#texts.keys();
  }
}

/** FNV-1a. Equal hashes cost a comparison, and never give a wrong result. */
function hashOf(text: string): number {
  let hash = 0x811c9dc5 | 0;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash;
}
