// The subscriptions of one client. Each client has connections of its own for them, so PUBSUB counts it correctly.
//
// Shard channels are on the owners of their slots, channels and patterns on the hub. Those that may receive keyspace events are on all
// primaries as well, and there only the events count.
//
// What the client wants and what the nodes have is compared regularly, and after every change: a command of the client, a connection that
// broke, a slot that moved. What is missing is then subscribed again, on the nodes that are right now. A subscription on another node ends
// after that, so nothing is lost.

import { keySlot } from '@slotmesh/crc16-slots';
import type { ClusterNode } from '@slotmesh/router';
import { repeat } from '../alarm.ts';
import type { Connection, Timer } from '../host.ts';
import type { Cluster } from '../nodes/cluster.ts';
import { addressOf } from '../nodes/members.ts';
import type { NodeAccess } from '../nodes/node-access.ts';
import type { PrimariesWatcher } from '../nodes/primaries.ts';
import { all, delay, startTask, type Task, waitFor } from '../task.ts';
import { kindOfMessage, mayReceiveEvents } from './key-events.ts';
import { RepeatedMessages } from './repeated-messages.ts';
import { keyOf, type Subscription, type SubscriptionKind } from './subscription.ts';
import { SubscriptionLink, type SubscriptionListener } from './subscription-link.ts';

const CHECK_INTERVAL_MS = 5_000;
/**
 * At a check, a node counts as unreachable if a command has waited for this long. Closing its connection loses messages, so a change
 * gets almost as much time as the PING of the previous check.
 */
const SILENT_MS_MAX = CHECK_INTERVAL_MS - 1_000;
const RETRY_DELAY_MS = 100;
/** How long a subscription that moves stays on the old node too. Earlier messages may still be on their way there, over the cluster bus. */
const OVERLAP_MS = 100;
/** Errors that pass when the cluster has recovered. */
const TEMPORARY = /^(LOST|MOVED|CLUSTERDOWN|LOADING|MASTERDOWN|TRYAGAIN|BUSY) /;

/** What one connection should do. */
interface Duty {
  readonly link: SubscriptionLink;
  /** By `keyOf`. */
  readonly wanted: Map<string, Subscription>;
  passesMessages: boolean;
  passesEvents: boolean;
}

/** What {@link Subscriptions} need of their client. */
export interface Subscriber {
  readonly connection: Connection;
  readonly access: NodeAccess;
  readonly proxy: { readonly cluster: Cluster };
  /** Sends `bytes[start, end)` to the client. The bytes change after the call. */
  push(bytes: Uint8Array, start: number, end: number): void;
}

export class Subscriptions implements PrimariesWatcher {
  /** Whether a subscription may receive events. */
  needsAllPrimaries = false;
  readonly #subscriber: Subscriber;
  /** By `keyOf`. */
  readonly #wanted: Map<string, Subscription> = new Map();
  /** By the address of the node. */
  readonly #links: Map<string, SubscriptionLink> = new Map();
  /** Messages wait while a command is being executed, because its reply comes first. */
  #delayed: Uint8Array[] | null = null;
  readonly #repeated: RepeatedMessages;
  /** The callbacks of the adjustments that are asked for. The first one is running: there is only one at a time. */
  readonly #adjustments: ((error: string | null) => void)[] = [];
  #checks: Timer | undefined;
  #isClosed = false;

  constructor(subscriber: Subscriber) {
    this.#subscriber = subscriber;
    this.#repeated = new RepeatedMessages(subscriber.proxy.cluster.time);
    subscriber.proxy.cluster.primaries.watchers.add(this);
  }

  get size(): number {
    return this.#wanted.size;
  }

