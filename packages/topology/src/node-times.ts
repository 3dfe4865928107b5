// Hot path: times of events between this node and the others. No invariant depends on them.

import { HOT_FIELDS, Hot, type NodeColumns } from './columns.ts';
import type { NodeIndex } from './node.ts';

/** The times in a table, in Unix milliseconds of the cluster's clock. */
export class NodeTimes {
  readonly #columns: NodeColumns;

  constructor(columns: NodeColumns) {
    this.#columns = columns;
  }

  createdMs(node: NodeIndex): number {
    return this.#columns.createdMs[node];
  }

  /** When the node was marked as failed. */
  failTimeMs(node: NodeIndex): number {
    return this.#columns.failTimeMs[node];
  }

  /** When the pending PING was sent; 0 = no answer is pending. */
  pingSentMs(node: NodeIndex): number {
    return this.#columns.hot[node * HOT_FIELDS + Hot.pingSentMs];
  }

  setPingSent(node: NodeIndex, timeMs: number): void {
    this.#columns.hot[node * HOT_FIELDS + Hot.pingSentMs] = timeMs;
  }

  /**
   * When the latest answered PING was sent; 0 = none was answered. The send time counts, because
   * the answer may have been delayed.
   */
  pingAnsweredMs(node: NodeIndex): number {
    return this.#columns.pingAnsweredMs[node];
  }

  setPingAnswered(node: NodeIndex, sentMs: number): void {
    this.#columns.pingAnsweredMs[node] = sentMs;
  }

  /**
   * When this node last answered a PING of that node in a way that extends its write lease;
   * -Infinity = never since the start.
   */
  answerSentMs(node: NodeIndex): number {
    return this.#columns.answerSentMs[node];
  }

  setAnswerSent(node: NodeIndex, timeMs: number): void {
    this.#columns.answerSentMs[node] = timeMs;
  }

  /** When this node last voted for a replica of that primary; -Infinity = never since the start. */
  votedMs(primary: NodeIndex): number {
    return this.#columns.votedMs[primary];
  }

  /** The epoch of the last such vote; 0 = none. It outlasts a restart while the primary has slots. */
  votedEpoch(primary: NodeIndex): number {
    return this.#columns.votedEpoch[primary];
  }

  setVoted(primary: NodeIndex, timeMs: number, epoch: number): void {
    this.#columns.votedMs[primary] = timeMs;
    this.#columns.votedEpoch[primary] = epoch;
  }

  /**
   * When the node last sent a PONG, to this node or, according to gossip, to another one; 0 =
   * never.
   */
  pongReceivedMs(node: NodeIndex): number {
    return this.#columns.hot[node * HOT_FIELDS + Hot.pongReceivedMs];
  }

  setPongReceived(node: NodeIndex, timeMs: number): void {
    this.#columns.hot[node * HOT_FIELDS + Hot.pongReceivedMs] = timeMs;
  }

  /** When anything last arrived from the node; 0 = never. */
  dataReceivedMs(node: NodeIndex): number {
    return this.#columns.hot[node * HOT_FIELDS + Hot.dataReceivedMs];
  }

  setDataReceived(node: NodeIndex, timeMs: number): void {
    this.#columns.hot[node * HOT_FIELDS + Hot.dataReceivedMs] = timeMs;
  }
}
