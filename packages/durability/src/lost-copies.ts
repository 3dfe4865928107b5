// How a candidate with disposable data learns that no member has its copy any more, so that the shard may start empty.
//
// A node never gets a data id back, so its word that it has lost one stays true. Silence and refusals prove nothing.

import type { Millis } from '@slotmesh/machine';
import type { Context } from './context.ts';
import { RETRY_MS } from './limits.ts';
import { isSameMember, type Member, type ShardRecord } from './record.ts';

export class LostCopies {
  readonly #context: Context;
  readonly #reported: Member[] = [];
  #askedMs: Millis = Number.NEGATIVE_INFINITY;

  constructor(context: Context) {
    this.#context = context;
  }

  /** Returns whether the report is news. */
  note(copy: Member): boolean {
    if (this.#isReported(copy)) return false;
    this.#reported.push(copy);
    return true;
  }

  /**
   * Whether all members of a record have lost their data. A replaced node might still run behind a partition. So one member has to
   * report the loss itself: a leader there waits for that member, and answers no client.
   */
  covers({ members }: ShardRecord): boolean {
    const { facts } = this.#context;
    const others = members.filter((copy) => !this.#isReported(copy));
    // A member has known the other members, so an operator has removed those that it does not know.
    const wasMember = members.some(({ node }) => node === facts.self().node);
    const isGone = ({ node }: Member): boolean =>
      facts.isReplaced?.(node) === true || (wasMember && facts.isUnknown?.(node) === true);
    return others.length < members.length && others.every(isGone);
  }

  /** Asks the members of these records, this node too. */
  ask(chosen: ShardRecord, records: readonly ShardRecord[]): void {
    const context = this.#context;
    if (context.nowMs - this.#askedMs < RETRY_MS) return;
    this.#askedMs = context.nowMs;
    for (const copy of records.flatMap(({ members }) => members)) {
      if (this.#isReported(copy)) continue;
      context.send(copy.node, { kind: 'tell', chosen, soughtId: copy.dataId });
    }
  }

  #isReported(copy: Member): boolean {
    return this.#reported.some((one) => isSameMember(one, copy));
  }
}

/** Answers that question. A node whose data are not disposable stays silent, because an operator may want its files. */
export function reportLoss(
  context: Context,
  to: string,
  chosen: ShardRecord,
  dataId: string,
): void {
  const { facts } = context;
  if (!facts.isDisposable?.()) return;
  const self = facts.self();
  const hasCopy = self.dataId === dataId || self.formerIds?.includes(dataId);
  if (!hasCopy) context.send(to, { kind: 'tell', chosen, lostId: dataId });
}
