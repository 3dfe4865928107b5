// Version 4, of Redis 8.8: CBOR (RFC 8949) with definite lengths, and with the little-endian typed arrays of RFC 8746.

import { Output } from '../buffers.ts';
import { DEPTH_MAX } from '../limits.ts';
import {
  BF16,
  type FloatFormat,
  FP16,
  FP32,
  formatNumber,
  type JsonNumber,
  narrow,
} from '../text/numbers.ts';
import { writeString } from '../text/strings.ts';
import { malformed } from './parts.ts';

// The major types.
const UNSIGNED = 0;
const NEGATIVE = 1;
const BYTES = 2;
const TEXT = 3;
const ARRAY = 4;
const MAP = 5;
const TAG = 6;

/** The text still has to be parsed. */
export function cborToText(bytes: Uint8Array): Uint8Array {
  return new CborReader(bytes).read();
}

class CborReader {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  readonly #out: Output;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#out = new Output(2 * bytes.length);
  }

  read(): Uint8Array {
    this.#value(0);
    return this.#at === this.#bytes.length ? this.#out.view() : malformed('bytes after the CBOR');
  }

  #value(depth: number): void {
    if (depth > DEPTH_MAX) malformed('nested too deeply');
    const head = this.#head();
    const major = head >> 5;
    if (major === UNSIGNED) this.#number(this.#argument(head));
    else if (major === NEGATIVE) this.#number(-1n - this.#argument(head));
    else if (major === TEXT) this.#string(head);
    else if (major === ARRAY || major === MAP) this.#container(head, depth);
    else if (major === TAG) this.#typedArray(Number(this.#argument(head)));
    else if (head >= 0xf4 && head <= 0xf6) this.#out.ascii(['false', 'true', 'null'][head - 0xf4]);
    else if (head === 0xf9) this.#number(halfOf(this.#view.getUint16(this.#take(2)), FP16));
    else if (head === 0xfa) this.#number(this.#view.getFloat32(this.#take(4)));
    else if (head === 0xfb) this.#number(this.#view.getFloat64(this.#take(8)));
    else malformed(`unexpected CBOR item ${head}`);
  }

  #container(head: number, depth: number): void {
    const isMap = head >> 5 === MAP;
    this.#out.ascii(isMap ? '{' : '[');
    for (let i = 0, count = Number(this.#argument(head)); i < count; i++) {
      if (i > 0) this.#out.ascii(',');
      if (isMap) {
        this.#string(this.#head());
        this.#out.ascii(':');
      }
      this.#value(depth + 1);
    }
    this.#out.ascii(isMap ? '}' : ']');
  }

  #typedArray(tag: number): void {
    const [width, read] = elementOf(tag, this.#view);
    const start = this.#content(this.#head(), BYTES);
    if ((this.#at - start) % width !== 0) malformed('a typed array ends within a number');
    this.#out.ascii('[');
    for (let at = start; at < this.#at; at += width) {
      if (at > start) this.#out.ascii(',');
      this.#number(read(at));
    }
    this.#out.ascii(']');
  }

  #string(head: number): void {
    const start = this.#content(head, TEXT);
    writeString(this.#out, this.#bytes.subarray(start, this.#at));
  }

  #number(value: JsonNumber): void {
    this.#out.ascii(Number.isFinite(Number(value)) ? formatNumber(value) : 'null');
  }

  #content(head: number, major: number): number {
    if (head >> 5 !== major) malformed(`unexpected CBOR item ${head}`);
    return this.#take(Number(this.#argument(head)));
  }

  #argument(head: number): bigint {
    const size = head & 31;
    if (size < 24) return BigInt(size);
    if (size > 27) malformed(`unexpected CBOR item ${head}`);
    let value = 0n;
    for (let at = this.#take(1 << (size - 24)); at < this.#at; at++) {
      value = (value << 8n) | BigInt(this.#bytes[at]);
    }
    return value;
  }

  #head(): number {
    return this.#bytes[this.#take(1)];
  }

  /** Passes over `count` bytes, and returns their start. */
  #take(count: number): number {
    if (count > this.#bytes.length - this.#at) malformed('the CBOR ends too early');
    this.#at += count;
    return this.#at - count;
  }
}

/** Narrow floats become the short decimals that JSON.GET has shown for them. */
function elementOf(tag: number, view: DataView): [width: number, read: (at: number) => JsonNumber] {
  if (tag === 64) return [1, (at) => BigInt(view.getUint8(at))];
  if (tag === 69) return [2, (at) => BigInt(view.getUint16(at, true))];
  if (tag === 70) return [4, (at) => BigInt(view.getUint32(at, true))];
  if (tag === 71) return [8, (at) => view.getBigUint64(at, true)];
  if (tag === 72) return [1, (at) => BigInt(view.getInt8(at))];
  if (tag === 77) return [2, (at) => BigInt(view.getInt16(at, true))];
  if (tag === 78) return [4, (at) => BigInt(view.getInt32(at, true))];
  if (tag === 79) return [8, (at) => view.getBigInt64(at, true)];
  if (tag === 84) return [2, (at) => narrow(halfOf(view.getUint16(at, true), FP16), FP16)];
  if (tag === 85) return [4, (at) => narrow(view.getFloat32(at, true), FP32)];
  if (tag === 86) return [8, (at) => view.getFloat64(at, true)];
  if (tag === 65536) return [2, (at) => narrow(halfOf(view.getUint16(at, true), BF16), BF16)];
  return malformed(`unknown CBOR tag ${tag}`);
}

/** The value of a float of 16 bits. */
function halfOf(bits: number, { fractionBits, exponentMax }: FloatFormat): number {
  const exponent = (bits & 0x7fff) >> fractionBits;
  if (exponent > 2 * exponentMax) return Number.NaN;
  const fraction = (bits / (1 << fractionBits)) % 1;
  const size = (Number(exponent > 0) + fraction) * 2 ** (Math.max(exponent, 1) - exponentMax);
  return bits & 0x8000 ? -size : size;
}
