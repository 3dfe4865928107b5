// A client that stays subscribed to one channel, at any node or at the proxy. It subscribes again when it is told that its subscription
// has ended, or its connection ends (C16).

import type { Push } from '@slotmesh/resp';
import type { Dice } from '../random.ts';
import type { Line } from './line.ts';
import { PROXY } from './proxy.ts';
import type { Surroundings } from './surroundings.ts';

export interface Subscription {
  readonly command: 'SUBSCRIBE' | 'SSUBSCRIBE' | 'PSUBSCRIBE';
  /** The channel, or the pattern. */
  readonly channel: string;
  readonly isProxied: boolean;
}

const AGAIN_MS = 150;

export class Subscriber {
  readonly subscription: Subscription;
  /** The server has confirmed the subscription, and has not ended it. */
  isSubscribed = false;
  /**
   * The cluster is at rest. Before that the proxy may move the subscription to a node that gets a message later than the former node has
   * delivered it.
   */
  isSettled = false;
  /** The messages that it has received on its present connection. */
  readonly received: Set<string> = new Set();
  readonly #parts: Surroundings;
  readonly #dice: Dice;

  constructor(parts: Surroundings, subscription: Subscription, dice: Dice) {
    this.#parts = parts;
    this.subscription = subscription;
    this.#dice = dice;
    this.#subscribe();
  }

  get name(): string {
    const { command, channel, isProxied } = this.subscription;
    return `the client of ${command} ${channel}${isProxied ? ' at the proxy' : ''}`;
  }

  #subscribe(): void {
    const { world, connect } = this.#parts;
    const { command, channel, isProxied } = this.subscription;
    const line: Line = connect(isProxied ? PROXY : this.#dice.pick(world.nodes).place, {
      pushed: (push) => this.#take(line, push),
      // MOVED, or another refusal.
      unasked: () => line.leave(),
      closed: () => {
        this.isSubscribed = false;
        this.received.clear();
        world.after(this.#dice.exponential(AGAIN_MS), () => this.#subscribe());
      },
    });
    line.send([['HELLO', '3']]);
    line.write([[command, channel]]);
  }

  #take(line: Line, { kind, items }: Push): void {
    if (kind.endsWith('unsubscribe')) line.leave();
    else if (kind.endsWith('subscribe')) this.isSubscribed = true;
    else {
      const message = String(items.at(-1));
      const mayRepeat = this.subscription.isProxied && !this.isSettled;
      // The events of one key have the same text.
      if (this.received.has(message) && !this.subscription.channel.startsWith('__key')) {
        if (mayRepeat) this.#parts.world.history.tally.excuse('C16', 'moving-subscription');
        else this.#parts.fail('C16', `${this.name} gets ${message} twice`);
      }
      this.received.add(message);
    }
  }
}
