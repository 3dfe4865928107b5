// One sending of an operation, and what became of it at the nodes.

import type { Reply } from '@slotmesh/resp';
import type { Line } from '../applications/line.ts';
import type { Operation } from '../workload/operation.ts';

/** A node has executed a call. */
export interface Execution {
  readonly node: number;
  readonly atMs: number;
  /**
   * What the model answered at the same moment. Several replies, where `$` of XREAD may stand for several ids. Null: a replica has
   * executed it, whose data may be old.
   */
  readonly replies: readonly Reply[] | null;
  /** It has changed data or published a message. */
  readonly hasEffect: boolean;
  /** The node has refused a command of the script. */
  readonly isCut: boolean;
}

/** One connection of a client. */
export interface Sender {
  /** The address that nodes see: `host:port` of the client, or the host of the proxy. */
  readonly origin: string;
  readonly isProxied: boolean;
  readonly protocol: 2 | 3;
  /** The number of the last attempt that had an effect, by key. */
  readonly lastExecuted: Map<string, number>;
  /** Watches in the model what the client watches; null = nothing. `first` is the WATCH that has begun it. */
  watch: { readonly line: Line; readonly corrections: number; readonly first: Attempt } | null;
}

export class Attempt {
  /** Attempts are numbered in the order in which they are sent. */
  readonly number: number;
  readonly operation: Operation;
  readonly sender: Sender;
  readonly sentMs: number;
  /** For each call. A read may be repeated, and a blocked command runs again when it is woken. */
  readonly executions: Execution[][];
  /** The ids that `$` may stand for: those that the stream had between the sending and the first execution. */
  readonly lastIds: Set<string> = new Set();
  /** When the command was last seen waiting at a node, for long enough that the proxy can notice it. */
  blockedMs: number = Number.NEGATIVE_INFINITY;
  /** When the client has closed its connection without a reply. */
  leftMs: number = Number.POSITIVE_INFINITY;

  constructor(number: number, operation: Operation, sender: Sender, sentMs: number) {
    this.number = number;
    this.operation = operation;
    this.sender = sender;
    this.sentMs = sentMs;
    this.executions = operation.calls.map(() => []);
  }

  get hasEffect(): boolean {
    return this.executions.some((those) => those.some(({ hasEffect }) => hasEffect));
  }
}
