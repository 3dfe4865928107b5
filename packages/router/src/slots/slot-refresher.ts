// When the slot table is refreshed, and which nodes are asked.
//
// - Several nodes are asked at once, each in its turn. The table is updated when more than half of that number have answered, so a node
//   that hangs delays nothing. While answers are missing, more and more nodes are asked, and the seeds last.
// - An answer with a newer epoch updates the table at once, also a late one. It takes part in the next refreshes too, so that stale nodes
//   cannot undo a failover.
// - Refreshes that follow each other have growing distances, so a cluster in trouble is not flooded with questions.

import {
  type EffectSink,
  type Millis,
  type Random,
  type StateMachine,
  unreachable,
} from '@slotmesh/machine';
import { type OptionRules, option, readOptions } from '@slotmesh/machine/internal';
import type { Reply } from '@slotmesh/resp';
import { checkNumber, RouterError } from '../errors.ts';
import type { ClusterNode } from './cluster-node.ts';
import { addressOf, type NodeAddress } from './cluster-view.ts';
import { KnownNodes } from './known-nodes.ts';
import { NodeReport, ofMembers, omissionsOf, rankedViews } from './node-report.ts';
import type { SlotTable } from './slot-table.ts';

const RULES: OptionRules<Pick<RefresherOptions, 'table' | 'seeds' | 'random' | 'tls'>> = {
  table: option.object,
  seeds: option.object,
  random: option.object,
  tls: option.flag,
};

/** While answers are missing, the number of asked nodes doubles this often in one timeout. */
const WIDENINGS = 4;
/** One refresh asks no more nodes, apart from the seeds. */
const NODES_ASKED_MAX = 48;
/** How long the newest answer outweighs older ones without being confirmed. */
const NEWEST_VALID_MS = 10_000;

/** Settings of a {@link SlotRefresher}. */
export interface RefresherOptions {
  readonly table: SlotTable;
  /** Nodes to begin with. They are asked again if too few known nodes answer, or if the table stays wrong. */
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
  /**
   * The table may be wrong: after MOVED, CLUSTERDOWN, READONLY, or a broken connection. `isUrgent`: do not wait for the usual distance.
   * `suspect`: the node that does not serve. Its replicas are asked too, because they know first of a failover.
   */
  | { readonly kind: 'refresh'; readonly isUrgent?: boolean; readonly suspect?: NodeAddress }
  /** A node has replied to CLUSTER SLOTS or CLUSTER SHARDS. With its reply to CLUSTER NODES as `nodes`, the newer view wins. */
  | {
      readonly kind: 'reply';
      readonly from: NodeAddress;
      readonly reply: Reply;
      readonly nodes?: Reply;
    }
  /** Another cluster has taken the place of the former one, so its epochs and nodes count no more. */
  | { readonly kind: 'reset' }
  /** A node cannot be reached, or its connection has broken. */
  | { readonly kind: 'noReply'; readonly from: NodeAddress }
  /** The time of the last `wake` effect has come. Also the first input. */
  | { readonly kind: 'wake' };

/** What the caller of a {@link SlotRefresher} has to do. */
export type RefresherEffect =
  /** Send CLUSTER SLOTS or CLUSTER SHARDS to the node, and CLUSTER NODES if the user may. */
  | { readonly kind: 'ask'; readonly node: NodeAddress }
  /** Give the input `wake` at this time. Replaces the former time. */
  | { readonly kind: 'wake'; readonly atMs: Millis }
  /** The table is up to date. `removed` are nodes that have left the cluster, see {@link SlotTable.update}. */
  | { readonly kind: 'updated'; readonly removed: readonly ClusterNode[] };

/** A refresh that is under way. */
interface Round {
  /** The nodes that were not asked yet, in their order. */
  readonly reserve: NodeAddress[];
  /** Addresses of the nodes whose answers are missing. */
  readonly missing: Set<string>;
  readonly reports: NodeReport[];
  askedCount: number;
  widenedMs: Millis;
}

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
  #round: Round | null = null;
  readonly #known: KnownNodes = new KnownNodes();
  /** Addresses of the nodes that have not served since the last refresh began. */
  readonly #suspects: Set<string> = new Set();
  #newest: { readonly report: NodeReport; readonly atMs: Millis } | null = null;
  /** Whether all answers of the last refresh were older than the newest one. */
  #isDisputed = false;
  /** The time of the last `wake` effect. NaN if there is no timer. */
  #wakeMs = Number.NaN;

