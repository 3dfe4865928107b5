// Listens to the network: counts the messages of the cluster bus, and notes what is in flight for the picture.

import { BusDecoder, type BusMessage } from '@slotmesh/cluster-bus';
import type { VirtualSocket, VirtualTime } from '@slotmesh/memory-host';
import { type Flight, type FlightKind, flightKindOf } from '../scene.ts';

/** The messages of one kind from one node to another. */
export interface MessageCount {
  readonly kind: FlightKind;
  readonly from: string;
  readonly to: string;
  count: number;
  last: BusMessage;
}

export class Traffic {
  readonly #time: VirtualTime;
  readonly #isNode: (machine: string) => boolean;
  readonly #decoders = new WeakMap<VirtualSocket, BusDecoder>();
  /** The entry with the latest message comes last. */
  readonly #counts = new Map<string, MessageCount>();
  /** Only the latest flight of each kind and way is kept, so the map is bounded. */
  readonly #flights = new Map<string, Flight>();

  /** When the last message of each kind has left. */
  readonly lastSentMs: Map<FlightKind, number> = new Map();

  constructor(time: VirtualTime, isNode: (machine: string) => boolean) {
    this.#time = time;
    this.#isNode = isNode;
  }

  tap(socket: VirtualSocket, bytes: Uint8Array, delayMs: number): void {
    const [from, to] = [socket.peer.process.machine, socket.process.machine];
    if (!this.#isNode(from) || !this.#isNode(to)) return;
    const fly = (kind: FlightKind): string => {
      const key = `${from} ${to} ${kind}`;
      this.lastSentMs.set(kind, this.#time.nowMs);
      this.#flights.set(key, { kind, from, to, sentMs: this.#time.nowMs, takesMs: delayMs });
      return key;
    };
    if (socket.kind !== 'bus') {
      fly('data');
      return;
    }
    const decoder = this.#decoders.get(socket) ?? new BusDecoder();
    this.#decoders.set(socket, decoder);
    decoder.push(bytes);
    for (let last = decoder.next(); last !== undefined; last = decoder.next()) {
      const kind = flightKindOf(last.kind);
      const key = fly(kind);
      const count = (this.#counts.get(key)?.count ?? 0) + 1;
      this.#counts.delete(key);
      this.#counts.set(key, { kind, from, to, count, last });
    }
  }

  get counts(): MessageCount[] {
    return [...this.#counts.values()];
  }

  resetCounts(): void {
    this.#counts.clear();
  }

  /** The flights that have begun since the last call. */
  takeFlights(): Flight[] {
    const flights = [...this.#flights.values()];
    this.#flights.clear();
    return flights;
  }
}
