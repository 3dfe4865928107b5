// Takes the RDB file out of a primary's answer to SYNC: line feeds while it prepares, then `$LENGTH` and the file, or
// `$EOF:MARK`, the file and the mark again.

import { latin1 } from '@slotmesh/resp';

const LINE_FEED = 10;
const HEADER_BYTES_MAX = 1024;

/** Push the chunks of the answer until that returns true. */
export class SyncAnswer {
  /** The error that the primary has sent in place of a file. */
  refusal: string | null = null;
  /** The bytes of the last chunk that follow a file with a length. */
  rest: Uint8Array = new Uint8Array(0);
  readonly #write: (bytes: Uint8Array) => void;
  #header = '';
  /** The mark that ends the file, or the number of its missing bytes. Null while the header is incomplete. */
  #end: string | number | null = null;
  /** The last bytes, which may be the mark. */
  #held = new Uint8Array(0);

  /** `write` gets the file. Its argument is valid during the call only. */
  constructor(write: (bytes: Uint8Array) => void) {
    this.#write = write;
  }

  /** Returns true when the answer has ended. */
  push(chunk: Uint8Array): boolean {
    let at = 0;
    while (this.#end === null && this.refusal === null && at < chunk.length) {
      const byte = chunk[at++];
      if (byte !== LINE_FEED && this.#header.length < HEADER_BYTES_MAX) {
        this.#header += String.fromCharCode(byte);
      } else if (this.#header !== '') {
        this.#readHeader(this.#header.trimEnd());
      }
    }
    if (this.#end === null) return this.refusal !== null;
    const body = chunk.subarray(at);
    if (typeof this.#end === 'string') return this.#pushUntilMark(body, this.#end);
    const part = body.subarray(0, this.#end);
    this.#write(part);
    this.rest = body.subarray(part.length);
    this.#end -= part.length;
    return this.#end === 0;
  }

  #readHeader(line: string): void {
    const [, mark, length] = /^\$(?:EOF:(.{40})|(\d+))$/.exec(line) ?? [];
    if (mark === undefined && length === undefined) this.refusal = line.replace(/^-/, '');
    else this.#end = mark ?? Number(length);
  }

  #pushUntilMark(body: Uint8Array, mark: string): boolean {
    const bytes = new Uint8Array(this.#held.length + body.length);
    bytes.set(this.#held);
    bytes.set(body, this.#held.length);
    const safeEnd = Math.max(0, bytes.length - mark.length);
    this.#write(bytes.subarray(0, safeEnd));
    this.#held = bytes.subarray(safeEnd);
    return latin1(this.#held) === mark;
  }
}
