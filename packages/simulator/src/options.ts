// Everything that a run depends on, as plain data: two runs with equal options are equal. Usually they are drawn from a seed (settings.ts),
// and a few are set by hand.

import type { ClusterOptions } from '@slotmesh/cluster-core';
import type { CommandGroup } from '@slotmesh/command-table';
import { type OptionRules, option } from '@slotmesh/machine/internal';
import type { ReplicationOptions } from '@slotmesh/replication';

/**
 * What everything else relies on, and what a run may break all the same: that a connection keeps the order and loses nothing ('tcp'),
 * that a disk keeps what it has confirmed ('disk'), that nobody on the bus lies ('bus'). Checks that assume one of these are left out
 * where it is broken.
 */
export type Assumption = 'tcp' | 'disk' | 'bus';

/**
 * The kinds of runs. `nodes`: every fault, simple clients, and checks of what the nodes do. `clients`: short runs with every command and
 * the proxy, which are also judged by what clients receive. `disk`: short runs with append-only files, judged by what crashes leave.
 * `durable`: short runs with durable writes, in which everything that clients receive must be linearizable.
 */
export type Judge = 'nodes' | 'clients' | 'disk' | 'durable';

/** A fault or a kind of clients that a run has. */
export interface ActorSetting {
  readonly name: string;
  /** Mean time between two strikes or commands, ms; 0 for a fault that lasts. */
  readonly everyMs: number;
  /** The actor's own: plain data. */
  readonly options: object;
}

/** What operators do in a run, and how often. */
export interface OperatorSetting {
  /** Names of actions; empty = no operator. */
  readonly actions: readonly string[];
  /** Mean time between two actions, ms. */
  readonly everyMs: number;
  /** Mean time between two steps of a procedure, ms. */
  readonly stepMs: number;
  /** Probability that a procedure is cut off after a step. */
  readonly interruption: number;
}

/** What the applications of the judge `clients` do. Shares are probabilities. */
export interface ApplicationSetting {
  /** How many use the proxy. */
  readonly proxied: number;
  readonly types: readonly CommandGroup[];
  readonly transactions: number;
  readonly scripts: number;
  /** Of scripts. */
  readonly slowScripts: number;
  /** Names of commands that are not sent. */
  readonly without?: readonly string[];
  /** Whether the commands and options of Redis 8.10 and later are sent too. */
  readonly sendsNewer?: boolean;
}

/** How nodes replicate. */
export interface ReplicationSetting {
  /** So many of the nodes without slots are replicas from the beginning, of each voter in turn. */
  readonly replicas: number;
  /** From one save of a node's data to the next, ms; 0 = never but at a SHUTDOWN. */
  readonly saveEveryMs: number;
  /** shutdown-timeout. */
  readonly shutdownTimeoutMs: number;
  /** What differs from Redis's defaults. */
  readonly machine: Partial<ReplicationOptions>;
}

