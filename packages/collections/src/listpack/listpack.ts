// Hot path: reads and writes the elements of listpacks; bench in bench/collections.bench.ts.
//
// A listpack is the form in which Redis stores small collections (listpack.c):
//
//   total bytes u32 | number of elements u16, 65535 = unknown | element | ... | ff
//
// An element is a string or an integer, with its length behind it for reading backwards. Text that is an integer of 64 bits is
// stored as one, always in the shortest encoding. So two elements are equal if their bytes are.

import { integerLength, parseInteger, writeBytes, writeInteger } from '@slotmesh/arena';
import { readSigned, readUint32, writeSigned, writeUint32 } from '../little-endian.ts';

export const LISTPACK_HEADER_BYTES = 6;
/** A listpack without elements: the header and the end. */
export const EMPTY_LISTPACK: Uint8Array = Uint8Array.of(7, 0, 0, 0, 0, 0, 0xff);
/** The last byte of a listpack. */
export const LISTPACK_END = 0xff;
const COUNT_AT = 4;
const UNKNOWN_COUNT = 0xffff;

/** First bytes of elements: a string with a length of 32 bits, and the first of the longer integers. */
const STRING_32 = 0xf0;
const INT_16 = 0xf1;

/** Bytes of an integer by its first byte, from {@link INT_16} on. */
const INTEGER_BYTES: readonly number[] = [2, 3, 4, 8];
/** The longest encoding of anything but a string, with the length behind it. */
const ENCODED_BYTES_MIN = 16;
const DIGITS_MAX = 20;
/** The character 9. A minus is below it as well. */
const DIGIT_MAX = 0x39;
const ZERO = 0x30;
/** An element has at most so many bytes more than the text that it stores. */
export const ELEMENT_OVERHEAD_MAX = 10;

/** Reads and encodes elements, one at a time. */
export class Listpack {
  /** The element that {@link read} has read is `bytes[start, end)`: for an integer its digits, in a buffer of this object. */
  bytes: Uint8Array = EMPTY_LISTPACK;
  start = 0;
  end = 0;
  /** The element that {@link encode} has encoded: the first `encodedLength` bytes. */
  encoded: Uint8Array = new Uint8Array(ENCODED_BYTES_MIN);
  encodedLength = 0;

  readonly #digits: Uint8Array = new Uint8Array(DIGITS_MAX);

  /** Reads the element at an offset, and returns the offset of the next one. */
  read(bytes: Uint8Array, at: number): number {
    const first = bytes[at];
    let head = 1;
    let length: number;
    if (first < 0x80) return this.#integer(at, first, 1);
    if (first < 0xc0) length = first & 0x3f;
    else if (first < 0xe0) {
      // 13 bits with a sign.
      const value = ((((first & 0x1f) << 8) | bytes[at + 1]) << 19) >> 19;
      return this.#integer(at, value, 2);
    } else if (first < STRING_32) {
      length = ((first & 0x0f) << 8) | bytes[at + 1];
      head = 2;
    } else if (first === STRING_32) {
      length = readUint32(bytes, at + 1);
      head = 5;
    } else {
      const size = INTEGER_BYTES[first - INT_16];
      return this.#integer(at, readSigned(bytes, at + 1, size), 1 + size);
    }
    this.bytes = bytes;
    this.start = at + head;
    this.end = this.start + length;
    return this.end + backLengthBytes(head + length);
  }

