// Hot path: per slice of the stream. Makes the primary's stream part of a replica's history: where it continues, and what is applied.

import { assert } from '@slotmesh/machine';
import type { Context } from './context.ts';
import type { ContinueReply } from './handshake.ts';
import type { ReplicaTable } from './replica-table.ts';
import { intactFork, type Resumption } from './resumption.ts';
import { UnappliedBytes } from './unapplied.ts';

/** Where a replica stands after a bridge. */
interface Destination extends Resumption {
  readonly lastWrite: number;
}

export class Inflow {
  readonly unapplied: UnappliedBytes = new UnappliedBytes();
  /** Set while the stream begins with a bridge that is not executed yet: see resumption.ts. */
  bridged: Destination | null = null;
  /** The offset to which this copy has gone back for the present stream; null if it has not. */
  rewoundTo: number | null = null;
  /** The last continuation has left out bytes of the primary's stream. */
  hasSkipped = false;
  readonly #context: Context;
  readonly #table: ReplicaTable;

  constructor(context: Context, table: ReplicaTable) {
    this.#context = context;
    this.#table = table;
  }

  /** Continues in the primary's history. Returns false if the reply does not fit this node's data. */
  accept({ id, position, resumption }: ContinueReply): boolean {
    const { history, options } = this.#context;
    this.bridged = null;
    this.hasSkipped = false;
    if (resumption !== null) {
      const fork = position && intactFork(history, position);
      if (position === null || fork === null || resumption.offset < fork.offset) return false;
      if (fork.offset < history.offset) this.rewoundTo = fork.offset;
      this.hasSkipped = resumption.offset > fork.offset;
      this.#moveTo(fork.offset, fork.db ?? history.db);
      // A former primary may have selected no database in its own history.
      history.db = fork.db ?? history.db;
    }
    if (id !== null && id !== history.id) {
      history.rename(id);
      // Our own replicas must learn the new id.
      this.#table.dropAll();
    }
    if (position?.line) history.line = position.line;
    if (history.log === null) history.openLog(options.backlogBytes, false);
    if (resumption === null || position === null) return true;
    const lastWrite = Math.min(position.lastWrite, resumption.offset);
    if (resumption.bridgeBytes > 0) this.bridged = { ...resumption, lastWrite };
    else if (resumption.offset > history.offset) this.#arrive({ ...resumption, lastWrite });
    return true;
  }

  #arrive({ offset, db, lastWrite, bridgeBytes }: Destination): void {
    const { history } = this.#context;
    this.bridged = null;
    this.#moveTo(offset, db);
    history.lastWrite = Math.max(history.lastWrite, lastWrite);
    if (bridgeBytes > 0) history.lastChange = offset;
  }

  #moveTo(offset: number, db: number): void {
    const { history, options } = this.#context;
    if (offset === history.offset) return;
    this.#table.dropAll();
    history.moveTo(offset, db);
    history.openLog(options.backlogBytes, false);
  }

  /** See `Replication.applied`. */
  applied(count: number, db: number, quietBytes: number, idleBytes: number): void {
    const { history, isPrimary } = this.#context;
    if (this.bridged !== null) {
      // A bridge is one transaction, so it is applied as a whole.
      if (count === 0) return;
      const bridgeBytes = Math.min(count, this.bridged.bridgeBytes);
      this.unapplied.moveTo(null, bridgeBytes);
      count -= bridgeBytes;
      this.#arrive(this.bridged);
    }
    const { log } = history;
    assert(log !== null, 'bytes applied without a history');
    this.unapplied.moveTo(log, count);
    if (quietBytes < count) history.lastWrite = log.end - quietBytes;
    if (idleBytes < count) history.lastChange = log.end - idleBytes;
    if (!isPrimary) history.db = db;
  }
}
