// How a candidate with disposable data learns that no member has its copy any more, so that the shard may start empty.
//
// A node never gets a data id back, so its word that it has lost one stays true. Silence and refusals prove nothing.
// A candidate may lack a node only because it is new. A member has known the other members, so its word shows that one was removed.

import type { Millis } from '@slotmesh/machine';
import type { Context } from './context.ts';
import type { DurabilityMessage } from './contract.ts';
import { RETRY_MS } from './limits.ts';
import { isSameMember, type Member, type ShardRecord } from './record.ts';

type Tell = Extract<DurabilityMessage, { readonly kind: 'tell' }>;

export class LostCopies {
  readonly #context: Context;
  readonly #reported: Member[] = [];
  /** By node: the members that have forgotten it. */
  readonly #forgottenBy = new Map<string, Set<string>>();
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

  noteForgotten(from: string, node: string): void {
    this.#forgottenBy.set(node, (this.#forgottenBy.get(node) ?? new Set<string>()).add(from));
  }

  /**
   * Whether all members of a record have lost their data. A replaced node might still run behind a partition. So one member has to
   * report the loss itself: a leader there waits for that member, and answers no client.
   */
  covers({ members }: ShardRecord): boolean {
    const { facts } = this.#context;
    const others = members.filter((copy) => !this.#isReported(copy));
    const isGone = ({ node }: Member): boolean =>
      facts.isReplaced?.(node) === true || this.#isRemoved(node, members);
    return others.length < members.length && others.every(isGone);
  }

  /** Asks the members of these records, this node too. */
  ask(chosen: ShardRecord, records: readonly ShardRecord[]): void {
    const context = this.#context;
    if (context.nowMs - this.#askedMs < RETRY_MS) return;
    this.#askedMs = context.nowMs;
    for (const { members } of records) {
      for (const copy of members) {
        if (this.#isReported(copy) || this.#isRemoved(copy.node, members)) continue;
        if (!context.facts.isUnknown?.(copy.node)) {
          context.send(copy.node, { kind: 'tell', chosen, soughtId: copy.dataId });
          continue;
        }
        for (const { node } of members.filter((other) => other !== copy))
          context.send(node, { kind: 'tell', chosen, missedNode: copy.node });
      }
    }
  }

  #isRemoved(node: string, members: readonly Member[]): boolean {
    const witnesses = this.#forgottenBy.get(node);
    if (witnesses === undefined || !this.#context.facts.isUnknown?.(node)) return false;
    return members.some((member) => witnesses.has(member.node));
  }

  #isReported(copy: Member): boolean {
    return this.#reported.some((one) => isSameMember(one, copy));
  }
}

/** Answers those questions. A node whose data are not disposable stays silent, because an operator may want its files. */
export function reportLoss(context: Context, to: string, question: Tell): void {
  const { facts } = context;
  const { chosen, soughtId, missedNode } = question;
  if (!(soughtId || missedNode) || !facts.isDisposable?.()) return;
  const self = facts.self();
  if (soughtId && self.dataId !== soughtId && !self.formerIds?.includes(soughtId))
    context.send(to, { kind: 'tell', chosen, lostId: soughtId });
  if (missedNode && facts.isUnknown?.(missedNode))
    context.send(to, { kind: 'tell', chosen, forgottenNode: missedNode });
}