  /** @throws RouterError `INVALID_NUMBER` */
  constructor(options: RefresherOptions) {
    readOptions(RULES, options);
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
        if (input.suspect !== undefined) this.#suspects.add(addressOf(input.suspect));
        break;
      case 'reply':
        this.#receive(nowMs, input, effects);
        break;
      case 'noReply':
        this.#round?.missing.delete(addressOf(input.from));
        break;
      case 'reset':
        this.#newest = null;
        this.#known.clear();
        this.#round = null;
        this.#isWanted = true;
        this.#hasFailed = true;
        break;
      case 'wake':
        // If the timer was early, it has to be set again.
        this.#wakeMs = Number.NaN;
        break;
      default:
        unreachable(input);
    }
    if (this.#round !== null) this.#continue(nowMs, this.#round, effects);
    if (this.#round === null && nowMs >= this.#nextStartMs()) this.#start(nowMs, effects);
    const wakeMs =
      this.#round === null
        ? this.#nextStartMs()
        : Math.min(this.#endMs, this.#wideningMs(this.#round));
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
    const [first, reserve] = this.#chooseNodes(nowMs);
    this.#round = { reserve, missing: new Set(), reports: [], askedCount: 0, widenedMs: nowMs };
    this.#ask(nowMs, this.#round, first, effects);
    this.#suspects.clear();
  }

  /** The nodes to ask at once, and those to ask if answers are missing. */
  #chooseNodes(nowMs: Millis): [NodeAddress[], NodeAddress[]] {
    const { table, seeds, random, nodesAsked, intervalMinMs, intervalMaxMs } = this.#options;
    // Redirections add nodes to the table.
    this.#known.add(nowMs, table.nodes);
    const inTurn = this.#known.inTurn(random).slice(0, Math.max(nodesAsked, NODES_ASKED_MAX));
    const successors = [...table.shards]
      .filter(({ primary }) => this.#suspects.has(addressOf(primary)))
      .flatMap(({ replicas }) => replicas);
    // If all nodes but a few stale ones have new addresses, only the seeds lead to them.
    const isStuck = this.#intervalMs === intervalMaxMs && intervalMaxMs > intervalMinMs;
    const first = byAddress([
      ...(this.#hasFailed ? seeds : []),
      ...inTurn.slice(0, nodesAsked),
      ...successors.slice(0, nodesAsked),
      ...(this.#isDisputed && this.#newest !== null ? [this.#newest.report.from] : []),
      ...(isStuck && seeds.length > 0 ? [seeds[random.below(seeds.length)]] : []),
    ]);
    const others = [...byAddress([...inTurn, ...seeds])].filter(([name]) => !first.has(name));
    return [[...first.values()], others.map(([, node]) => node)];
  }

  #ask(
    nowMs: Millis,
    round: Round,
    nodes: readonly NodeAddress[],
    effects: EffectSink<RefresherEffect>,
  ): void {
    round.askedCount += nodes.length;
    for (const node of nodes) {
      round.missing.add(addressOf(node));
      this.#known.asked(nowMs, node);
      effects.push({ kind: 'ask', node });
    }
  }

  get #endMs(): Millis {
    return this.#startedMs + this.#options.timeoutMs;
  }

  #wideningMs({ reserve, widenedMs }: Round): Millis {
    if (reserve.length === 0) return Number.POSITIVE_INFINITY;
    return widenedMs + this.#options.timeoutMs / WIDENINGS;
  }

  /** Ends the refresh, or asks more nodes if it needs them. */
  #continue(nowMs: Millis, round: Round, effects: EffectSink<RefresherEffect>): void {
    const { reserve, missing, reports } = round;
    // If one node does not know another, a third has to tell whether that is new or was removed.
    const undisputed = reports.filter((report) => omissionsOf(report, reports) === 0);
    const lacking = Math.floor(this.#options.nodesAsked / 2) + 1 - undisputed.length;
    if (lacking <= 0 || nowMs >= this.#endMs || missing.size + reserve.length === 0) {
      this.#round = null;
      this.#hasFailed = reports.length === 0;
      if (this.#hasFailed) this.#isWanted = true;
      else this.#update(nowMs, reports, effects);
    } else if (nowMs >= this.#wideningMs(round)) {
      round.widenedMs = nowMs;
      this.#ask(nowMs, round, reserve.splice(0, Math.max(round.askedCount, 1)), effects);
    } else this.#ask(nowMs, round, reserve.splice(0, lacking - missing.size), effects);
  }

  #receive(
    nowMs: Millis,
    { from, reply, nodes }: RefresherInput & { readonly kind: 'reply' },
    effects: EffectSink<RefresherEffect>,
  ): void {
    const round = this.#round?.missing.delete(addressOf(from)) ? this.#round : null;
    const report = readReport(from, reply, nodes, this.#options.tls);
    if (report === null) return;
    // A seed can be another name of a node that has answered.
    const isRepeated = report.id !== '' && round?.reports.some(({ id }) => id === report.id);
    if (!isRepeated) round?.reports.push(report);
    const newest = this.#newest?.report;
    const isNewer = report.epoch > (newest?.epoch ?? -1);
    if (!isNewer || (newest !== undefined && omissionsOf(report, [newest]) > 0)) return;
    this.#update(nowMs, round === null || isRepeated ? [report] : round.reports, effects);
  }

  #update(nowMs: Millis, fresh: readonly NodeReport[], effects: EffectSink<RefresherEffect>): void {
    const isValid = this.#newest !== null && nowMs - this.#newest.atMs < NEWEST_VALID_MS;
    const kept = isValid ? (this.#newest?.report ?? null) : null;
    const isKept =
      kept !== null && fresh.every((one) => one.epoch < kept.epoch && one.id !== kept.id);
    const reports = ofMembers(isKept ? [...fresh, kept] : fresh);
    if (reports.length === 0) return;
    const newest = reports.reduce((best, one) => (one.epoch > best.epoch ? one : best));
    this.#isDisputed = newest === kept;
    if (newest !== kept) this.#newest = newest.epoch < 0 ? null : { report: newest, atMs: nowMs };
    this.#known.learn(nowMs, reports);
    effects.push({ kind: 'updated', removed: this.#options.table.update(rankedViews(reports)) });
  }
}

/** Null if the node cannot help: it has left the cluster, is not part of it yet, or has replied with an error such as LOADING. */
function readReport(...answer: ConstructorParameters<typeof NodeReport>): NodeReport | null {
  try {
    const report = new NodeReport(...answer);
    return report.view.length > 0 ? report : null;
  } catch (error) {
    if (!(error instanceof RouterError)) throw error;
    return null;
  }
}

function byAddress(nodes: readonly NodeAddress[]): Map<string, NodeAddress> {
  return new Map(nodes.map((node) => [addressOf(node), node]));
}
