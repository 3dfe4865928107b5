// Hot path: per write of an extension's value; bench in bench/replication.bench.ts.
//
// Redis and Valkey skip a command that they do not know, and acknowledge it. So a replica never gets a write whose extension it lacks:
//
//   - While such a replica is online, a primary refuses the write.
//   - Otherwise the write ends the replica's link, and it needs a full synchronization. It refuses a snapshot that has the value.
//
// Each version of a type counts as an extension of its own.

import type { Context } from './context.ts';
import type { Replica } from './replica.ts';
import type { ReplicaTable } from './replica-table.ts';

/** The mark of a write that may not be in the stream yet. */
const PENDING = Number.POSITIVE_INFINITY;

export class ExtensionWrites {
  readonly #context: Context;
  readonly #table: ReplicaTable;
  /** By extension: the offset behind its last command, and behind its last patch. */
  readonly #marks = [false, true].map((isPatch) => ({
    isPatch,
    offsets: new Map<string, number>(),
  }));
  #hasPending = false;

  constructor(context: Context, table: ReplicaTable) {
    this.#context = context;
    this.#table = table;
  }

  /** Returns the error reply for a write that must not happen. Otherwise notes it, and returns null. */
  admit(extension: string, isPatch: boolean): string | null {
    if (this.#context.history.log === null) return null;
    for (const replica of this.#table.attached) {
      const isOnline = this.#context.isPrimary && replica.isStreaming;
      if (!isOnline || !this.#lacks(replica, extension, isPatch)) continue;
      const address = `${replica.host}:${replica.listeningPort}`;
      if (!this.#lacks(replica, extension, false)) {
        return `ERR the replica ${address} has ${extension} as a module, and would lose this write, which only slotmesh can replicate`;
      }
      const [type, version] = extension.split('@');
      const lack = version
        ? `the type ${type} in version ${version}`
        : `the extension ${extension}`;
      return `ERR the replica ${address} has not announced ${lack}, and would lose this write`;
    }
    this.#marks[isPatch ? 1 : 0].offsets.set(extension, PENDING);
    this.#hasPending = true;
    return null;
  }

  /** For a write that a primary can also send in another form. False if a replica needs that. Otherwise notes the write. */
  admitFeature(name: string): boolean {
    for (const replica of this.#table.attached) {
      if (this.#context.isPrimary && this.#lacks(replica, name, false)) return false;
    }
    return this.admit(name, false) === null;
  }

  /** To be called before the stream is sent. */
  dropLacking(): void {
    if (!this.#hasPending) return;
    this.#hasPending = false;
    for (const replica of this.#table.attached) {
      if (replica.needsStream && !this.canFollow(replica, PENDING)) {
        this.#table.drop(replica, 'lacksExtension');
      }
    }
    for (const { offsets } of this.#marks) {
      for (const [name, offset] of offsets) {
        if (offset === PENDING) offsets.set(name, this.#context.history.offset);
      }
    }
  }

  /** Whether a replica that has the stream up to `offset` can apply the rest. */
  canFollow(replica: Replica, offset: number): boolean {
    for (const { isPatch, offsets } of this.#marks) {
      for (const [name, mark] of offsets) {
        if (offset <= mark && this.#lacks(replica, name, isPatch)) return false;
      }
    }
    return true;
  }

  /** A module of Redis knows the commands of its extension, but not our patches. */
  #lacks(replica: Replica, extension: string, isPatch: boolean): boolean {
    if (!replica.isFollower || replica.extensions.has(extension)) return false;
    return isPatch || this.#context.options.replicaModules?.includes(extension) !== true;
  }
}
