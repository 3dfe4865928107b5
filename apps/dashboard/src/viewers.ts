// Sends the updates of an observer to the open pages, as server-sent events.

import type { Writable } from 'node:stream';
import type { Observer, Update } from '@slotmesh/observer';

export const VIEWERS_MAX = 32;
/** A page that is further behind loses its connection. It reconnects, and gets the whole view instead of the backlog. */
export const BACKLOG_BYTES_MAX: number = 8 * 1024 * 1024;

export class Viewers {
  #count = 0;
  /** All viewers get the same update, so they share its bytes. */
  readonly #encoded = new WeakMap<Update, Buffer>();

  get isFull(): boolean {
    return this.#count >= VIEWERS_MAX;
  }

  /** Writes to the stream until it closes. */
  add(stream: Writable, observer: Pick<Observer, 'subscribe'>): void {
    const unsubscribe = observer.subscribe((update) => {
      if (stream.writableLength > BACKLOG_BYTES_MAX) stream.destroy();
      else stream.write(this.#encode(update));
    });
    this.#count++;
    stream.once('close', () => {
      this.#count--;
      unsubscribe();
    });
  }

  /** JSON has no line breaks, so no text of a node can end an event. */
  #encode(update: Update): Buffer {
    const bytes = this.#encoded.get(update) ?? Buffer.from(`data: ${JSON.stringify(update)}\n\n`);
    this.#encoded.set(update, bytes);
    return bytes;
  }
}
