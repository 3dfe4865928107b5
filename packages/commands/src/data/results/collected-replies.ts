// The elements of an array whose length is known only at its end. They wait as the bytes of their replies, outside of the JavaScript heap.

import { ReplyWriter } from '@slotmesh/resp';

export class CollectedReplies {
  /** Number of elements. The caller counts them. */
  count = 0;
  readonly writer: ReplyWriter;
  readonly #reply: ReplyWriter;

  /** The elements will be part of `reply`. */
  constructor(reply: ReplyWriter) {
    this.#reply = reply;
    this.writer = new ReplyWriter(reply.protocol);
  }

  /** Appends the elements to the reply, as one array or set. */
  end(kind: 'array' | 'set' = 'array'): void {
    const { writer } = this;
    this.#reply[kind](this.count);
    while (writer.length > 0) this.#reply.shared(writer.take());
  }
}
