// When the slot table is refreshed, and which nodes are asked.
//
// - Several nodes are asked at once. The table is updated when more than half of them have answered, so a node that hangs
//   delays nothing.
// - Refreshes that follow each other have growing distances, so a cluster in trouble is not flooded with questions.

import {
  type EffectSink,
  type Millis,
  type Random,
  type StateMachine,
  unreachable,
} from '@slotmesh/machine';
import type { Reply } from '@slotmesh/resp';
import { checkNumber, RouterError } from '../errors.ts';
import type { ClusterNode } from './cluster-node.ts';
import { addressOf, type ClusterView, type NodeAddress, readClusterView } from './cluster-view.ts';
import type { SlotTable } from './slot-table.ts';

/** Settings of a {@link SlotRefresher}. */
export interface RefresherOptions {
  readonly table: SlotTable;
  /** Nodes to begin with. They are asked again if no known node answers. */
  readonly seeds: readonly NodeAddress[];
  /** Chooses the nodes, and varies the delays. */
  readonly random: Random;
  /** How many nodes are asked at a time. 3 by default. */
  readonly nodesAsked?: number;
  /** The shortest time between two refreshes. 100 ms by default. It doubles while one refresh follows another. */
  readonly intervalMinMs?: number;
  /** The longest time between two refreshes while the table is known to be wrong. 1 s by default. */
  readonly intervalMaxMs?: number;
  /** The table is refreshed after this time in any case, to learn of new replicas. 60 s by default. */
  readonly intervalIdleMs?: number;
  /** How long to wait for answers. 1 s by default. */
  readonly timeoutMs?: number;
  /** Whether the connections use TLS. */
  readonly tls?: boolean;
}

/** What a {@link SlotRefresher} has to know. */
export type RefresherInput =
  /** The table may be wrong: after MOVED, CLUSTERDOWN, READONLY, or a broken connection. `isUrgent`: do not wait for the usual distance. */
  | { readonly kind: 'refresh'; readonly isUrgent?: boolean }
  /** A node has replied to CLUSTER SLOTS or CLUSTER SHARDS. */
  | { readonly kind: 'reply'; readonly from: NodeAddress; readonly reply: Reply }
  /** A node cannot be reached, or its connection has broken. */
  | { readonly kind: 'noReply'; readonly from: NodeAddress }
  /** The time of the last `wake` effect has come. Also the first input. */
  | { readonly kind: 'wake' };

/** What the caller of a {@link SlotRefresher} has to do. */
export type RefresherEffect =
  /** Send CLUSTER SLOTS or CLUSTER SHARDS to the node. */
  | { readonly kind: 'ask'; readonly node: NodeAddress }
  /** Give the input `wake` at this time. Replaces the former time. */
  | { readonly kind: 'wake'; readonly atMs: Millis }
  /** The table is up to date. `removed` are nodes that have left the cluster, see {@link SlotTable.update}. */
  | { readonly kind: 'updated'; readonly removed: readonly ClusterNode[] };

/** Keeps a {@link SlotTable} up to date. */
export class SlotRefresher implements StateMachine<RefresherInput, RefresherEffect> {
  readonly #options: Required<RefresherOptions>;
  #isWanted = true;
  /** Whether no node has answered last time. */
  #hasFailed = true;
  #startedMs = Number.NEGATIVE_INFINITY;
  #intervalMs: number;
  /** The next refresh may start from this time on. */
  #allowedMs = Number.NEGATIVE_INFINITY;
  /** Addresses of the nodes whose answers are missing. Null if no refresh is under way. */
  #missing: Set<string> | null = null;
  #askedCount = 0;
  #views: ClusterView[] = [];
  /** The time of the last `wake` effect. NaN if there is no timer. */
  #wakeMs = Number.NaN;

