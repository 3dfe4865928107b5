// Messages that are not replies: published messages, invalidated keys, the lines of MONITOR. A message to the client whose
// own command is running waits until the reply is complete. Otherwise it would stand in the middle of the reply, for example
// inside EXEC's array. Redis does the same since 7.2.0.

import { ReplyWriter } from '@slotmesh/resp';
import type { Session } from '../../sessions/session.ts';

export class Pushes {
  /** Messages wait for the reply of the command that is running. */
  isHolding = false;
  /** The client whose command is running. */
  #current: Session | null = null;
  readonly #held = new ReplyWriter();

  /** A command of this client begins. */
  begin(session: Session): void {
    this.#current = session;
  }

  /** Where to write a message to this client. The whole message has to be written before anything else is sent to it. */
  to(session: Session): ReplyWriter {
    session.transport.wake();
    if (session !== this.#current) return session.reply;
    this.isHolding = true;
    this.#held.protocol = session.reply.protocol;
    return this.#held;
  }

  /** Where the confirmation of a subscription goes. It is a message as well: CLIENT REPLY does not suppress it. */
  answerTo(session: Session): ReplyWriter {
    const isSuppressed = session.replyMode === 'off' || session.replyMode === 'skip';
    return session === this.#current && isSuppressed ? this.to(session) : session.reply;
  }

  /** The reply of the command is complete. */
  end(): void {
    const session = this.#current;
    this.#current = null;
    if (!this.isHolding || session === null) return;
    this.isHolding = false;
    while (this.#held.length > 0) session.reply.raw(this.#held.take());
    this.#held.recycle();
  }
}
