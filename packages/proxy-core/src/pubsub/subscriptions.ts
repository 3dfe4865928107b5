// The subscriptions of one client. Each client has connections of its own for them, so PUBSUB counts it correctly.
//
// What the client wants and what the nodes have is compared regularly, and after every change: a command of the client, a connection that
// broke, a slot that moved. What is missing is then subscribed again, on the nodes that are right now. A subscription on another node ends
// after that, so nothing is lost.

import { keySlot } from '@slotmesh/crc16-slots';
import type { ClusterNode } from '@slotmesh/router';
import { repeat } from '../alarm.ts';
import type { Connection, Timer } from '../host.ts';
import type { Cluster } from '../nodes/cluster.ts';
import type { NodeAccess } from '../nodes/node-access.ts';
import { all, delay, startTask, type Task, waitFor } from '../task.ts';
import { REPEATED_WITHIN_MS, RepeatedMessages } from './repeated-messages.ts';
import { keyOf, type Subscription, type SubscriptionKind } from './subscription.ts';
import { SubscriptionLink, type SubscriptionListener } from './subscription-link.ts';

const CHECK_INTERVAL_MS = 5_000;
const RETRY_DELAY_MS = 100;
/** How long a subscription that moves stays on the old node too. Earlier messages may still be on their way there, over the cluster bus. */
const OVERLAP_MS = 100;
/** Errors that pass when the cluster has recovered. */
const TEMPORARY = /^(LOST|MOVED|CLUSTERDOWN|LOADING|MASTERDOWN|TRYAGAIN) /;

/** The subscriptions that each connection should have, by `keyOf`. */
type Plan = readonly (readonly [SubscriptionLink, ReadonlyMap<string, Subscription>])[];

/** What {@link Subscriptions} need of their client. */
export interface Subscriber {
  readonly connection: Connection;
  readonly access: NodeAccess;
  readonly homeSlot: number;
  readonly proxy: { readonly cluster: Cluster };
  /** Sends `bytes[start, end)` to the client. The bytes change after the call. */
  push(bytes: Uint8Array, start: number, end: number): void;
}

export class Subscriptions {
  readonly #subscriber: Subscriber;
  /** By `keyOf`. */
  readonly #wanted: Map<string, Subscription> = new Map();
  readonly #links: Map<ClusterNode, SubscriptionLink> = new Map();
  /** The node that sends the messages of channels and patterns. */
  #home: ClusterNode | null = null;
  /** Messages wait while a command is being executed, because its reply comes first. */
  #delayed: Uint8Array[] | null = null;
  /** Not null while a subscription moves. */
  #repeated: RepeatedMessages | null = null;
  #moveEnd: Timer | undefined;
  /** The callbacks of the adjustments that are asked for. The first one is running: there is only one at a time. */
  readonly #adjustments: ((error: string | null) => void)[] = [];
  #checks: Timer | undefined;
  #isClosed = false;

  constructor(subscriber: Subscriber) {
    this.#subscriber = subscriber;
  }

  get size(): number {
    return this.#wanted.size;
  }

