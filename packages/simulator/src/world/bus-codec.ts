// Hot path: per message and gossip entry. How the messages of the bus travel. In most runs a message passes as an object, and its bytes only
// say how long it would be. In the others it is encoded and decoded. Either way the network can see what it carries.

import {
  BusDecoder,
  type BusMessage,
  busMessageBytes,
  encodeBusMessage,
  type GossipEntry,
} from '@slotmesh/cluster-bus';
import { ShortEncoder, type ShortMessage } from '@slotmesh/cluster-bus/internal';
import type { BusCodec } from '@slotmesh/server';
import { getOrAdd } from '../collections.ts';

/** A message on its way. */
export class EncodedMessage extends Uint8Array {
  message!: BusMessage;
  /** The receiver takes {@link message}, and does not read the bytes. */
  isDecoded!: boolean;
}

/** Longer than nearly all messages. */
const ZEROS = new ArrayBuffer(1024 * 1024);

function asObject(message: BusMessage, length: number): EncodedMessage {
  const encoded = new EncodedMessage(ZEROS, 0, Math.min(length, ZEROS.byteLength));
  encoded.message = message;
  encoded.isDecoded = true;
  return encoded;
}

/** Classes, because a cluster of a thousand nodes has two million of each. */
class ObjectDecoder {
  #message: BusMessage | undefined;

  push(chunk: Uint8Array): void {
    this.#message = (chunk as EncodedMessage).message;
  }

  next(): BusMessage | undefined {
    const message = this.#message;
    this.#message = undefined;
    return message;
  }
}

class MeasuringEncoder extends ShortEncoder {
  override encode(message: ShortMessage): Uint8Array {
    return asObject(message, this.measure(message));
  }
}

export const OBJECT_CODEC: BusCodec = {
  joinsMessages: false,
  encode: (message) => asObject(message, busMessageBytes(message)),
  decoder: () => new ObjectDecoder(),
  shortEncoder: () => new MeasuringEncoder(),
};

export const WIRE_CODEC: BusCodec = {
  joinsMessages: false,
  encode(message) {
    const { buffer, byteOffset, length } = encodeBusMessage(message);
    const encoded = new EncodedMessage(buffer as ArrayBuffer, byteOffset, length);
    encoded.message = message;
    encoded.isDecoded = false;
    return encoded;
  },
  decoder() {
    const [objects, frames] = [new ObjectDecoder(), new BusDecoder()];
    return {
      push: (chunk) => ((chunk as EncodedMessage).isDecoded ? objects : frames).push(chunk),
      next: () => objects.next() ?? frames.next(),
    };
  },
  // Short frames rely on TCP, and faults and scripts drop single messages. So they are decoded before they leave.
  shortEncoder() {
    const [encoder, decoder] = [new ShortEncoder(), new BusDecoder()];
    return {
      encode(message) {
        const bytes = encoder.encode(message);
        decoder.push(bytes);
        return asObject(decoder.next() as BusMessage, bytes.length);
      },
    };
  },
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
