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

type Key = string | LongText;

/** The keys under which a native Map or Set stores texts. */
class TextKeys {
  #longByHash: Map<number, LongText[]> | null = null;

  /** For a long text that is absent, the key is a new object. */
  protected keyOf(text: string): Key {
    if (text.length <= NATIVE_LENGTH_MAX) return text;
    const hash = hashOf(text);
    return this.#longByHash?.get(hash)?.find((one) => one.text === text) ?? { text, hash };
  }

  /** The key of a text that is being stored. */
  protected addKey(text: string): Key {
    const key = this.keyOf(text);
    if (typeof key === 'string') return key;
    this.#longByHash ??= new Map();
    const known = this.#longByHash.get(key.hash) ?? [];
    if (!known.includes(key)) this.#longByHash.set(key.hash, [...known, key]);
    return key;
  }

  /** The key of a text that is being deleted. */
  protected deleteKey(text: string): Key {
    const key = this.keyOf(text);
    if (typeof key === 'string') return key;
    const others = this.#longByHash?.get(key.hash)?.filter((one) => one !== key) ?? [];
    if (others.length > 0) this.#longByHash?.set(key.hash, others);
    else this.#longByHash?.delete(key.hash);
    return key;
  }

  protected clearKeys(): void {
    this.#longByHash = null;
  }
}

/** A Map whose cost does not depend on how many long texts it has. It can be passed as a ReadonlyMap. */
export class TextMap<Value> extends TextKeys {
  readonly #values: Map<Key, Value> = new Map();

  constructor(entries?: Iterable<readonly [string, Value]>) {
    super();
    if (entries !== undefined) for (const [text, value] of entries) this.set(text, value);
  }

  get size(): number {
    return this.#values.size;
  }

  has(text: string): boolean {
    return this.#values.has(this.keyOf(text));
  }

  get(text: string): Value | undefined {
    return this.#values.get(this.keyOf(text));
  }

  set(text: string, value: Value): void {
    this.#values.set(this.addKey(text), value);
  }

  delete(text: string): boolean {
    return this.#values.delete(this.deleteKey(text));
  }

  clear(): void {
    this.#values.clear();
    this.clearKeys();
  }

  *keys(): Generator<string, undefined> {
    for (const key of this.#values.keys()) yield textOf(key);
  }

  values(): ReturnType<Map<string, Value>['values']> {
    return this.#values.values();
  }

  *entries(): Generator<[string, Value], undefined> {
    for (const [key, value] of this.#values) yield [textOf(key), value];
  }

  forEach(visit: (value: Value, text: string, map: this) => void): void {
    for (const [text, value] of this) visit(value, text, this);
  }

  [Symbol.iterator](): Generator<[string, Value], undefined> {
    return this.entries();
  }
}

/** A Set whose cost does not depend on how many long texts it has. */
export class TextSet extends TextKeys {
  readonly #keys: Set<Key> = new Set();

  constructor(texts?: Iterable<string>) {
    super();
    if (texts !== undefined) for (const text of texts) this.add(text);
  }

  get size(): number {
    return this.#keys.size;
  }

  has(text: string): boolean {
    return this.#keys.has(this.keyOf(text));
  }

  add(text: string): this {
    this.#keys.add(this.addKey(text));
    return this;
  }

  delete(text: string): boolean {
    return this.#keys.delete(this.deleteKey(text));
  }

  clear(): void {
    this.#keys.clear();
    this.clearKeys();
  }

  *[Symbol.iterator](): Generator<string, undefined> {
    for (const key of this.#keys) yield textOf(key);
  }
}

function textOf(key: Key): string {
  return typeof key === 'string' ? key : key.text;
}

/** FNV-1a. Equal hashes cost a comparison, and never give a wrong result. */
function hashOf(text: string): number {
  let hash = 0x811c9dc5 | 0;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash;
}