  /** All subscriptions of a kind. */
  of(kind: SubscriptionKind): Subscription[] {
    return [...this.#wanted.values()].filter((one) => one.kind === kind);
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
    this.#checks?.cancel();
    this.#moveEnd?.cancel();
    this.reconnect();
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
    while (!this.#isClosed) {
      const plan = this.#plan();
      const errors = plan === null ? ['CLUSTERDOWN no node is known'] : yield* this.#carryOut(plan);
      const error = errors.find((one) => one !== null) ?? null;
      if (error === null || !TEMPORARY.test(error)) {
        if (error === null) this.#closeUnused();
        return error;
      }
      this.#subscriber.proxy.cluster.refresh();
      yield* delay(RETRY_DELAY_MS);
    }
    return null;
  }

  /** Gives each connection exactly the subscriptions that it should have. Returns errors, and nulls. */
  *#carryOut(plan: Plan): Task<(string | null)[]> {
    const { time } = this.#subscriber.proxy.cluster;
    const surplus = plan.map(([link, wanted]) =>
      [...link.subscriptions].filter(([key]) => !wanted.has(key)),
    );
    const isMove = surplus.flat().some(([key]) => this.#wanted.has(key));
    if (isMove) {
      this.#moveEnd?.cancel();
      this.#moveEnd = undefined;
      this.#repeated ??= new RepeatedMessages(time);
    }
    const begun = yield* all(
      plan.flatMap(([link, wanted]) =>
        [...wanted].flatMap(([key, one]) =>
          link.subscriptions.has(key) ? [] : [link.subscribe(one)],
        ),
      ),
    );
    if (begun.some((error) => error !== null)) return begun;
    if (isMove) yield* delay(OVERLAP_MS);
    const ended = yield* all(
      plan.flatMap(([link], i) => surplus[i].map(([, one]) => link.unsubscribe(one))),
    );
    if (this.#repeated !== null && !this.#isClosed) {
      this.#moveEnd ??= time.after(REPEATED_WITHIN_MS, () => {
        this.#repeated = null;
      });
    }
    return ended;
  }

  /** Which connection should have which subscriptions. Null if the node for one of them is not known. */
  #plan(): Plan | null {
    const plan = new Map([...this.#links.values()].map((link) => [link, new Map()]));
    for (const [key, one] of this.#wanted) {
      const node = one.kind === 'shardChannel' ? this.#ownerOf(one.name) : this.#chooseHome();
      if (node === null) return null;
      const link = this.#linkTo(node);
      const wanted = plan.get(link) ?? new Map<string, Subscription>();
      plan.set(link, wanted.set(key, one));
    }
    return [...plan];
  }

  #ownerOf(name: Uint8Array): ClusterNode | null {
    return this.#subscriber.proxy.cluster.table.shardOf(keySlot(name))?.primary ?? null;
  }

  /** Any node has the messages of all channels. The present one stays while it can be reached. */
  #chooseHome(): ClusterNode | null {
    const { proxy, homeSlot } = this.#subscriber;
    const { table } = proxy.cluster;
    const primaries = [...table.shards].map(({ primary }) => primary);
    const isUsable = (node: ClusterNode | undefined | null) =>
      node?.isReachable === true && primaries.includes(node);
    if (isUsable(this.#home)) return this.#home;
    const preferred = table.shardOf(homeSlot)?.primary ?? null;
    this.#home = isUsable(preferred) ? preferred : (primaries.find(isUsable) ?? preferred);
    return this.#home;
  }

  #linkTo(node: ClusterNode): SubscriptionLink {
    let link = this.#links.get(node);
    if (link === undefined) {
      const { network, time } = this.#subscriber.proxy.cluster;
      link = new SubscriptionLink(network, node, this.#subscriber.access.greeting, this.#listener);
      this.#links.set(node, link);
      this.#checks ??= repeat(time, CHECK_INTERVAL_MS, () => this.#check());
    }
    return link;
  }

  #closeUnused(): void {
    for (const link of [...this.#links.values()]) if (link.subscriptions.size === 0) link.close();
  }

  readonly #listener: SubscriptionListener = {
    onMessage: (link, bytes, start, end) => {
      if (this.#repeated?.isRepeated(link, bytes, start, end)) return;
      if (this.#delayed === null) this.#subscriber.push(bytes, start, end);
      else this.#delayed.push(bytes.slice(start, end));
    },
    onEnded: () => this.#restore(),
    onClosed: (link) => {
      this.#links.delete(link.node);
      // Another node can take its place. The next attempt shows whether it is back.
      if (link.isFailed) link.node.isReachable = false;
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
      if (link.isWaiting) link.close();
      else startTask(this.#subscriber.proxy.cluster.turn, link.run(new Uint8Array(0)));
    }
    if (this.#adjustments.length === 0) this.#correct();
  }
}
