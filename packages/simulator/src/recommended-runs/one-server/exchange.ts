// A few commands on a key of their own, and the rule S9 for them: their replies and the final value of the key must be those of one
// server that has executed each command once. A command with an error that leaves its outcome open has run at most once.

import { type Reply, ReplyError } from '@slotmesh/resp';
import { withMisses } from '../../durable-writes/cache.ts';
import type { Operation } from '../../durable-writes/data-types.ts';
import { describe } from '../../durable-writes/key-history.ts';
import { type Call, findViolation } from '../../durable-writes/linearizability.ts';
import type { Verdict } from '../../invariants/invariant.ts';
import { stateOf } from '../../judge/key-state.ts';
import { isInDoubt, isRefusal, textOf } from '../../judge/replies.ts';
import type { SimulatedNode } from '../../world/simulated-node.ts';
import { writesOfQueue } from './steps.ts';

/** Further errors of a write that was not executed. */
const REFUSES = /^(NOREPLICAS|MISCONF) |\bOOM /;

interface Sent {
  readonly operation: Operation;
  readonly sentAt: number;
  /** The command before it on the same connection, if that had no reply yet. */
  readonly before: Sent | undefined;
  endedAt: number;
  /** Undefined if the connection has closed. */
  reply: Reply | undefined;
}

export class Exchange {
  readonly key: string;
  readonly slot: number;
  readonly isQueue: boolean;
  readonly #startMs: number;
  readonly #sent: Sent[] = [];
  #time = 0;

  constructor(key: string, slot: number, isQueue: boolean, startMs: number) {
    this.key = key;
    this.slot = slot;
    this.isQueue = isQueue;
    this.#startMs = startMs;
  }

  /** Notes commands that leave in one pipeline. Returns a function for the last reply of each. */
  send(operations: readonly Operation[]): (replies: readonly (Reply | undefined)[]) => void {
    const sentAt = ++this.#time;
    const all: Sent[] = [];
    for (const operation of operations)
      all.push({ operation, sentAt, before: all.at(-1), endedAt: 0, reply: undefined });
    this.#sent.push(...all);
    return (replies) => {
      for (const [i, sent] of all.entries()) {
        sent.reply = replies[i];
        sent.endedAt = ++this.#time;
      }
    };
  }

  stateAt({ server: { keyspace } }: SimulatedNode): string {
    const { value } = stateOf({ keyspace, database: 0, slot: this.slot }, this.key, 0);
    return value.slice(value.indexOf(' ') + 1);
  }

  /** One character for each write that the key has seen. */
  writesIn(state: string): string {
    return this.isQueue ? writesOfQueue(state) : state;
  }

  /** S9. `mayForget`: the key may have been evicted, or its cache has started empty. */
  verdict(finalState: string, mayForget: boolean): Verdict {
    const modelOf = (operation: Operation): Call['transition'] =>
      (mayForget ? withMisses(operation) : operation).transition;
    const calls = this.#sent.flatMap((sent): Call[] => {
      const { operation, before, reply } = sent;
      const isError = reply === undefined || reply instanceof ReplyError;
      if (isError && (!operation.isWrite || hasNotRun(reply))) return [];
      // One connection keeps its order, so a command begins when the command before it has ended.
      const sentAt = before === undefined ? sent.sentAt : before.endedAt + 0.5;
      const endedAt = isError ? Number.POSITIVE_INFINITY : sent.endedAt;
      return [
        { transition: modelOf(operation), sentAt, endedAt, reply: isError ? null : textOf(reply) },
      ];
    });
    const look = modelOf({ commands: [], isWrite: false, transition: (one) => [[one, one]] });
    calls.push({
      transition: look,
      sentAt: this.#time + 1,
      endedAt: this.#time + 2,
      reply: finalState,
    });
    return findViolation(calls) && `${this}, and then the key is '${finalState}'`;
  }

  toString(): string {
    const lines = this.#sent.map(
      ({ operation, reply }) =>
        `${describe(operation)} gets ${reply === undefined ? 'nothing' : textOf(reply)}`,
    );
    return `from ${this.#startMs} ms on, ${lines.join(', ')}`;
  }
}

/** Whether an error says that the command has had no effect. */
export function hasNotRun(reply: Reply | undefined): boolean {
  if (!(reply instanceof ReplyError) || isInDoubt(reply)) return false;
  return isRefusal(reply) || REFUSES.test(reply.message);
}
