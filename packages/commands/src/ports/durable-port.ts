// The commands' interface to durable writes. The server calls `processor.stateChanged()` when `holdsReplies` or `isDown` has changed.

import type { SlotSet } from '@slotmesh/crc16-slots';
import type { InfoField } from '@slotmesh/metrics';
import type { Arguments } from '@slotmesh/resp';
import type { Session } from '../sessions/session.ts';

/** CLUSTER DURABLE ON, OFF and ACCEPT-LOSS. */
export type DurableOrder = 'on' | 'off' | 'acceptLoss';

/** An atomic migration to this node. */
export interface IncomingSlots {
  readonly name: string;
  readonly slots: SlotSet;
}

/** What atomic migrations need of durable writes. */
export interface DurableMovePort {
  /** Whether this node's shard has them. */
  readonly isInMode: boolean;
  /** Why this node may not give slots to that primary, without an error code; null if it may. */
  exportRefusal(slots: SlotSet, targetId: string): string | null;
  /** The error for a source that begins a migration; null if this node takes it. An empty shard turns the mode on for a durable source. */
  admit(slots: SlotSet, isSourceDurable: boolean): string | null;
  /** Has the shard keep the keys until it knows the decision of `source`. Returns an error, or null. */
  prepare(migration: IncomingSlots, source: string): string | null;
  /** Whether the keys of this slot must be kept, even if another node claims the slot. */
  keepsSlot(slot: number): boolean;
}

/** What commands need of a shard whose acknowledged writes survive any failover. */
export interface DurablePort {
  /** This node is a primary in that mode. The host holds replies until the shard's members have `Session.awaitedOffset`. */
  readonly holdsReplies: boolean;
  /** Its replies cannot become safe for now, so commands on data are refused. */
  readonly isDown: boolean;
  /** It has yet to win a term, so it may not know that its shard has given slots away. @internal */
  readonly isCandidate?: boolean;
  /** While it is down, a read may still run if its keys were last written up to this offset of the stream. -1: none may. @internal */
  readonly readableOffset?: number;
  /** A client has read keys that were last written at this offset. Without this method, a read waits like a write. @internal */
  noteRead?(session: Session, offset: number): void;
  /** The leader has numbered a message, or has said which writes have not run. As after a write, no copy from before may take over. @internal */
  notePromise?(): void;
  /** At a replica: the stream has a `REPLCONF GETACK`. Returns whether its acknowledgement may wait for the next fsync. @internal */
  noteMark?(args: Arguments): boolean;
  /** It serves no client, and its copy may yet be compared with others, so it must not evict. @internal */
  readonly keepsKeys?: boolean;
  /** It has just become the primary, and its replies wait for `min-replicas-to-write` members, so writes need no refusal. @internal */
  readonly expectsReplicas?: boolean;
  /** Names the shard's record from one command of an operator to the next. Null unless the mode is on. @internal */
  readonly era?: string | null;
  /** The node has no slots, or learns only after its load whether a saved record is that of its shard. @internal */
  readonly mayBeOn?: boolean;
  /** Why replies wait, as a sentence without a full stop. */
  readonly stallReason: string;
  /** Returns why the order is refused, without an error code; null if it is taken. */
  order(order: DurableOrder): string | null;
  readonly moves: DurableMovePort;
  /** Only `durable_mode` while the mode is off. */
  fields(): InfoField[];
}
