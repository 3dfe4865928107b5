// Single messages that a script drops or holds.

import type { BusMessage } from '@slotmesh/cluster-bus';
import type { Connection, Network, Side, SimNode } from '../world/contract.ts';

/** The next messages of a kind on one way. */
export interface TrafficOrder {
  readonly action: 'drop' | 'hold';
  /** The name of the kind in scripts; 'any' = all. */
  readonly kind: string;
  readonly from: number;
  readonly to: number;
  /** The node that opened the connection; null = either. */
  readonly via: number | null;
  /** Messages that are still to come. */
  left: number;
}

type OnStrike = (order: TrafficOrder, kind: string) => void;

/** Kinds that have shorter names in scripts. */
const NAMES: Partial<Record<BusMessage['kind'], string>> = {
  failoverAuthRequest: 'request',
  failoverAuthAck: 'vote',
};

export class Traffic {
  /** Orders that have not found all their messages yet. */
  orders: TrafficOrder[] = [];
  readonly #network: Network;
  readonly #onStrike: OnStrike;
  #held: { readonly connection: Connection; readonly to: Side }[] = [];

  constructor(network: Network, onStrike: OnStrike) {
    this.#network = network;
    this.#onStrike = onStrike;
    network.filter = (connection, to, message) => this.#judge(connection, to, message);
  }

  /** Delivers all that is held on one way. False if nothing is. */
  release(from: number, to: number): boolean {
    const released = this.#held.filter(({ connection, to: side }) => {
      const [sender, receiver] = endsOf(connection, side);
      return sender.index === from && receiver.index === to;
    });
    this.#held = this.#held.filter((one) => !released.includes(one));
    for (const { connection, to: side } of released) this.#network.resume(connection, side);
    return released.length > 0;
  }

  #judge(connection: Connection, to: Side, { kind }: BusMessage): 'pass' | 'drop' | 'hold' {
    // A message behind a held one waits with it.
    if (this.#held.some((one) => one.connection === connection && one.to === to)) return 'pass';
    const [sender, receiver] = endsOf(connection, to);
    const name = NAMES[kind] ?? kind;
    const order = this.orders.find((one) => {
      if (one.from !== sender.index || one.to !== receiver.index) return false;
      if (one.via !== null && one.via !== connection.from.index) return false;
      return one.kind === 'any' || one.kind === name;
    });
    if (order === undefined) return 'pass';
    order.left--;
    this.orders = this.orders.filter(({ left }) => left > 0);
    this.#onStrike(order, name);
    if (order.action === 'hold') this.#held.push({ connection, to });
    return order.action;
  }
}

/** The sender and the receiver. */
function endsOf({ from, to }: Connection, side: Side): [SimNode, SimNode] {
  return side === 'to' ? [from, to] : [to, from];
}