/** Everything that a run depends on. Two runs with equal options are equal. */
export interface SimulationOptions {
  /** Whole, 0 to 2^53 - 1. */
  readonly seed: number;
  /** Default: `nodes`. */
  readonly judge?: Judge;
  /** In place of a `judge`: blank nodes with `--join` must found, heal and scale their cluster by themselves. */
  readonly join?: boolean;
  /** In place of a `judge`: `slotmesh import` fills the cluster from further servers, and clients ask Sentinel ports. */
  readonly import?: boolean;
  /** In place of a `judge`: a year of rollouts, lost volumes, power failures and changes of the shape, with this preset. */
  readonly year?: 'store' | 'cache';
  /** The length of that year; default: 365. */
  readonly days?: number;
  /** In place of a `judge`: a setup of the manual, with a preset, `--join`, a password, a secret and the proxy. `cache` chooses the preset. */
  readonly recommended?: boolean;
  /** In such a run: the longest time that one load, snapshot or rewrite takes, virtual ms. */
  readonly workMs?: number;
  /** In such a run: the cluster has some keys, a key in every slot, or a full memory. */
  readonly fill?: 'some' | 'slots' | 'memory';
  /** In such a run: what happens after the cluster has healed, by the names in docs/recommended.md. */
  readonly incidents?: readonly string[];
  readonly nodes: number;
  /** The only node runs without cluster mode. The judge `disk` sets it. */
  readonly standalone?: boolean;
  /** The first so many of them own the slots. */
  readonly voters: number;
  /** The nodes run on this many machines, and announce their names. Default: each has its own. The judge `durable` draws it. */
  readonly machines?: number;
  /** The nodes meet as a tool lets them, or start from files in which they know each other. */
  readonly start: 'meet' | 'files';
  /** How long faults, operators and clients go on, virtual ms. */
  readonly faultyMs: number;
  /** Every message is encoded and decoded on its way. */
  readonly codec: boolean;
  /** The nodes have a shared secret. Default: only if a fault needs one. */
  readonly secret?: boolean;
  /** Of every node. Redis's defaults where a run does not say. */
  readonly cluster: Partial<ClusterOptions> &
    Pick<ClusterOptions, 'nodeTimeoutMs' | 'lease' | 'requireFullCoverage' | 'blacklistTtlS'>;
  readonly replication: ReplicationSetting;
  /** Durable writes are turned on before the faults begin. Default: only for the judge `durable`. */
  readonly durable?: boolean;
  /** The cluster is a single shard, and clients cross slots. By default in half of the configured runs of the judge `durable` with one shard. */
  readonly singleShard?: boolean;
  /** The shards of the judge `durable` evict keys, and their data are disposable. Only `recommended` runs draw it. */
  readonly cache?: boolean;
  /** The judge `durable` also has clients of the HTTP gateway. All `recommended` runs have them. */
  readonly http?: boolean;
  /** The seed draws directives, limits and settings of the proxy, and the run ends with a restart: docs/configuration.md. */
  readonly configured?: boolean;
  /** Nodes can write their append-only files in the main thread, where a slow disk stalls them. By default in most runs with drawn faults. */
  readonly inlineWrites?: boolean;
  /** The applications of the judge `clients` also use JSON and Bloom filters. By default they do in a quarter of the configured runs. */
  readonly extensions?: boolean;
  /** Further directives of every node. The seed draws no other values for them. */
  readonly directives?: Readonly<Record<string, string>>;
  /** Nodes have an append-only file with this policy. The judges `disk` and `durable` draw it. */
  readonly appendfsync?: 'always' | 'everysec' | 'no';
  /** busy-reply-threshold; default: 5000. */
  readonly busyThresholdMs?: number;
  /** `cluster-databases`; default: 1. The applications of the judge `clients` have keys of each slot in all of them. */
  readonly databases?: number;
  /** Replaces what the seed draws for the applications of the judge `clients`. */
  readonly applications?: Partial<ApplicationSetting>;
  /** One way, ms: the least, and the mean of the exponential part. */
  readonly delay: { readonly minMs: number; readonly meanMs: number };
  /** Each node's clock runs at a rate between these. */
  readonly clockRate: { readonly min: number; readonly max: number };
  /** How long a sync takes, as {@link delay}. */
  readonly disk: { readonly minMs: number; readonly meanMs: number };
  /** Assumptions that this run breaks. Faults that do so are drawn only then. */
  readonly beyond: readonly Assumption[];
  readonly faults: readonly ActorSetting[];
  readonly operators: OperatorSetting;
  readonly workloads: readonly ActorSetting[];
  /** The ordeal at the end, by its name in liveness/ordeals.ts, or 'none'; drawn where a run does not say. */
  readonly ordeal?: string;
  /** Strikes and actions that are left out, as the log numbers them: 'partition#3', 'operator#12'. */
  readonly masked: readonly string[];
}

/** The check of each option. */
export const OPTION_RULES: OptionRules<SimulationOptions> = {
  seed: option.number,
  judge: option.oneOf(['nodes', 'clients', 'disk', 'durable']),
  start: option.oneOf(['meet', 'files']),
  appendfsync: option.oneOf(['always', 'everysec', 'no']),
  ordeal: option.text,
  nodes: option.amount,
  voters: option.amount,
  machines: option.amount,
  faultyMs: option.amount,
  busyThresholdMs: option.amount,
  databases: option.amount,
  join: option.flag,
  import: option.flag,
  year: option.oneOf(['store', 'cache']),
  days: option.amount,
  recommended: option.flag,
  workMs: option.amount,
  fill: option.oneOf(['some', 'slots', 'memory']),
  incidents: option.object,
  standalone: option.flag,
  codec: option.flag,
  secret: option.flag,
  durable: option.flag,
  singleShard: option.flag,
  cache: option.flag,
  http: option.flag,
  configured: option.flag,
  inlineWrites: option.flag,
  extensions: option.flag,
  directives: option.nested({}),
  applications: option.nested({}),
  cluster: option.object,
  replication: option.object,
  delay: option.object,
  clockRate: option.object,
  disk: option.object,
  beyond: option.object,
  faults: option.object,
  operators: option.object,
  workloads: option.object,
  masked: option.object,
};
