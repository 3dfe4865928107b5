// The records of a trace. Runs write `environment` records, one for each event of the log. Traces of fbea207 have the other kinds too.

import type {
  ClusterEffect,
  ClusterInput,
  ClusterOptions,
  OperatorCommand,
  OperatorOutcome,
} from '@slotmesh/cluster-core';
import type {
  ReplicationEffect,
  ReplicationInput,
  ReplicationOptions,
  SavedHistory,
} from '@slotmesh/replication';

/** What reaches a machine of replication: a client's command as its words. */
export type ReplicationRecordInput =
  | Exclude<ReplicationInput, { readonly kind: 'command' }>
  | {
      readonly kind: 'command';
      readonly client: number;
      readonly remoteHost: string;
      readonly words: readonly string[];
    };

type Of<Kind, Fields> = Readonly<{ kind: Kind; atMs: number; node: number } & Fields>;
type Timed<Kind, Fields = unknown> = Of<Kind, { nowMs: number } & Fields>;

/**
 * Times: `atMs` is virtual time since the run began, `nowMs` what the node's own clock said.
 * @deprecated Use `logEvents` and `LogEvent`.
 */
export type TraceRecord =
  /** A process starts. `conf`: the text of its nodes.conf, its own address in place. */
  | Timed<
      'start',
      {
        conf: string;
        /** What its machine's random numbers are seeded with. */
        random: readonly [number, number, number, number];
        options: ClusterOptions;
      }
    >
  /** A process has ended. */
  | Of<'stop', { why: string }>
  | Timed<'input', { input: ClusterInput }>
  | Timed<'command', { command: OperatorCommand; outcome: OperatorOutcome }>
  /** What a process starts with has been loaded, its `keys` before that. */
  | Timed<'dataLoaded', { isMissing: boolean }>
  /** The batch of the inputs and commands before is over. */
  | Timed<'settle'>
  /** What the machine asked for since the last settle, in its order. */
  | Of<'effect', { effect: ClusterEffect }>
  /** CONFIG SET. */
  | Of<'options', { options: ClusterOptions }>
  /** The number of keys that a node holds in a slot; the machine reads it. */
  | Of<'keys', { slot: number; count: number }>
  /** The replication of a process begins, before its `start`. */
  | Timed<
      'replicationStart',
      {
        random: readonly [number, number, number, number];
        options: ReplicationOptions;
        saved: SavedHistory | null;
        startsAsReplica: boolean;
      }
    >
  | Timed<'replicationInput', { input: ReplicationRecordInput }>
  | Timed<'replicationSettle'>
  /** What the machine of replication asked for until its last settle. */
  | Of<'replicationEffect', { effect: ReplicationEffect }>
  /** A command that was executed, and goes into the stream. */
  | Of<'append', { words: readonly string[] }>
  /** Bytes of the stream that were executed. */
  | Of<'applied', { bytes: number; db: number }>
  /** Whether a snapshot is being loaded, in place of the data that were there; the rules of the cluster read it. */
  | Of<'loading', { isLoading: boolean }>
  /** A fault, an operator or a phase of the run, in words for the log. `node`: -1 = none. */
  | Of<
      'environment',
      {
        /** The fault or action: 'partition', 'meet', 'phase'. */
        what: string;
        detail: string;
      }
    >;

/**
 * Takes the records of a run, in their order.
 * @deprecated Use `Observer`, and `SimulationParts.observe`.
 */
export interface TraceSink {
  record(record: TraceRecord): void;
}
