// How commands start and watch atomic migrations of slots to other nodes.

import type { SlotSet } from '@slotmesh/crc16-slots';

/** An atomic migration, as CLUSTER GETSLOTMIGRATIONS shows it. Times are Unix milliseconds. */
export interface SlotMigrationFacts {
  /** 40 hex digits; the same at the source and at the target. */
  readonly name: string;
  readonly operation: 'EXPORT' | 'IMPORT';
  readonly slots: SlotSet;
  /** Both ids are empty at a replica of the target. */
  readonly targetId: string;
  readonly sourceId: string;
  readonly createdAtMs: number;
  /** When the state has changed last. */
  readonly updatedAtMs: number;
  /** The time of the last message from the other node. */
  readonly heardAtMs: number;
  readonly state: string;
  /** Details of the state; may be empty. */
  readonly message: string;
  /** Keys sent or received. A key that changes meanwhile counts again. */
  readonly keysDone: number;
  /** Keys that are to be sent; 0 at the target, which does not know it. */
  readonly keysLeft: number;
  readonly bytesDone: number;
  /** Changes that were sent and are not confirmed, and those of large collections that wait to be sent. */
  readonly changesBytes: number;
  /** Over the last second or so. */
  readonly bytesPerSecond: number;
  /** How long clients that write to the slots had to wait. */
  readonly writePauseMs: number;
}

/** The source holds writes back; the target takes the slots. */
export type SlotExportStep = 'pause' | 'failover';

/** Starts and watches atomic migrations of slots to other nodes. */
export interface SlotExportPort {
  /** Begins to move slots of this node. The caller has checked that it is possible. */
  start(slots: SlotSet, targetId: string): void;
  /** The running migrations and the latest finished ones, newest first. */
  list(): readonly SlotMigrationFacts[];
  /** The slots of the running migrations. */
  readonly slots: SlotSet;
  /** Cancels all migrations; the slots stay here. */
  cancel(): void;
  /** Pauses or resumes all migrations. */
  pause(isPaused: boolean): void;
  /** DEBUG SLOTMIGRATION: all migrations, later ones too, wait before a step, or continue. */
  stopBefore?(step: SlotExportStep, stops: boolean): void;
}