  /** @throws RouterError `INVALID_NUMBER` */
  constructor(options: RefresherOptions) {
    this.#options = {
      ...options,
      nodesAsked: checkNumber('nodesAsked', options.nodesAsked ?? 3, 1),
      intervalMinMs: checkNumber('intervalMinMs', options.intervalMinMs ?? 100, 1),
      intervalMaxMs: checkNumber('intervalMaxMs', options.intervalMaxMs ?? 1_000, 1),
      intervalIdleMs: checkNumber('intervalIdleMs', options.intervalIdleMs ?? 60_000, 1),
      timeoutMs: checkNumber('timeoutMs', options.timeoutMs ?? 1_000, 1),
      tls: options.tls ?? false,
    };
    this.#intervalMs = this.#options.intervalMinMs;
  }

  step(nowMs: Millis, input: RefresherInput, effects: EffectSink<RefresherEffect>): void {
    switch (input.kind) {
      case 'refresh':
        this.#isWanted = true;
        if (input.isUrgent) this.#allowedMs = nowMs;
        break;
      case 'reply':
        if (this.#missing?.delete(addressOf(input.from))) this.#receive(input.from, input.reply);
        break;
      case 'noReply':
        this.#missing?.delete(addressOf(input.from));
        break;
      case 'wake':
        // If the timer was early, it has to be set again.
        this.#wakeMs = Number.NaN;
        break;
      default:
        unreachable(input);
    }
    if (this.#missing !== null && this.#isOver(nowMs, this.#missing)) this.#finish(effects);
    if (this.#missing === null && nowMs >= this.#nextStartMs()) this.#start(nowMs, effects);
    const wakeMs =
      this.#missing === null ? this.#nextStartMs() : this.#startedMs + this.#options.timeoutMs;
    if (wakeMs !== this.#wakeMs) effects.push({ kind: 'wake', atMs: wakeMs });
    this.#wakeMs = wakeMs;
  }

  #nextStartMs(): Millis {
    return this.#isWanted ? this.#allowedMs : this.#startedMs + this.#options.intervalIdleMs;
  }

  #start(nowMs: Millis, effects: EffectSink<RefresherEffect>): void {
    const { random, intervalMinMs, intervalMaxMs } = this.#options;
    const isCalm = nowMs - this.#startedMs >= 2 * this.#intervalMs;
    this.#intervalMs = isCalm ? intervalMinMs : Math.min(intervalMaxMs, 2 * this.#intervalMs);
    this.#allowedMs = nowMs + this.#intervalMs - random.below(Math.ceil(this.#intervalMs / 4));
    this.#startedMs = nowMs;
    this.#isWanted = false;
    const nodes = this.#chooseNodes();
    this.#missing = new Set(nodes.keys());
    this.#askedCount = nodes.size;
    for (const node of nodes.values()) effects.push({ kind: 'ask', node });
  }

  /** Random nodes, so that one with old information is not asked again and again. By address. */
  #chooseNodes(): Map<string, NodeAddress> {
    const { table, seeds, random, nodesAsked } = this.#options;
    const chosen = new Map<string, NodeAddress>();
    if (this.#hasFailed) for (const seed of seeds) chosen.set(addressOf(seed), seed);
    const others = [...table.nodes];
    for (let i = 0; i < nodesAsked && others.length > 0; i++) {
      const [node] = others.splice(random.below(others.length), 1);
      chosen.set(addressOf(node), node);
    }
    return chosen;
  }

  #receive(from: NodeAddress, reply: Reply): void {
    try {
      const view = readClusterView(reply, { host: from.host, tls: this.#options.tls });
      // A node without slots has left the cluster, or is not part of it yet.
      if (view.length > 0) this.#views.push(view);
    } catch (error) {
      // An error reply, for example while the node is loading: the other nodes decide.
      if (!(error instanceof RouterError)) throw error;
    }
  }

  #isOver(nowMs: Millis, missing: ReadonlySet<string>): boolean {
    const isTimeOver = nowMs >= this.#startedMs + this.#options.timeoutMs;
    return missing.size === 0 || isTimeOver || 2 * this.#views.length > this.#askedCount;
  }

  #finish(effects: EffectSink<RefresherEffect>): void {
    this.#missing = null;
    this.#hasFailed = this.#views.length === 0;
    if (this.#hasFailed) this.#isWanted = true;
    else effects.push({ kind: 'updated', removed: this.#options.table.update(this.#views) });
    this.#views = [];
  }
}
