// Hot path: text with one byte per character, U+0000 to U+00FF. Scripts turn each argument and each reply into such text.

const { fromCharCode } = String;
/** V8 has several kinds of strings. It looks the method up again and again where it meets all of them, unless it is called in this way. */
const { charCodeAt } = String.prototype;
const UTF8 = new TextDecoder();

/** Up to this length, the loops of this file are faster than a call of the host. */
const DECODED_HERE_MAX = 16;
const ENCODED_HERE_MAX = 10;
/** V8 keeps a new array up to this size on its heap. A call of the host would move it to memory of its own. */
const ON_HEAP_MAX = 64;
/** From this length on, the decoder for UTF-8 is worth its call. */
const LONG = 128;
const PIECE = 8192;

/** Converts longer texts, in the way that is the fastest where the program runs. */
export interface Latin1Codec {
  /** The text of `bytes[start, end)`. */
  decode(bytes: Uint8Array, start: number, end: number): string;
  /** Writes a text to `bytes`, from `at` on. */
  encode(text: string, bytes: Uint8Array, at: number): void;
}

/** Needs nothing but the language. */
let codec: Latin1Codec = {
  decode(bytes, start, end) {
    if (end - start >= LONG) return longText(bytes, start, end);
    let text = text32(bytes, start);
    for (let at = start + 32; at < end; at += 32) text += text32(bytes, at);
    return text.slice(0, end - start);
  },
  encode(text, bytes, at) {
    for (let i = 0; i < text.length; i++) bytes[at + i] = charCodeAt.call(text, i);
  },
};

/** Has longer texts converted by the host. The results must be the same. */
export function useLatin1Codec(ofHost: Latin1Codec): void {
  codec = ofHost;
}

/** `bytes[start, end)` as text. */
export function latin1(bytes: Uint8Array, start = 0, end: number = bytes.length): string {
  const length = end - start;
  if (length > DECODED_HERE_MAX) return codec.decode(bytes, start, end);
  if (length > 8) return text16(bytes, start).slice(0, length);
  if (length > 4) return text8(bytes, start).slice(0, length);
  if (length === 1) return fromCharCode(bytes[start]);
  return length <= 0 ? '' : text4(bytes, start).slice(0, length);
}

/** Writes text to `bytes`, from `at` on. All characters must be below U+0100. */
export function writeLatin1(bytes: Uint8Array, at: number, text: string): void {
  const { length } = text;
  if (length > ENCODED_HERE_MAX) codec.encode(text, bytes, at);
  else for (let i = 0; i < length; i++) bytes[at + i] = charCodeAt.call(text, i);
}

/** The bytes of a text whose characters are all below U+0100. */
export function latin1Bytes(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  if (text.length > ON_HEAP_MAX) codec.encode(text, bytes, 0);
  else for (let i = 0; i < text.length; i++) bytes[i] = charCodeAt.call(text, i);
  return bytes;
}

// A string that grows character by character is a tree, which is copied when the string is read. These strings are made in one piece, which
// takes a third of the time. Bytes behind the end of the memory are read as zero.

function text4(b: Uint8Array, i: number): string {
  return fromCharCode(b[i], b[i + 1], b[i + 2], b[i + 3]);
}

function text8(b: Uint8Array, i: number): string {
  return fromCharCode(b[i], b[i + 1], b[i + 2], b[i + 3], b[i + 4], b[i + 5], b[i + 6], b[i + 7]);
}

function text16(b: Uint8Array, i: number): string {
  // biome-ignore format: eight in a line
  return fromCharCode(
    b[i], b[i + 1], b[i + 2], b[i + 3], b[i + 4], b[i + 5], b[i + 6], b[i + 7],
    b[i + 8], b[i + 9], b[i + 10], b[i + 11], b[i + 12], b[i + 13], b[i + 14], b[i + 15],
  );
}

function text32(b: Uint8Array, i: number): string {
  // biome-ignore format: eight in a line
  return fromCharCode(
    b[i], b[i + 1], b[i + 2], b[i + 3], b[i + 4], b[i + 5], b[i + 6], b[i + 7],
    b[i + 8], b[i + 9], b[i + 10], b[i + 11], b[i + 12], b[i + 13], b[i + 14], b[i + 15],
    b[i + 16], b[i + 17], b[i + 18], b[i + 19], b[i + 20], b[i + 21], b[i + 22], b[i + 23],
    b[i + 24], b[i + 25], b[i + 26], b[i + 27], b[i + 28], b[i + 29], b[i + 30], b[i + 31],
  );
}

function longText(bytes: Uint8Array, start: number, end: number): string {
  let all = 0;
  for (let i = start; i < end; i++) all |= bytes[i];
  if (all < 0x80) return UTF8.decode(bytes.subarray(start, end));
  const pieces: string[] = [];
  for (let at = start; at < end; at += PIECE) {
    const piece: ArrayLike<number> = bytes.subarray(at, Math.min(at + PIECE, end));
    pieces.push(fromCharCode.apply(null, piece as number[]));
  }
  return pieces.join('');
}