  get all(): Subscription[] {
    return [...this.#wanted.values()];
  }

  /** All subscriptions of a kind. */
  of(kind: SubscriptionKind): Subscription[] {
    return this.all.filter((one) => one.kind === kind);
  }

  /**
   * Begins or ends subscriptions. Returns an error, or with null when the nodes have done it. Call {@link release} after the reply.
   */
  *change(
    verb: 'subscribe' | 'unsubscribe',
    changes: readonly Subscription[],
  ): Task<string | null> {
    this.#delayed ??= [];
    const isNew = (one: Subscription) => verb === 'subscribe' && !this.#wanted.has(keyOf(one));
    const added = changes.filter(isNew);
    for (const one of changes) {
      if (verb === 'subscribe') this.#wanted.set(keyOf(one), one);
      else this.#wanted.delete(keyOf(one));
    }
    const error = yield* waitFor<string | null>((resume) => this.#adjust(resume));
    if (error !== null) {
      for (const one of added) this.#wanted.delete(keyOf(one));
      this.#adjust(() => undefined);
    }
    return error;
  }

  /** Sends the messages that have arrived during a change. */
  release(): void {
    const messages = this.#delayed ?? [];
    this.#delayed = null;
    for (const message of messages) this.#subscriber.push(message, 0, message.length);
  }

  /** The client speaks another protocol, or has logged in as another user. */
  reconnect(): void {
    for (const link of [...this.#links.values()]) link.close();
  }

  /** Ends all subscriptions. */
  close(): void {
    this.#isClosed = true;
    this.#subscriber.proxy.cluster.primaries.watchers.delete(this);
    this.#checks?.cancel();
    this.reconnect();
  }

  primariesChanged(): void {
    const reachable = new Set(this.#subscriber.proxy.cluster.primaries.reachable.map(addressOf));
    // A running adjustment must not wait for a node that has been replaced.
    for (const [address, link] of [...this.#links]) {
      if (this.#adjustments.length > 0 && link.isWaiting && !reachable.has(address)) link.close();
    }
    if (this.#wanted.size > 0) this.#correct();
  }

  /** Subscribes again. */
  #restore(): void {
    this.#subscriber.proxy.cluster.refresh();
    this.#correct();
  }

  /** If a node refuses a subscription, the client is disconnected, because it would wait for messages in vain. */
  #correct(): void {
    this.#adjust((error) => {
      if (error !== null) this.#subscriber.connection.destroy();
    });
  }

  /** Calls `done` when the nodes have all subscriptions that are wanted, or with an error that does not pass. */
  #adjust(done: (error: string | null) => void): void {
    if (this.#adjustments.push(done) === 1) this.#adjustNext();
  }

  #adjustNext(): void {
    const { turn } = this.#subscriber.proxy.cluster;
    turn.defer(() => {
      startTask(turn, this.#adjustUntilDone(), (error) => {
        this.#adjustments[0](error);
        this.#adjustments.shift();
        if (this.#adjustments.length > 0) this.#adjustNext();
      });
    });
  }

  *#adjustUntilDone(): Task<string | null> {
    const { cluster } = this.#subscriber.proxy;
    while (!this.#isClosed) {
      const plan = this.#plan();
      if (plan === null && cluster.obstacleOf(null)?.isLasting) return cluster.noNodeError;
      const errors = plan === null ? [cluster.noNodeError] : yield* this.#carryOut(plan);
      const error = errors.find((one) => one !== null) ?? null;
      if (error === null || !TEMPORARY.test(error)) {
        if (error === null) this.#closeUnused();
        return error;
      }
      cluster.refresh();
      yield* delay(RETRY_DELAY_MS);
    }
    return null;
  }

  /** Gives each connection exactly the subscriptions that it should have. Returns errors, and nulls. */
  *#carryOut(plan: readonly Duty[]): Task<(string | null)[]> {
    const surplus = plan.map(({ link, wanted }) =>
      [...link.subscriptions].filter(([key]) => !wanted.has(key)),
    );
    const isMove = plan.some(
      ({ link, passesMessages, passesEvents }, i) =>
        surplus[i].some(([key]) => this.#wanted.has(key)) ||
        (this.needsAllPrimaries &&
          ((link.passesMessages && !passesMessages) || (link.passesEvents && !passesEvents))),
    );
    for (const { link, passesMessages, passesEvents } of plan) {
      link.passesMessages ||= passesMessages;
      link.passesEvents ||= passesEvents;
    }
    if (isMove) this.#repeated.beginMove();
    const begun = yield* all(
      plan.flatMap(({ link, wanted }) =>
        [...wanted].flatMap(([key, one]) =>
          link.subscriptions.has(key) ? [] : [link.subscribe(one)],
        ),
      ),
    );
    if (begun.some((error) => error !== null)) {
      this.#repeated.moveFailed();
      return begun;
    }
    if (isMove) yield* delay(OVERLAP_MS);
    const ended = yield* all(
      plan.flatMap(({ link }, i) => surplus[i].map(([, one]) => link.unsubscribe(one))),
    );
    for (const { link, passesMessages, passesEvents } of plan) {
      link.passesMessages = passesMessages;
      link.passesEvents = passesEvents;
    }
    const used = plan.filter(({ wanted }) => wanted.size > 0).map(({ link }) => link);
    startTask(this.#subscriber.proxy.cluster.turn, this.#repeated.endMove(used));
    return ended;
  }

  /** Which connection should have which subscriptions. Null if the node for one of them is not known. */
  #plan(): Duty[] | null {
    const { hub, reachable } = this.#subscriber.proxy.cluster.primaries;
    const plan = new Map<SubscriptionLink, Duty>();
    const dutyOf = (link: SubscriptionLink): Duty => {
      const duty = plan.get(link) ?? {
        link,
        wanted: new Map(),
        passesMessages: false,
        passesEvents: false,
      };
      plan.set(link, duty);
      return duty;
    };
    for (const link of this.#links.values()) dutyOf(link);
    this.needsAllPrimaries = false;
    for (const [key, one] of this.#wanted) {
      const node = one.kind === 'shardChannel' ? this.#ownerOf(one.name) : hub;
      if (node === null) return null;
      const duty = dutyOf(this.#linkTo(node));
      duty.wanted.set(key, one);
      duty.passesMessages ||= one.kind !== 'shardChannel';
      if (!mayReceiveEvents(one)) continue;
      this.needsAllPrimaries = true;
      for (const source of reachable.map((primary) => dutyOf(this.#linkTo(primary)))) {
        source.wanted.set(key, one);
        source.passesEvents = true;
      }
    }
    return [...plan.values()];
  }

  #ownerOf(name: Uint8Array): ClusterNode | null {
    return this.#subscriber.proxy.cluster.table.shardOf(keySlot(name))?.primary ?? null;
  }

  #linkTo(node: ClusterNode): SubscriptionLink {
    let link = this.#links.get(addressOf(node));
    if (link === undefined) {
      const { cluster } = this.#subscriber.proxy;
      link = new SubscriptionLink(cluster, node, this.#subscriber.access.greeting, this.#listener);
      this.#links.set(addressOf(node), link);
      this.#checks ??= repeat(cluster.time, CHECK_INTERVAL_MS, () => this.#check());
    }
    // The slot table has an object of its own for a primary that has got its first slot.
    link.node = node;
    return link;
  }

  #closeUnused(): void {
    for (const link of [...this.#links.values()]) if (link.subscriptions.size === 0) link.close();
  }

  readonly #listener: SubscriptionListener = {
    onMessage: (link, bytes, start, end) => {
      if (this.needsAllPrimaries || link.passesEvents) {
        const kind = kindOfMessage(bytes, start);
        if (kind === 'event' ? !link.passesEvents : kind === 'message' && !link.passesMessages)
          return;
      }
      if (this.#repeated.isRepeated(link, bytes, start, end)) return;
      if (this.#delayed === null) this.#subscriber.push(bytes, start, end);
      else this.#delayed.push(bytes.slice(start, end));
    },
    onEnded: () => this.#restore(),
    onClosed: (link) => {
      this.#links.delete(addressOf(link.node));
      // A connection that has worked is tried once more, before other nodes take the place of this one.
      if (link.isFailed && !link.hasAnswered) link.node.isReachable = false;
      if (link.subscriptions.size > 0 && !this.#isClosed) this.#restore();
    },
  };

  /** Closes connections to nodes that do not answer, and moves subscriptions away from nodes that have left the cluster or are replicas. */
  #check(): void {
    if (this.#links.size === 0) {
      this.#checks?.cancel();
      this.#checks = undefined;
    }
    for (const link of [...this.#links.values()]) {
      if (link.waitingMs > SILENT_MS_MAX) {
        link.node.isReachable = false;
        link.close();
      } else if (!link.isWaiting) link.ping();
    }
    if (this.#links.size > 0) this.#subscriber.proxy.cluster.primaries.isHubUsed = true;
    if (this.#adjustments.length === 0) this.#correct();
  }
}
