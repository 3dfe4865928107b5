// Since Redis 8.10, hashes can share their field names. A file has each template once, and a hash names it by id. A payload has the names
// in front of the values. The format is the one that RedisShake and redis-replicator read.

import { RdbEncoder } from '../encoding/encoder.ts';
import { readListpack } from '../packed/listpack.ts';
import { Cursor } from './cursor.ts';

/** How a payload stores the names. */
const NamesFormat = { listpack: 0, strings: 1 } as const;
/** Each template takes about 30 bytes of the JavaScript heap. The names are stored outside of it. */
const TEMPLATES_MAX: number = 2 ** 21;
const BYTES_MAX: number = 2 ** 30;
const FIRST_BYTES = 256;

export class HashTemplates {
  /** The count and the names of each template, and where they begin by its id. */
  readonly #stored = new RdbEncoder(false, FIRST_BYTES);
  readonly #starts = new Map<number, number>();
  readonly #names = new Cursor({ stringBytesMax: BYTES_MAX, valueBytesMax: 0, elementsMax: 0 });
  readonly #input: Cursor;

  constructor(input: Cursor) {
    this.#input = input;
  }

  /** Reads a template of a file. */
  define(): void {
    const input = this.#input;
    const id = input.readLength();
    if (this.#starts.has(id)) input.fail('DUPLICATE', `a duplicate hash template ${id}`);
    if (this.#starts.size === TEMPLATES_MAX) input.fail('TOO_LARGE', 'too many hash templates');
    this.#starts.set(id, this.#stored.at);
    this.#readStrings();
  }

  /** Goes to the first name of a template, and returns the number of its names. */
  open(id: number): number {
    return this.#openAt(
      this.#starts.get(id) ?? this.#input.fail('BAD_VALUE', `there is no hash template ${id}`),
    );
  }

  /** 0 for an unknown template. */
  countOf(id: number): number {
    return this.#starts.has(id) ? this.open(id) : 0;
  }

  /** Like {@link open}, for the names that come next in a payload. */
  openInline(): number {
    const input = this.#input;
    const start = this.#stored.at;
    const format = input.readLength();
    if (format === NamesFormat.strings) {
      this.#readStrings();
      return this.#openAt(start);
    }
    if (format !== NamesFormat.listpack) {
      input.fail('BAD_VALUE', `unknown format ${format} of a hash template`);
    }
    input.readString();
    let count = 0;
    for (const name of readListpack(input)) {
      this.#store(name);
      count++;
    }
    this.#names.open(this.#stored.bytes, start, this.#stored.at, 0);
    return count;
  }

  nextName(): Uint8Array {
    return this.#names.readBytes();
  }

  #openAt(start: number): number {
    this.#names.open(this.#stored.bytes, start, this.#stored.at, 0);
    return this.#names.readLength();
  }

  #readStrings(): void {
    const count = this.#input.readCount();
    this.#stored.length(count);
    for (let left = count; left > 0; left--) this.#store(this.#input.readBytes());
  }

  #store(name: Uint8Array): void {
    if (this.#stored.at + name.length > BYTES_MAX) {
      this.#input.fail('TOO_LARGE', `the hash templates exceed ${BYTES_MAX} bytes`);
    }
    this.#stored.length(name.length);
    this.#stored.raw(name);
  }
}
