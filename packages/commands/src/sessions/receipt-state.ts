// What a node keeps for one connection of a proxy that has asked for receipts. services/receipts/receipts.ts changes it.

import { NumberedBytes } from '../bytes/numbered-bytes.ts';

export class ReceiptState {
  /** The link's id, a character per byte. Empty if the link has no receipts. */
  readonly id: string;
  /** The shard's record when the link was opened. Null: the shard had no durable writes. Empty: the node could not serve. */
  readonly era: string | null;
  /** Stands for the time in which this node has been the primary without a break. */
  readonly tenure: object | null;
  /** The node has refused a command for a passing cause. No later write may overtake that command, so the link has to be opened again. */
  isFenced = false;
  /** A stall after this time of service fences the link: see `stall-fence.ts`. */
  sparedUntilMs = 0;
  /** The node has admitted a write of the link. */
  hasWritten = false;
  /** A command of the link has changed data or published a message. */
  hasEffects = false;
  /** The number of the present command. The first command after OPEN has the number 1. */
  number = 0;
  /** The proxy has the replies up to this number. */
  acknowledged = 0;
  /** The last command that has published a message, and whose reply has found no room. */
  lostUpTo = 0;
  /** The unacknowledged replies that have no receipt in the append-only file. */
  readonly replies: NumberedBytes = new NumberedBytes();
  /** The numbers of those replies that need a receipt before a later write gets one. */
  readonly wanted: Set<number> = new Set();
  /** Those of them that the replicas have not got with a published message. */
  unsent: number[] = [];
  /** By the number of a script or an EXEC: the earlier commands of its client. Their replies are wanted if its own reply is. */
  readonly predecessors: Map<number, number[]> = new Map();
  /** The last script or EXEC that the proxy has announced. */
  announced = 0;
  /** The error that has made the node discard the open transaction; null if there was none. */
  abortCause: string | null = null;
  /** What a transaction has answered before its script was paused. Null if that is too much. */
  pausedParts: Uint8Array[] | null = [];
  /** Null unless the proxy has named itself. services/receipts/backpressure.ts changes this field and the following ones. */
  share: ProxyShare | null = null;
  /** Of the link's notes and of {@link replies}; and what that adds to the share. */
  unacknowledgedBytes = 0;
  countedBytes = 0;
  /** The link's commands are kept on its session, until the proxy has acknowledged enough. */
  isWaiting = false;
  /** A wait has lasted too long, or an ACK is overdue. The link's next write is refused, unless it is a transaction with WATCH. */
  isTurnedAway = false;
  /** Of the kept commands after the first one. */
  keptBytes = 0;

  constructor(id: string, era: string | null, tenure: object | null) {
    this.id = id;
    this.era = era;
    this.tenure = tenure;
  }
}

/** What the links of one proxy have in common. */
export class ProxyShare {
  readonly name: string;
  readonly links: Set<ReceiptState> = new Set();
  /** The links that wait, in the order of their turns. */
  readonly queue: Set<ReceiptState> = new Set();
  /** What the proxy has not acknowledged, and whether that is past the bound. */
  bytes = 0;
  isFull = false;
  /** Monotonic. */
  fullSinceUs: number | null = null;
  /** The share has been full for longer than a command may wait. */
  isStuck = false;

  constructor(name: string) {
    this.name = name;
  }
}
