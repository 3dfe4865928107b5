// A long string that is read into a buffer of its own while its bytes arrive, and unpacked on the way. So nothing is left to do when the
// last byte is there, and no buffer has to grow.

import { unpackTokens, wholeTokensEnd } from '../lzf.ts';
import { join } from './chunked-input.ts';

const NOTHING = new Uint8Array(0);

/** A reader that works in slices treats longer strings this way. */
export const LONG_STRING_BYTES: number = 64 * 1024;

/** What the head of a string announces. */
export interface StringHead {
  /** The length of the string, and that of its bytes in the file. */
  readonly length: number;
  readonly storedBytes: number;
  readonly isCompressed: boolean;
}

export class ArrivingString {
  readonly bytes: Uint8Array;
  /** Bytes of the file that have not arrived yet. */
  missingBytes: number;
  /** The string is known up to here. */
  end = 0;
  readonly #isCompressed: boolean;
  /** The beginning of an LZF token whose rest is in the next piece. */
  #halfToken: Uint8Array = NOTHING;

  /** The OS provides the memory when it is written, so a false length costs none. @throws RangeError if the OS refuses the size */
  constructor({ length, storedBytes, isCompressed }: StringHead) {
    this.bytes = new Uint8Array(length);
    this.missingBytes = storedBytes;
    this.#isCompressed = isCompressed;
  }

  /** Adds the next bytes of the file. Returns false if they are damaged. */
  add(piece: Uint8Array): boolean {
    const { bytes } = this;
    this.missingBytes -= piece.length;
    if (!this.#isCompressed) {
      bytes.set(piece, this.end);
      this.end += piece.length;
      return true;
    }
    const packed = this.#halfToken.length === 0 ? piece : join(this.#halfToken, piece);
    const stop = wholeTokensEnd(packed);
    this.#halfToken = join(NOTHING, packed.subarray(stop));
    const end = unpackTokens(packed, 0, stop, bytes, 0, this.end, bytes.length);
    if (end < 0) return false;
    this.end = end;
    return this.missingBytes > 0 || (end === bytes.length && stop === packed.length);
  }
}
