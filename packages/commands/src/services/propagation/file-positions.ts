// Hot path while the append-only file is on: which position of the file a reply waits for; bench in bench/execute.bench.ts.

import { type Command, CommandFlag } from '@slotmesh/command-table';
import type { AppendOnlyPort } from '../../ports/append-only-port.ts';
import type { Session } from '../../sessions/session.ts';

export class FilePositions {
  /** `appendfsync always`: a read waits for the last write to its keys. */
  holdsReads = false;
  readonly #port: AppendOnlyPort;

  constructor(port: AppendOnlyPort) {
    this.#port = port;
  }

  get isActive(): boolean {
    return this.#port.feed.isActive;
  }

  /** The state of the port has changed. Returns whether reads begin to be held. */
  update(): boolean {
    const { feed, holdsReads } = this.#port;
    const wasHolding = this.holdsReads;
    this.holdsReads = feed.isActive && holdsReads;
    return this.holdsReads && !wasHolding;
  }

  /** The replies of this client depend on everything that has been fed. */
  awaitAll(session: Session): void {
    session.awaitedPosition = this.#port.position;
  }

  /** The client deletes keys when it gets this reply. They may be old, so even `everysec` must not lose them here. */
  awaitSync(session: Session): void {
    if (!this.isActive) return;
    this.awaitAll(session);
    session.awaitsSync = true;
  }

  /** A command of a client has fed something. A read that has only deleted expired keys is no write to wait for. */
  noteWrite(session: Session, { flags }: Command): void {
    if (this.holdsReads || (flags & CommandFlag.readonly) === 0) this.awaitAll(session);
  }

  /** A command of a client has shown keys that were last written at this position. */
  noteRead(session: Session, position: number): void {
    if (this.holdsReads && position > session.awaitedPosition) session.awaitedPosition = position;
  }
}
