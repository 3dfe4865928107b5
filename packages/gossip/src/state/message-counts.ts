// Hot path: per packet. Counts messages by type, as CLUSTER INFO prints them. Also the reasons for
// ignoring messages.

import { type BusMessage, MessageType } from '@slotmesh/cluster-bus';

/** In the order of the type numbers on the wire, with CLUSTER INFO's names. */
const NAMES = [
  'ping',
  'pong',
  'meet',
  'fail',
  'publish',
  'auth-req',
  'auth-ack',
  'update',
  'mfstart',
  'module',
  'publishshard',
] as const;

/** A type of message with a line in CLUSTER INFO. */
export type CountedType = (typeof NAMES)[number];

/** Types without a line in CLUSTER INFO come after all others. */
const TYPE_OF_KIND: Readonly<Record<BusMessage['kind'], number>> = {
  ...MessageType,
  unknown: NAMES.length,
};

/** The number of messages of one type. */
export interface MessageCount {
  readonly type: CountedType;
  readonly sent: number;
  readonly received: number;
}

/** Messages sent and received, by type. */
export class MessageCounts {
  readonly #sent = new Float64Array(NAMES.length);
  readonly #received = new Float64Array(NAMES.length);

  countSent(kind: BusMessage['kind']): void {
    const type = TYPE_OF_KIND[kind];
    if (type < NAMES.length) this.#sent[type]++;
  }

  countReceived(kind: BusMessage['kind']): void {
    const type = TYPE_OF_KIND[kind];
    if (type < NAMES.length) this.#received[type]++;
  }

  /** All types, including those never seen, in the order of their type numbers. */
  *entries(): Generator<MessageCount> {
    for (let type = 0; type < NAMES.length; type++) {
      yield { type: NAMES[type], sent: this.#sent[type], received: this.#received[type] };
    }
  }

  /** CONFIG RESETSTAT. */
  reset(): void {
    this.#sent.fill(0);
    this.#received.fill(0);
  }
}

/**
 * Why a message, or a part of it, was ignored. None of these is an error: late and stray messages
 * are normal.
 */
export type IgnoredReason =
  /** It arrived on a link that is already closed. */
  | 'closedLink'
  /** The sender is not in the table, and only members may say this. */
  | 'unknownSender'
  /** It names a node that is not in the table. */
  | 'unknownNode'
  /** The sender has this node's own id: this node met itself, or another process has its id. */
  | 'ownId'
  /** It is in a member's name, on a link that is not known to be the member's. */
  | 'unprovenLink'
  /** Its epoch is far above all known ones. */
  | 'epochJump'
  /** It is older than the sender's latest configuration, which arrived on another link. */
  | 'staleConfig'
  /** An UPDATE that contains nothing new, or that is about this node. */
  | 'staleUpdate'
  /** An UPDATE that would give slots of this node to an owner that this node has not heard yet. */
  | 'unconfirmedUpdate'
  /** It is from, or about, a forgotten node whose ban is not over. */
  | 'forgottenNode'
  /** Another node than the one that sent the MEET answers at its address. */
  | 'unexpectedNode'
  /** The table is full, or there are too many handshakes. */
  | 'limit'
  /** A gossip entry with an invalid id or without an address. */
  | 'malformedEntry'
  /** Handled by other rules: elections, manual failover and module messages. */
  | 'notForGossip';
