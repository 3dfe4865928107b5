// What an observer knows about a cluster. Everything here can be written as JSON.
//
// Times named `atMs` or `sinceMs` are Unix times by the observer's clock. Texts come from nodes and their clients, so a page
// must show them as text.

import type { DurableState, Finding } from '@slotmesh/operator';
import type { Operation, RebalanceProposal } from './actions.ts';
import type { SlotRange } from './slot-range.ts';

/** A cluster as it is, and its recent history. */
export interface View extends Present, History {
  /** The time of the last update. */
  readonly atMs: number;
}

/** The parts of a view that an update replaces. */
export interface Present {
  readonly health: Health;
  /** In the order of the shards, each primary before its replicas. */
  readonly nodes: readonly NodeView[];
  /** In the order of their first slots. Shards without slots come last. */
  readonly shards: readonly ShardView[];
  /** The slots that are moving, whichever tool moves them. */
  readonly migrations: readonly MigrationView[];
  /** Why heat columns lack a metric, and what to turn on. Null if they lack none. */
  readonly heatAdvice: string | null;
  /** False if every action is refused. */
  readonly allowsActions: boolean;
  /** The last plan for a rebalance, until it is run. */
  readonly proposal: RebalanceProposal | null;
  /** The running action, or the last one. */
  readonly operation: Operation | null;
}

/** The parts of a view that an update appends to. The newest entry is the last. `HISTORY_MAX` has their lengths. */
export interface History {
  /** The whole cluster, about once a second. */
  readonly totals: readonly Totals[];
  /** Each node, about once a second. The last entry has the current figures. */
  readonly loads: readonly LoadRound[];
  /** One column every 5 s. The figures of a node with many keys are renewed less often. */
  readonly heat: readonly HeatColumn[];
  /** In the order in which the observer has learned of them, which may differ from that of `atMs`. */
  readonly events: readonly TimelineEvent[];
  readonly slowCommands: readonly SlowCommand[];
}

/** The verdict of `slotmesh check`. */
export interface Health {
  /** `connecting`: the first answers are missing. `unreachable`: no node answers. Otherwise the worst finding. */
  readonly status: 'connecting' | 'unreachable' | 'ok' | 'warning' | 'failure';
  /** Why no node answers, with `unreachable`. Null otherwise. */
  readonly problem: string | null;
  /** Failures first. */
  readonly findings: readonly Finding[];
  /** Findings that do not count for the status: lost writes. Missing if there are none. */
  readonly notes?: readonly Finding[];
}

/** A member of the cluster. */
export interface NodeView {
  readonly id: string;
  /** `host:port` */
  readonly address: string;
  readonly hostname: string | null;
  /** Where the observer reaches it, which may be a host name or a forwarded port. Missing unless it answers. */
  readonly endpoint?: { readonly host: string; readonly port: number };
  /** Such as `Valkey 9.1.0`. Null if it has never answered. */
  readonly server: string | null;
  readonly role: 'primary' | 'replica';
  /** The id of a replica's primary. */
  readonly primary: string | null;
  readonly configEpoch: number;
  /** What the other nodes think of it: `pfail` if one suspects it, `fail` if they have agreed. */
  readonly failure: 'pfail' | 'fail' | null;
  /** A replica's link to its primary. Null for a primary, and for a node that does not answer. */
  readonly replication: 'online' | 'syncing' | 'down' | null;
  /** Null while it answers the observer. */
  readonly silence: { readonly sinceMs: number; readonly reason: string } | null;
  /** Missing unless it answers, and its shard has durable writes. */
  readonly durable?: DurableState;
}

/** A primary, its slots and its replicas. A slot that is in no shard has no owner. */
export interface ShardView {
  readonly primary: string;
  readonly replicas: readonly string[];
  readonly slots: readonly SlotRange[];
  readonly slotCount: number;
}

