// What the source's side of an atomic slot migration (slot-export.ts) needs of its server.

import type { SlotSet } from '@slotmesh/crc16-slots';
import { type OptionRules, option, readOptions } from '@slotmesh/machine/internal';

/** The words of Valkey 9. The last three are final. */
export type SlotExportState =
  | 'connecting'
  | 'snapshotting'
  | 'replicating'
  | 'waiting-to-pause'
  | 'failover-paused'
  | 'failover-granted'
  | 'success'
  | 'cancelled'
  | 'failed';

/** The keys of the slots, and the clients that write them. */
export interface SlotSource {
  /** The next batch, of about `bytesMax` bytes, valid until the next call. Null: the target has been sent everything. */
  next(bytesMax: number): Uint8Array | null;
  /** A command has been interrupted that may have made a part of its changes. Nothing may be read before it is over. */
  readonly isBusy: boolean;
  /** Every key has been sent once. What is left are changes. */
  readonly isCopied: boolean;
  readonly keysSent: number;
  readonly keysLeft: number;
  /** Bytes of changes that wait to be sent. */
  readonly changesBytes?: number;
  /** Bytes of the last batch that are sent because of writes since the migration began. Writers that cause too many have to wait. */
  readonly causedBytes?: number;
  /** How many databases the target needs: one more than the highest number with keys of the slots. The default is 1. */
  readonly databaseCount?: number;
  /** FLUSHDB or FLUSHALL has run. That ends the migration, as in Valkey. */
  readonly isFlushed?: boolean;
  /** The target has nothing: everything is to be sent again. */
  startOver(): void;
  /** From now on commands that write to the slots wait. */
  holdWrites(): void;
  /** Commands that read them wait too, until {@link releaseWrites}. Needed for a {@link SlotCommit}. */
  holdReads?(): void;
  releaseWrites(): void;
}

/** Whether the configuration of the cluster is on the disk of this node. `pending`: it is being saved. `failing`: it cannot be saved now. */
export type SaveState = 'saved' | 'pending' | 'failing';

/** The cluster, as the source knows it. */
export interface SlotExportCluster {
  /** `source`: this node is a primary and owns all the slots. */
  owner(): 'source' | 'target' | 'other';
  /** Whether no other node can take this node's place within this time. */
  isOwnerFor(ms: number): boolean;
  /** The target has left the cluster or failed, or a replica has replaced it. */
  isTargetLost(): boolean;
  /** Whether the handover and the config epoch of this node are saved. The target takes a greater one, and this node must know its own after a restart. */
  saveState(): SaveState;
  /**
   * Once this is saved, the target may take the slots. Until `endHandover` this node takes no new config epoch, because it would win
   * the slots back. Returns its present one.
   */
  startHandover(): number;
  /** `isTargetLost`: takes a config epoch that is greater than the one with which the target may have claimed the slots. */
  endHandover(isTargetLost: boolean): void;
}

/** With durable writes the records of the two shards hand the slots over, in place of steps 5 and 6 of slot-export.ts. */
export interface SlotCommit {
  /** Begins an attempt. Returns the argument of PREPARE; null: the shard is not ready for it. */
  offer(): string | null;
  /** The target is prepared, and reads and writes are held back: the slots may be given. */
  confirm(): void;
  /** Ends the attempt. False if it is too late for that. */
  withdraw(): boolean;
  /** After `confirm`. `unknown`: this node has stopped leading its shard, so its successor finishes the move or refuses it. */
  outcome(): 'open' | 'taken' | 'unknown';
  /** Why the migration cannot succeed any more; null if it can. */
  obstacle(): string | null;
}

/** Which slots move, and to whom. */
export interface SlotExportOptions {
  /** 40 hex digits, for this migration alone. */
  readonly name: string;
  /** Id of this node. */
  readonly sourceId: string;
  readonly slots: SlotSet;
  /** Arguments of AUTH; empty: the target needs none. */
  readonly credentials: readonly string[];
  /** The target takes the slots within this time after it has answered PREPARE, or not at all. */
  readonly takeoverMsMax: number;
  readonly source: SlotSource;
  readonly cluster: SlotExportCluster;
  /** Only with durable writes. */
  readonly commit?: SlotCommit | undefined;
  /** This node has restarted during the handover. Writes wait from this time until the outcome is known, and no keys are sent. */
  readonly resumedAtMs?: number | undefined;
}

const RULES: OptionRules<SlotExportOptions> = {
  name: option.text,
  sourceId: option.text,
  slots: option.object,
  source: option.object,
  cluster: option.object,
  commit: option.object,
  takeoverMsMax: option.amount,
  resumedAtMs: option.amount,
  credentials: option.matching('an array', Array.isArray),
};

/** @throws TypeError that names a wrong or missing option */
export function slotExportOptionsOf(given: SlotExportOptions): SlotExportOptions {
  const options = readOptions(RULES, given, { credentials: [] });
  for (const name of ['name', 'sourceId', 'slots', 'takeoverMsMax', 'source', 'cluster'] as const) {
    if (options[name] === undefined) throw new TypeError(`${name} is missing`);
  }
  return options;
}
