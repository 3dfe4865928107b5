// Hot path: per message and gossip entry. How the messages of the bus travel. In most runs a message passes as an object, and its bytes only
// say how long it would be. In the others it is encoded and decoded. Either way the network can see what it carries.

import {
  BusDecoder,
  type BusMessage,
  encodeBusMessage,
  type GossipEntry,
} from '@slotmesh/cluster-bus';
import type { BusCodec } from '@slotmesh/server';
import { getOrAdd } from '../collections.ts';

/** A message on its way. */
export class EncodedMessage extends Uint8Array {
  message!: BusMessage;
}

/** About the length of a PING. */
const TYPICAL_BYTES = new ArrayBuffer(2400);

export const OBJECT_CODEC: BusCodec = {
  joinsMessages: false,
  encode(message) {
    const encoded = new EncodedMessage(TYPICAL_BYTES);
    encoded.message = message;
    return encoded;
  },
  decoder() {
    const messages: BusMessage[] = [];
    return {
      push: (chunk) => void messages.push((chunk as EncodedMessage).message),
      next: () => messages.shift(),
    };
  },
};

export const WIRE_CODEC: BusCodec = {
  joinsMessages: false,
  encode(message) {
    const { buffer, byteOffset, length } = encodeBusMessage(message);
    const encoded = new EncodedMessage(buffer as ArrayBuffer, byteOffset, length);
    encoded.message = message;
    return encoded;
  },
  decoder: () => new BusDecoder(),
};

/** Entries about one node that are kept: it was heard a second ago, or two, or eight. */
const KEPT_OF_ONE = 16;

/**
 * What a thousand nodes say about one node is nearly the same, so equal entries share one object. A million objects would be slow to read.
 */
export class EntryPool {
  readonly #entries = new Map<string, GossipEntry[]>();
  #oldest = 0;

  /** Returns an equal entry that is kept, or else keeps this one. */
  share(entry: GossipEntry): GossipEntry {
    const kept = getOrAdd(this.#entries, entry.node, () => []);
    for (const other of kept) if (isSame(other, entry)) return other;
    if (kept.length < KEPT_OF_ONE) kept.push(entry);
    else kept[this.#oldest++ % KEPT_OF_ONE] = entry;
    return entry;
  }
}

/** Both are about the same node. */
function isSame(a: GossipEntry, b: GossipEntry): boolean {
  return (
    a.pongReceivedS === b.pongReceivedS &&
    a.pingSentS === b.pingSentS &&
    a.flags === b.flags &&
    a.port === b.port &&
    a.busPort === b.busPort &&
    a.altPort === b.altPort &&
    a.host === b.host
  );
}
