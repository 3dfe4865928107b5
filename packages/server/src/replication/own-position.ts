// Hot path: per command written, and per batch of the append-only file. Keeps the position of this node's data true: it counts the writes
// of a primary that has no backlog, and leaves out what every copy would do by itself.

import type { SavedHistory } from '@slotmesh/replication';
import { type CopyPosition, isWrite, type Replication } from '@slotmesh/replication/internal';
import type { Arguments } from '@slotmesh/resp';
import { isWord } from '@slotmesh/resp/internal';
import type { NodeReplicationParts } from './replication-parts.ts';

interface PositionOwner {
  readonly machine: Replication;
  readonly role: 'primary' | 'replica';
}

export class OwnPosition {
  /** The primary's stream that this node executes. */
  stream: { readonly pendingBytes: number } | null = null;
  readonly #parts: NodeReplicationParts;
  readonly #owner: PositionOwner;
  /** The changes of the keyspace that the position accounts for. Null until the first data are loaded. */
  #countedChanges: number | null = null;
  /** The changes that expired hash fields have made. */
  #fieldChanges = 0;
  #isExpiring = false;

  constructor(parts: NodeReplicationParts, owner: PositionOwner) {
    this.#parts = parts;
    this.#owner = owner;
  }

  /** To be called when the data are loaded, and after a promotion. */
  begin(): void {
    const { machine } = this.#owner;
    this.#takeChanges();
    if (machine.position.lastWrite < 0 && !this.#parts.isBlank()) machine.noteData('unnamed');
  }

  /** All keys were deleted, because they belong to a cluster that this node has left. */
  emptied(): void {
    this.#takeChanges();
    this.#owner.machine.noteData('emptied');
  }

  /** Whether a command of this primary is a write. An expiry is none, nor is what it cleans up while it serves no client. */
  counts(args: Arguments): boolean {
    if (this.#isExpiring || !isWrite(args)) return false;
    const isExpiry = !this.#takeChanges() && (isWord(args, 0, 'DEL') || isWord(args, 0, 'UNLINK'));
    return !isExpiry && !this.#parts.withholdsData();
  }

  /** Runs the expiry cycle. The keyspace counts expired keys apart, but not expired fields. */
  whileExpiring(cycle: () => number): number {
    const before = this.#keyChanges;
    this.#isExpiring = true;
    try {
      return cycle();
    } finally {
      this.#isExpiring = false;
      this.#fieldChanges += this.#keyChanges - before;
    }
  }

  get #keyChanges(): number {
    const { changeCount, expiredCount } = this.#parts.keyspace;
    return changeCount - expiredCount;
  }

  /** To be called before the position can reach another node or a file. */
  update(): void {
    const { machine, role } = this.#owner;
    if (machine.isWriting || role !== 'primary' || this.#countedChanges === null) return;
    if (!this.#takeChanges() || this.#parts.withholdsData()) return;
    machine.noteData(this.#isUnshared ? 'unnamed' : 'written');
  }

  /** A standalone server keeps offset 0 until it has had a replica, as Redis does. */
  get #isUnshared(): boolean {
    return this.#owner.machine.offset === 0 && this.#parts.members() === null;
  }

  get current(): CopyPosition & SavedHistory {
    this.update();
    return this.#owner.machine.position;
  }

  /** With durable writes: the offset at which the command that runs now ends in the stream. Otherwise, and in a bridge, -1. */
  get commandEnd(): number {
    const { machine } = this.#owner;
    if (machine.membership === null) return -1;
    if (machine.isWriting) return machine.offset;
    if (this.stream === null || machine.bridge !== null) return -1;
    return machine.offset + this.stream.pendingBytes;
  }

  /** With durable writes: the offset of the last change. Otherwise, and until the first data are loaded, -1. */
  get lastChange(): number {
    const { membership, lastChange } = this.#owner.machine;
    return membership === null || this.#countedChanges === null ? -1 : lastChange;
  }

  /** What the files have to name; null if the data have no history. */
  get saved(): SavedHistory | null {
    if (!this.#isUnshared) this.update();
    const { machine } = this.#owner;
    return machine.offset > 0 || machine.savedHistory() !== null ? machine.position : null;
  }

  /** Whether keys or libraries have changed since the last call, except by expiry. */
  #takeChanges(): boolean {
    const counted = this.#countedChanges;
    this.#countedChanges = this.#keyChanges - this.#fieldChanges + this.#parts.libraryChanges();
    return this.#countedChanges !== counted;
  }
}
