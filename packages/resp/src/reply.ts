// Replies as JavaScript values. RESP2 and RESP3 replies have the same form where possible, so code that reads a value
// rarely needs to know the protocol version. RESP3 has more types: one null instead of two, and maps and sets instead of
// arrays.

import { recognizeCopies } from './recognize-copies.ts';

/**
 * A reply or an element of one:
 *
 * | on the wire | here |
 * |---|---|
 * | status `+` | string |
 * | error `-`, `!` | {@link ReplyError} |
 * | integer `:` | number, or bigint beyond 2^53 - 1 |
 * | bulk string `$` | Uint8Array, or string with the decoder's option `strings` |
 * | nothing `$-1`, `*-1`, `_` | null |
 * | array `*` | array |
 * | map `%` | Map; in the order of the wire, a later value of one key in place of an earlier |
 * | set `~` | Set |
 * | push `>` | {@link Push} |
 * | double `,`, boolean `#`, big number `(` | number, boolean, bigint |
 * | verbatim text `=` | {@link VerbatimText} |
 */
export type Reply =
  | null
  | boolean
  | number
  | bigint
  | string
  | Uint8Array
  | ReplyError
  | VerbatimText
  | Push
  | Reply[]
  | Map<Reply, Reply>
  | Set<Reply>;

/**
 * An error reply. The decoder returns it and does not throw it, because it may be an element of an array. It is an `Error`, so a client can
 * throw it, but it has no stack trace: to create one takes twenty times as long as to decode the reply.
 */
export class ReplyError implements Error {
  static {
    // `extends Error` would create the stack trace.
    Object.setPrototypeOf(ReplyError.prototype, Error.prototype);
    const name = { value: 'ReplyError', writable: true, configurable: true };
    Object.defineProperty(ReplyError.prototype, 'name', name);
    recognizeCopies(ReplyError, 'ReplyError');
  }

  declare readonly name: string;

  /** The whole text, such as `WRONGTYPE Operation against a key holding the wrong kind of value`. */
  readonly message: string;

  constructor(message: string) {
    this.message = message;
  }

  /** Name and message, so that they are printed where errors have a stack trace. */
  get stack(): string {
    return `${this.name}: ${this.message}`;
  }

  /** Tools that add to the stack trace of an error get a property of this error alone. */
  set stack(value: string) {
    Object.defineProperty(this, 'stack', { value, writable: true, configurable: true });
  }

  /** The first word, such as `WRONGTYPE`, `MOVED` or `ERR`. */
  get code(): string {
    const space = this.message.indexOf(' ');
    return space < 0 ? this.message : this.message.slice(0, space);
  }
}

/** A text for people, with its format: `txt`, or `mkd` for Markdown. */
export class VerbatimText {
  static {
    recognizeCopies(VerbatimText, 'VerbatimText');
  }

  readonly format: string;
  readonly text: string;

  constructor(format: string, text: string) {
    this.format = format;
    this.text = text;
  }
}

/** A message that is not a reply to a command, such as a published message or an invalidation. */
export class Push {
  static {
    recognizeCopies(Push, 'Push');
  }

  /** All elements. The first one is the kind. */
  readonly items: readonly Reply[];

  constructor(items: readonly Reply[]) {
    this.items = items;
  }

  /** The kind, such as `message`, `invalidate` or `pubsub`. Empty if the first element is not a text. */
  get kind(): string {
    const first = this.items[0];
    if (first instanceof Uint8Array) return new TextDecoder().decode(first);
    return typeof first === 'string' ? first : '';
  }
}
