// Hot path: per string. Decodes UTF-8, with U+FFFD for invalid bytes.
//
// A call of TextDecoder takes 100 ns even for a short string, a loop takes 5 ns per character, and cutting a piece out of
// an existing string takes 20 ns. So if a chunk contains many short strings, a whole window of the chunk is decoded at
// once, and the strings are cut out of the result. This works only if each byte of the window is one character. Otherwise
// strings are decoded one by one.

/**
 * Size of the window. A string of 13 or more characters that is cut out of the window keeps the whole window in memory,
 * so the window is small.
 */
const WINDOW_BYTES = 1024;
/** Longer strings are decoded alone. */
const LONG_BYTES = 256;
/** Up to this length, a loop decodes the characters. */
const SHORT_BYTES = 10;
/** After a window that was of no use, this many strings are decoded alone. */
const STRINGS_AFTER_MISS = 1024;

// A byte-order mark at the start of a value belongs to the value.
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
const lists: number[][] = Array.from({ length: SHORT_BYTES + 1 }, (_, length) =>
  new Array<number>(length).fill(0),
);

/** Returns the text of `bytes[start, end)`, which should be UTF-8. */
export type DecodeText = (bytes: Uint8Array, start: number, end: number) => string;

/** Decodes the strings of one stream. */
export class TextReader {
  private readonly decode: DecodeText;
  private bytes: Uint8Array | undefined;
  /** The text of `bytes[start, end)`. */
  private window = '';
  private start = 0;
  private end = 0;
  private aloneLeft = 0;

  constructor(decode: DecodeText) {
    this.decode = decode;
  }

  /** The text of `bytes[start, end)`. More texts may follow up to `received`. */
  read(bytes: Uint8Array, start: number, end: number, received: number): string {
    if (end <= this.end && start >= this.start && bytes === this.bytes)
      return this.window.substring(start - this.start, end - this.start);
    if (end - start > LONG_BYTES || end + LONG_BYTES > received)
      return this.alone(bytes, start, end);
    if (this.aloneLeft === 0) return this.openWindow(bytes, start, end, received);
    this.aloneLeft--;
    return this.alone(bytes, start, end);
  }

  private openWindow(bytes: Uint8Array, start: number, end: number, received: number): string {
    this.bytes = bytes;
    this.start = start;
    this.end = Math.min(start + WINDOW_BYTES, received);
    this.window = this.decode(bytes, start, this.end);
    // UTF-8 never has fewer bytes than the string has UTF-16 units, and equally many only if each byte is one unit.
    if (this.window.length !== this.end - start) {
      this.forget();
      this.aloneLeft = STRINGS_AFTER_MISS;
    }
    return this.read(bytes, start, end, received);
  }

  /** Drops the reference to the chunk, which may change now. */
  forget(): void {
    if (this.end === 0) return;
    this.end = 0;
    this.bytes = undefined;
    this.window = '';
  }

  private alone(bytes: Uint8Array, start: number, end: number): string {
    const length = end - start;
    if (length > SHORT_BYTES) return this.decode(bytes, start, end);
    const list = lists[length];
    for (let i = 0; i < length; i++) {
      const byte = bytes[start + i];
      if (byte > 0x7f) return this.decode(bytes, start, end);
      list[i] = byte;
    }
    return String.fromCharCode.apply(null, list);
  }
}

/** The default decoder. A Buffer brings a faster one than TextDecoder. */
export function decodeText(bytes: MaybeBuffer, start: number, end: number): string {
  if (bytes.utf8Slice !== undefined) return bytes.utf8Slice(start, end);
  return decoder.decode(bytes.subarray(start, end));
}

type MaybeBuffer = Uint8Array & { utf8Slice?(start: number, end: number): string };
