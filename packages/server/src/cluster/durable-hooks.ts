// What the other parts of a server tell durable writes, and ask of them. durable/durable-shard.ts implements it.

import type { ModuleMessage } from '@slotmesh/cluster-bus';
import type { OperatorCommand, OperatorOutcome, RoleEffect } from '@slotmesh/cluster-core';
import type { DurablePort } from '@slotmesh/commands';
import type { SlotSet } from '@slotmesh/crc16-slots';
import type { Durability } from '@slotmesh/durability';
import type { SlotCommit } from '@slotmesh/migration';
import type { LinkId } from '@slotmesh/topology';
import type { LoadedData } from '../persistence/persistence.ts';

/** Durable writes at one server. */
export interface DurableHooks extends DurablePort {
  /** The rules, to be read only. */
  readonly machine: Durability;
  readonly dataId: string;
  /** Whether this replica has every acknowledged write. Null while nothing is promised. */
  readonly isMember: boolean | null;
  /** A crash would bring a former data id back, so the present data must not reach the append-only file yet. */
  readonly isFormerIdSaved: boolean;
  /** What hands these slots over; undefined while the mode is off. */
  commitOf(name: string, slots: SlotSet): SlotCommit | undefined;

  /** Returns true if the record decides whether this node has the shard's data, so that no offsets have to be compared. */
  dataLoaded(data: LoadedData | null): boolean;
  /** The start has found no append-only file. Calls `done` when it may create one, or with why it must not. */
  appendFileMissing(done: (error: Error | null) => void): void;
  /** The data are about to be replaced or deleted. */
  dataDiscarded(): void;
  /** More of the append-only file is on the disk. */
  fileSynced(): void;
  /** Returns the text for a save of nodes.conf that begins now. */
  beginSave(): string;
  endSave(): void;
  /** The server ends. `isClean`: it has saved its data, as far as it was asked to. */
  close(isClean: boolean): void;

  tick(): void;
  receive(link: LinkId, message: ModuleMessage): void;
  /** To be called before the effect is carried out. */
  beforeRole(effect: RoleEffect): void;
  /** To be called after each batch of the cluster's rules. */
  settle(): void;
  /** While replies are held: calls `send` when all writes so far are safe. */
  publish(sizeBytes: number, send: () => void): void;
  /** Has `carryOut` execute an order of an operator, if the mode allows it. */
  execute(
    command: OperatorCommand,
    carryOut: (command: OperatorCommand) => OperatorOutcome,
  ): OperatorOutcome;
}