  #integer(at: number, value: number | bigint, size: number): number {
    this.showInteger(value);
    return at + size + 1;
  }

  /** Shows an integer as if it had been read. */
  showInteger(value: number | bigint): void {
    this.bytes = this.#digits;
    this.start = 0;
    this.end = integerLength(value);
    writeInteger(this.#digits, 0, this.end, value);
  }

  /** Encodes the text `bytes[start, end)` as an element. */
  encode(bytes: Uint8Array, start: number, end: number): void {
    const length = end - start;
    if (length > 0 && length <= DIGITS_MAX && bytes[start] <= DIGIT_MAX) {
      const integer = parseInteger(bytes, start, end);
      if (integer !== null) {
        this.encodeInteger(integer);
        return;
      }
    }
    const head = length < 0x40 ? 1 : length < 0x1000 ? 2 : 5;
    this.#reserve(head + length);
    const { encoded } = this;
    if (head === 1) encoded[0] = 0x80 | length;
    else if (head === 2) {
      encoded[0] = 0xe0 | (length >> 8);
      encoded[1] = length;
    } else {
      encoded[0] = STRING_32;
      writeUint32(encoded, 1, length);
    }
    writeBytes(encoded, head, bytes, start, end);
    this.#close(head + length);
  }

  /** Encodes an integer of 64 bits as an element. */
  encodeInteger(value: number | bigint): void {
    const { encoded } = this;
    if (value >= 0 && value < 0x80) {
      encoded[0] = Number(value);
      this.#close(1);
    } else if (value >= -0x1000 && value < 0x1000) {
      encoded[0] = 0xc0 | ((Number(value) >> 8) & 0x1f);
      encoded[1] = Number(value);
      this.#close(2);
    } else {
      const size = integerBytes(value);
      encoded[0] = INT_16 + (size === 8 ? 3 : size - 2);
      writeSigned(encoded, 1, size, value);
      this.#close(1 + size);
    }
  }

  /**
   * Writes a text as an element to another buffer, and returns the offset behind it. The buffer must have room for
   * `ELEMENT_OVERHEAD_MAX` more bytes than the text has.
   */
  writeText(target: Uint8Array, at: number, bytes: Uint8Array, start: number, end: number): number {
    const length = end - start;
    // Most texts are short, and their first character shows that they are no integer. Integers have no zeros in front.
    const isText = bytes[start] > DIGIT_MAX || (bytes[start] === ZERO && length > 1);
    if (length === 0 || length >= 0x40 || !isText) {
      this.encode(bytes, start, end);
      return this.#copyEncoded(target, at);
    }
    target[at] = 0x80 | length;
    const last = at + length + 1;
    writeBytes(target, at + 1, bytes, start, end);
    target[last] = length + 1;
    return last + 1;
  }

  /** As {@link writeText}, for an integer of 64 bits. */
  writeInteger(target: Uint8Array, at: number, value: number | bigint): number {
    if (typeof value === 'number' && value >= 0 && value < 0x80) {
      target[at] = value;
      target[at + 1] = 1;
      return at + 2;
    }
    this.encodeInteger(value);
    return this.#copyEncoded(target, at);
  }

  #copyEncoded(target: Uint8Array, at: number): number {
    writeBytes(target, at, this.encoded, 0, this.encodedLength);
    return at + this.encodedLength;
  }

  /** Whether the element at an offset is the encoded one. */
  matches(bytes: Uint8Array, at: number): boolean {
    const { encoded } = this;
    if (bytes[at] !== encoded[0]) return false;
    // Elements that begin alike mostly differ at the end. The last byte follows from the others.
    for (let i = this.encodedLength - 2; i > 0; i--) {
      if (bytes[(at + i) | 0] !== encoded[i]) return false;
    }
    return true;
  }

  /** Searches for the encoded element from an offset on, among every `step`-th element. Returns its offset, or -1. */
  find(bytes: Uint8Array, from: number, step: 1 | 2): number {
    const first = this.encoded[0];
    let at = from;
    for (let byte = bytes[at]; byte !== LISTPACK_END; byte = bytes[at]) {
      if (byte === first && this.matches(bytes, at)) return at;
      at = nextElement(bytes, at);
      if (step === 2) at = nextElement(bytes, at);
    }
    return -1;
  }

  #reserve(length: number): void {
    const needed = length + ENCODED_BYTES_MIN;
    if (needed > this.encoded.length) this.encoded = new Uint8Array(2 * needed);
  }

  /** Adds the length behind an element: 7 bits per byte, the high ones first. All bytes but the first have the high bit. */
  #close(length: number): void {
    if (length < 0x80) {
      this.encoded[length] = length;
      this.encodedLength = length + 1;
      return;
    }
    const size = backLengthBytes(length);
    const { encoded } = this;
    for (let i = size - 1, left = length; i >= 0; i--, left = Math.floor(left / 0x80)) {
      encoded[length + i] = (left & 0x7f) | (i === 0 ? 0 : 0x80);
    }
    this.encodedLength = length + size;
  }
}