/** Slots that are moving from one primary to another. */
export interface MigrationView {
  /** Node ids. */
  readonly source: string;
  readonly target: string;
  readonly slots: readonly SlotRange[];
  /** `keys`: key by key, with open slots. */
  readonly method: 'atomic' | 'keys';
  /** Null if the server does not report them. */
  readonly keysDone: number | null;
  readonly keysTotal: number | null;
  /** What it waits for, in the server's words, such as `paused`. May be empty. */
  readonly message: string;
}

/** The sums over all nodes that answer. */
export interface Totals {
  readonly atMs: number;
  readonly commandsPerSecond: number;
  readonly memoryBytes: number;
  readonly connections: number;
  /** Of the primaries. */
  readonly keys: number;
  /** Of the slowest node. */
  readonly latencyMs: number;
}

/** The figures of the nodes that answer. */
export interface LoadRound {
  readonly atMs: number;
  readonly nodes: readonly NodeLoad[];
}

/** The figures of one node. */
export interface NodeLoad {
  readonly id: string;
  /** Without the observer's own commands. */
  readonly commandsPerSecond: number;
  /** The time that the node took to answer the observer, with the network. */
  readonly latencyMs: number;
  readonly memoryBytes: number;
  /** `maxmemory`; 0 = no limit. */
  readonly memoryBytesMax: number;
  readonly connections: number;
  readonly keys: number;
  /** How far a replica is behind its primary. Null for a primary, and if the primary does not answer. */
  readonly lagBytes: number | null;
}

/** The slots in one cell of a heat column. */
export const HEAT_CELL_SLOTS = 64;

/** The load of all slots at one time. A metric has 256 cells, each the sum over its slots. It is null if no node reports it. */
export interface HeatColumn {
  readonly atMs: number;
  readonly keys: readonly number[] | null;
  readonly bytes: readonly number[] | null;
  /** Per second. Redis and Valkey count only time per slot, so a node's commands are divided among its slots by that time. */
  readonly operations: readonly number[] | null;
  /** The age of the oldest reading that shows operations. A slow node is read less often. */
  readonly operationsAgeMs?: number;
  /** Up to five slots for each metric, the greatest first. */
  readonly hottest: readonly HotSlot[];
}

/** A slot that leads in a metric. */
export interface HotSlot {
  readonly metric: 'keys' | 'bytes' | 'operations';
  readonly slot: number;
  readonly value: number;
}

/** Something that has happened in the cluster. */
export interface TimelineEvent {
  /** Grows with each event of one observer. */
  readonly id: number;
  readonly atMs: number;
  readonly kind: TimelineEventKind;
  /** The id of the node that it is about. Null if it is about the cluster. */
  readonly node: string | null;
  /** The id of the node that has done it, such as the voter. Null if there is none, or it is not known. */
  readonly by: string | null;
  /** The epoch of an election, a vote or a promotion. */
  readonly epoch: number | null;
  /** With these three: the id of the primary that the candidate followed. Null if the observer never saw it as a replica. */
  readonly replaces: string | null;
  /** A sentence that names nodes by address. */
  readonly text: string;
}

/** Only nodes of slotmesh report `election` and `vote`. */
export type TimelineEventKind =
  /** A node has stopped answering the observer, or answers again. */
  | 'silent'
  | 'answering'
  | 'restarted'
  /** What other nodes think of a node. */
  | 'pfail'
  | 'fail'
  | 'recovered'
  | 'election'
  | 'vote'
  | 'promoted'
  /** A node has become a replica, or follows another primary. */
  | 'following'
  | 'joined'
  | 'left'
  | 'slots-moved'
  | 'cluster-down'
  | 'cluster-up'
  /** An action has begun or ended. */
  | 'action';

/** An entry of a node's slow log. It has no values, because they may be secrets. */
export interface SlowCommand {
  /** Grows with each slow command of one observer. */
  readonly id: number;
  /** By the node's clock, in whole seconds. */
  readonly atMs: number;
  readonly node: string;
  readonly durationMs: number;
  /** In capitals, with its subcommand. */
  readonly command: string;
  readonly keys: readonly string[];
  /** `host:port` */
  readonly client: string;
  /** Empty if the client has no name. */
  readonly clientName: string;
}
