// What the gate remembers of a script or a transaction while it runs. The objects are used again: only one unit runs at a time.

import type { NameTable } from '../names/name-table.ts';
import type { Wait } from '../sessions/session.ts';

/** A script or an EXEC of a client, with all commands inside it. */
export class Unit {
  /** The slot of the keys that the client has named, -1 = none. */
  slot = -1;
  /** The client has sent ASKING before. */
  asking = false;
  /** When the unit began, the cluster was up; and the lease allowed writes. */
  beganReadable = false;
  beganWritable = false;
  /** When the unit began, the cluster was a single shard. */
  mayCrossSlots = false;
  /** A script has been paused, so anything may have changed in the cluster. */
  wasPaused = false;
  hasWritten = false;
  /** Something has been done that must not be done again, unless the undo log takes it back. */
  hasEffects = false;
  /**
   * Null unless keys are moving. Keys that belong to this node even if they do not exist: the client was routed by them, or the unit has
   * found them here. Tags are databases.
   */
  settledKeys: NameTable | null = null;
  /** The unit was taken back. Its client gets this error, or waits and runs it again. */
  withdrawal: string | Wait | null = null;
  /** Slots that scripts have written to, besides {@link slot}. */
  #otherSlots: Set<number> | null = null;

  begin(asking: boolean): void {
    this.slot = -1;
    this.asking = asking;
    this.wasPaused = false;
    this.hasWritten = false;
    this.hasEffects = false;
    this.settledKeys = null;
    this.withdrawal = null;
    this.#otherSlots = null;
  }

  wroteTo(slot: number): void {
    if (slot === this.slot) return;
    this.#otherSlots ??= new Set();
    this.#otherSlots.add(slot);
  }

  /** The slots that a unit which has written may have changed. */
  get writtenSlots(): number[] {
    const own = this.slot < 0 ? [] : [this.slot];
    return this.#otherSlots === null ? own : [...own, ...this.#otherSlots];
  }
}

/** What one script may do, by its flags and by the command that runs it. */
export class ScriptRights {
  isReadOnly = false;
  /** There was no room for more data when the script began, and its flags do not allow that. */
  lacksRoom = false;
  /** It has called a command that writes. */
  hasWritten = false;
  allowsCrossSlot = false;
  /** The slot of the keys that it was given or has used, -1 = none yet. */
  slot = -1;

  get isLimited(): boolean {
    return this.isReadOnly || this.lacksRoom;
  }

  /** The script is about to use keys of this slot. False if it may not. */
  useSlot(slot: number): boolean {
    if (this.slot < 0) this.slot = slot;
    return this.allowsCrossSlot || slot === this.slot;
  }
}
