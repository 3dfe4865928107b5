// Keeps the slot table up to date, and learns what only a node can tell.

import type { EffectSink, Random } from '@slotmesh/machine';
import { type Reply, ReplyError } from '@slotmesh/resp';
import {
  type NodeAddress,
  type RefresherEffect,
  type RefresherInput,
  SlotRefresher,
  type SlotTable,
} from '@slotmesh/router';
import { Alarm } from '../runtime/alarm.ts';
import { startTask, type Task } from '../runtime/task.ts';
import type { Turn } from '../runtime/turn.ts';
import { AskError } from './ask-node.ts';
import { ANSWER_TIMEOUT_MS, type Answer, type ClusterIdentity } from './cluster-identity.ts';

/** What a {@link SlotWatch} needs. */
export interface SlotWatchOptions {
  readonly turn: Turn;
  readonly identity: ClusterIdentity;
  readonly table: SlotTable;
  readonly seeds: readonly NodeAddress[];
  readonly random: Random;
  /** The table is up to date. */
  readonly onUpdated: () => void;
  /** `members` is the reply to CLUSTER NODES. */
  readonly onAnswered: (node: NodeAddress, members: Reply) => void;
  /** A node has not told its slots. */
  readonly onFailed: (node: NodeAddress, reason: string) => void;
}

/** Asks the nodes for CLUSTER SLOTS and CLUSTER NODES when the refresher wants it. */
export class SlotWatch {
  readonly #options: SlotWatchOptions;
  readonly #refresher: SlotRefresher;
  readonly #alarm: Alarm;
  readonly #effects: EffectSink<RefresherEffect> = { push: (effect) => this.#carryOut(effect) };
  #isStopped = false;

  constructor(options: SlotWatchOptions) {
    this.#options = options;
    this.#alarm = new Alarm(options.turn.time, () => this.#step({ kind: 'wake' }));
    this.#refresher = new SlotRefresher({ ...options, timeoutMs: ANSWER_TIMEOUT_MS });
  }

  start(): void {
    this.#step({ kind: 'wake' });
  }

  /** The table may be wrong. `suspect` is a node that does not serve. */
  refresh(suspect?: NodeAddress, isUrgent = false): void {
    this.#step({ kind: 'refresh', isUrgent, ...(suspect && { suspect }) });
  }

  /** Another cluster has replaced the former one. */
  reset(): void {
    this.#step({ kind: 'reset' });
  }

  stop(): void {
    this.#isStopped = true;
    this.#alarm.clear();
  }

  #step(input: RefresherInput): void {
    if (this.#isStopped) return;
    this.#refresher.step(this.#options.turn.time.monotonicMs(), input, this.#effects);
  }

  #carryOut(effect: RefresherEffect): void {
    if (effect.kind === 'wake') this.#alarm.set(effect.atMs);
    else if (effect.kind === 'ask') startTask(this.#options.turn, this.#ask(effect.node));
    else this.#options.onUpdated();
  }

  *#ask(node: NodeAddress): Task<void> {
    let answer: Answer;
    try {
      answer = yield* this.#options.identity.askSlots(node);
    } catch (error) {
      if (!(error instanceof AskError)) throw error;
      if (!this.#isStopped) this.#options.onFailed(node, error.message);
      this.#step({ kind: 'noReply', from: node });
      return;
    }
    const { reply, nodes } = answer;
    if (reply instanceof ReplyError) this.#options.onFailed(node, reply.message);
    else if (this.#options.identity.refusalOf(node) === null) this.#options.onAnswered(node, nodes);
    this.#step({ kind: 'reply', from: node, reply, nodes });
  }
}