/** The offset behind the element at `at`. */
export function nextElement(bytes: Uint8Array, at: number): number {
  const first = bytes[at];
  // Most elements are short strings.
  if ((first & 0xc0) === 0x80) return at + (first & 0x3f) + 2;
  if (first < 0x80) return at + 2;
  if (first >= INT_16) return at + INTEGER_BYTES[first - INT_16] + 2;
  const length = elementLength(bytes, at);
  return at + length + backLengthBytes(length);
}

/** The offset of the element that ends at `end`, where the next element or the end of the listpack begins. */
export function previousElement(bytes: Uint8Array, end: number): number {
  let at = end - 1;
  if (bytes[at] < 0x80) return at - bytes[at];
  let length = bytes[at] & 0x7f;
  for (let unit = 0x80; bytes[at] >= 0x80; unit *= 0x80) length += (bytes[--at] & 0x7f) * unit;
  return at - length;
}

/** The integer at an offset. Null if there is a string. */
export function integerElement(bytes: Uint8Array, at: number): number | bigint | null {
  const first = bytes[at];
  if (first < 0x80) return first;
  // 13 bits with a sign.
  if (first >= 0xc0 && first < 0xe0) return ((((first & 0x1f) << 8) | bytes[at + 1]) << 19) >> 19;
  return first < INT_16 ? null : readSigned(bytes, at + 1, INTEGER_BYTES[first - INT_16]);
}

export function isListpackEnd(bytes: Uint8Array, at: number): boolean {
  return bytes[at] === LISTPACK_END;
}

/** Number of elements of the listpack at `start`. Reads all of them if there are more than 65,534. */
export function listpackCount(bytes: Uint8Array, start: number): number {
  const count = bytes[start + COUNT_AT] | (bytes[start + COUNT_AT + 1] << 8);
  if (count !== UNKNOWN_COUNT) return count;
  let elements = 0;
  let at = start + LISTPACK_HEADER_BYTES;
  for (; !isListpackEnd(bytes, at); at = nextElement(bytes, at)) elements++;
  return elements;
}

/** Length of the listpack at `start`. */
export function listpackBytes(bytes: Uint8Array, start: number): number {
  return readUint32(bytes, start);
}

/** Writes the header of a listpack of so many bytes and elements. */
export function writeListpackHeader(
  bytes: Uint8Array,
  start: number,
  length: number,
  count: number,
): void {
  writeUint32(bytes, start, length);
  const stored = Math.min(count, UNKNOWN_COUNT);
  bytes[start + COUNT_AT] = stored;
  bytes[start + COUNT_AT + 1] = stored >> 8;
}

/** Length of an integer of 13 bits or of a longer string, without the length behind it. */
function elementLength(bytes: Uint8Array, at: number): number {
  const first = bytes[at];
  if (first < 0xe0) return 2;
  if (first < STRING_32) return 2 + (((first & 0x0f) << 8) | bytes[at + 1]);
  return 5 + readUint32(bytes, at + 1);
}

/** The limits of Redis are one lower than they need be. */
function backLengthBytes(length: number): number {
  if (length < 0x80) return 1;
  if (length < 0x3fff) return 2;
  if (length < 0x1fffff) return 3;
  return length < 0xfffffff ? 4 : 5;
}

function integerBytes(value: number | bigint): number {
  if (value >= -0x8000 && value < 0x8000) return 2;
  if (value >= -0x800000 && value < 0x800000) return 3;
  return value >= -0x80000000 && value < 0x80000000 ? 4 : 8;
}
