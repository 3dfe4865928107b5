// The replies of one client that are held, in their order. Each part waits for its own position, so a client that never
// stops sending still gets its earlier replies.

import type { Session } from '@slotmesh/commands';
import type { HeldReplies } from './position-waits.ts';
import type { ReplyBarrier } from './reply-barrier.ts';

class Part implements HeldReplies {
  readonly pieces: Uint8Array[] = [];
  /** The sources that it still waits for. */
  holds = 0;
  readonly #client: HeldReplies;

  constructor(client: HeldReplies) {
    this.#client = client;
  }

  release(): void {
    if (--this.holds === 0) this.#client.release();
  }

  refuse(): void {
    this.#client.refuse();
  }
}

export class HeldOutput {
  /** Bytes in all parts. They are views of the session's reply buffer, which must not be recycled until this is 0. */
  length = 0;
  /** Parts that may not leave yet. */
  waitingParts = 0;
  readonly #barrier: ReplyBarrier;
  readonly #client: HeldReplies;
  readonly #parts: Part[] = [];

  /** `client` is notified whenever a part may leave, or never will. */
  constructor(barrier: ReplyBarrier, client: HeldReplies) {
    this.#barrier = barrier;
    this.#client = {
      release: () => {
        this.waitingParts--;
        client.release();
      },
      refuse: () => client.refuse(),
    };
  }

  /** Some part may not leave yet. */
  get isWaiting(): boolean {
    return this.waitingParts > 0;
  }

  /** Takes the session's replies over if they have to wait. */
  holdIfUnsaved(session: Session): void {
    const { reply } = session;
    if (!this.#barrier.mayHold(session) || reply.length === 0) return;
    const part = new Part(this.#client);
    part.holds = this.#barrier.hold(part, session);
    if (part.holds === 0) return;
    this.waitingParts++;
    while (reply.length > 0) part.pieces.push(reply.take());
    for (const piece of part.pieces) this.length += piece.length;
    this.#parts.push(part);
  }

  /** The next bytes; null if they may not leave yet. To be called while {@link length} is above 0. */
  take(): Uint8Array | null {
    const [{ holds, pieces }] = this.#parts;
    if (holds > 0) return null;
    const piece = pieces.shift() ?? new Uint8Array(0);
    if (pieces.length === 0) this.#parts.shift();
    this.length -= piece.length;
    return piece;
  }
}
