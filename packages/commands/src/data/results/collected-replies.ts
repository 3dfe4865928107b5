// The elements of an array whose length is known only at its end. They wait as the bytes of their replies, outside of the JavaScript heap.

import { ReplyWriter } from '@slotmesh/resp';

/** Longer output is not copied, but handed over with its memory. */
const COPIED_BYTES_MAX = 128 * 1024;

/** The writer of the last command. A new one would cost more than a short reply does. */
let spare: ReplyWriter | null = null;

export class CollectedReplies {
  /** Number of elements. The caller counts them. */
  count = 0;
  readonly writer: ReplyWriter;
  readonly #reply: ReplyWriter;

  /** The elements will be part of `reply`. */
  constructor(reply: ReplyWriter) {
    this.#reply = reply;
    this.writer = spare ?? new ReplyWriter();
    this.writer.protocol = reply.protocol;
    spare = null;
  }

  /** Appends the elements to the reply, as one array or set. */
  end(kind: 'array' | 'set' = 'array'): void {
    const { writer } = this;
    this.#reply[kind](this.count);
    if (writer.length > COPIED_BYTES_MAX) {
      while (writer.length > 0) this.#reply.shared(writer.take());
      return;
    }
    while (writer.length > 0) this.#reply.raw(writer.take());
    writer.recycle();
    spare = writer;
  }
}
