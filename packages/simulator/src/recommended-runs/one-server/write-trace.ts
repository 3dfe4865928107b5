// Follows the writes of impatient clients through the network, so that S13 knows whether the network alone has delayed one.

import type { SocketItem, VirtualSocket } from '@slotmesh/memory-host';
import { latin1 } from '@slotmesh/resp';
import { isProxyHost } from '../../applications/proxy.ts';
import type { NetworkTap } from '../../network/simulated-network.ts';

const MARKS = /~w\d+;/g;

/** What the network has done with one write. */
export interface Journey {
  /** When a proxy has last sent the write to a node, and when a copy has last reached the socket of a node. */
  sentMs: number;
  arrivedMs: number;
  /** When the end of the client's connection has reached the proxy. */
  leftMs: number;
}

/** Whether the proxy has sent the `abandoned` write only while its client was there, and the `later` one has overtaken it in the network. */
export function wasOvertakenInNetwork(abandoned: Journey, later: Journey): boolean {
  return abandoned.sentMs <= abandoned.leftMs && abandoned.arrivedMs >= later.arrivedMs;
}

export class WriteTrace implements NetworkTap {
  readonly #clock: { readonly nowMs: number };
  readonly #byMark = new Map<string, Journey>();
  /** By the address of a client that has closed its connection. */
  readonly #leaving = new Map<string, Journey>();
  /** By the memory of bytes in flight, which the network may cut into pieces. */
  readonly #inFlight = new WeakMap<ArrayBufferLike, Journey[]>();

  constructor(clock: { readonly nowMs: number }) {
    this.#clock = clock;
  }

  /** The write has to contain the mark. */
  begin(): readonly [mark: string, journey: Journey] {
    const mark = `~w${this.#byMark.size};`;
    const journey = { sentMs: -1, arrivedMs: -1, leftMs: Number.POSITIVE_INFINITY };
    this.#byMark.set(mark, journey);
    return [mark, journey];
  }

  abandon(journey: Journey, clientAddress: string): void {
    this.#leaving.set(clientAddress, journey);
  }

  sent(to: VirtualSocket, bytes: Uint8Array): void {
    if (to.isOpener || !isProxyHost(to.remoteAddress)) return;
    const journeys = marksIn(latin1(bytes)).flatMap((mark) => this.#byMark.get(mark) ?? []);
    if (journeys.length > 0) this.#inFlight.set(bytes.buffer, journeys);
    for (const journey of journeys) journey.sentMs = journey.arrivedMs = this.#clock.nowMs;
  }

  delivered(to: VirtualSocket, item: SocketItem): void {
    if (to.isOpener || to.kind === 'bus') return;
    const { nowMs } = this.#clock;
    if (item.kind === 'data') {
      for (const journey of this.#inFlight.get(item.bytes.buffer) ?? []) journey.arrivedMs = nowMs;
    } else if (item.kind !== 'opened') {
      const journey = this.#leaving.get(`${to.remoteAddress}:${to.remotePort}`);
      if (journey !== undefined) journey.leftMs = Math.min(journey.leftMs, nowMs);
    }
  }
}

export function marksIn(text: string): string[] {
  return text.match(MARKS) ?? [];
}
