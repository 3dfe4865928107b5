// The replicas of a leader: what each has acknowledged in this term, which are late, and which are joining.
//
// A replica joins in three steps. It keeps up with the marks. The leader begins to wait for it. It acknowledges all that was in the
// stream at that moment. From then on it has every write that was or will be released, so it may be proposed as a member.
//
// A member that has restarted joins again under its new data id, and takes the place of the former one.

import type { Context } from './context.ts';
import type { DurabilityInput } from './contract.ts';
import { Lag } from './lag.ts';
import { isSameMember, type Member } from './record.ts';

const NEVER = Number.NEGATIVE_INFINITY;

interface Follower {
  readonly member: Member;
  readonly lag: Lag;
  /** -1 before its first acknowledgement. */
  offset: number;
  appliedOffset: number;
  /** When the leader has asked for the last lease that it has granted. */
  askedMs: number;
  /** The end of the stream when the leader began to wait for it; null unless it is joining. */
  joinOffset: number | null;
}

export class Followers {
  readonly #context: Context;
  #all: Follower[] = [];
  /** The replicas among the members of the chosen record and of the proposed one. */
  #members: readonly Follower[] = [];
  #awaited: readonly Follower[] = [];

  constructor(context: Context) {
    this.#context = context;
  }

  get awaited(): Member[] {
    return this.#awaited.map(({ member }) => member);
  }

  /** Every awaited replica has the stream up to here. */
  get safeOffset(): number {
    let offset = Number.POSITIVE_INFINITY;
    for (const follower of this.#awaited) offset = Math.min(offset, follower.offset);
    return offset;
  }

  /** No awaited replica had taken over when it applied the stream up to here. */
  get appliedOffset(): number {
    let applied = Number.POSITIVE_INFINITY;
    for (const follower of this.#awaited) applied = Math.min(applied, follower.appliedOffset);
    return applied;
  }

  /** Every awaited replica has made its promise after this time. */
  get askedMs(): number {
    let askedMs = Number.POSITIVE_INFINITY;
    for (const follower of this.#awaited) askedMs = Math.min(askedMs, follower.askedMs);
    return askedMs;
  }

  /** The replicas that may be proposed as members. */
  get joined(): Member[] {
    return this.#all
      .filter(({ offset, joinOffset }) => joinOffset !== null && offset >= joinOffset)
      .map(({ member }) => member);
  }

  /** The awaited nodes that have missed a mark for a tick or more. */
  get lagging(): string[] {
    return this.#awaited.filter(({ lag }) => lag.ms > 0).map(({ member }) => member.node);
  }

  /** Some replica is neither a member nor given up yet. */
  get hasNewcomers(): boolean {
    return this.#all.length > this.#members.length;
  }

  onAck(ack: Extract<DurabilityInput, { kind: 'ack' }>): void {
    const { member, offset, appliedOffset = offset, askedMs = NEVER } = ack;
    const follower = this.#find(member);
    if (follower.offset < 0) this.#onFirstAck(follower);
    follower.offset = Math.max(follower.offset, offset);
    follower.appliedOffset = Math.max(follower.appliedOffset, appliedOffset);
    follower.askedMs = Math.max(follower.askedMs, askedMs);
  }

  /** One copy of a node joins at a time. If replies wait for a former one, it need not show first that it keeps up. */
  #onFirstAck(follower: Follower): void {
    if (this.#members.includes(follower)) return;
    const isFormer = (one: Follower) =>
      one !== follower && one.member.node === follower.member.node;
    this.#all = this.#all.filter((one) => !isFormer(one) || this.#members.includes(one));
    if (this.#members.some(isFormer) && !this.#context.facts.isStreamHeld())
      this.#beginJoin(follower);
    this.#updateAwaited();
  }

  #beginJoin(follower: Follower): void {
    const { facts } = this.#context;
    if (!facts.replicas().includes(follower.member.node)) return;
    follower.joinOffset = facts.offset();
    this.#context.push({ kind: 'mark' });
  }

  setMembers(members: readonly Member[]): void {
    const former = this.#members;
    this.#members = [...new Set(members.map((member) => this.#find(member)))];
    for (const follower of this.#members) follower.joinOffset = null;
    this.#all = this.#all.filter((one) => this.#members.includes(one) || !former.includes(one));
    this.#updateAwaited();
  }

  /** A node that refuses is late at once. Nor does a new leader wait for a node whose failure is known already, such as its predecessor. */
  isLate(member: Member): boolean {
    const { facts, electionFacts, options } = this.#context;
    const { lag, offset } = this.#find(member);
    const loss = electionFacts.lossOf(member.node);
    if (loss === 'refused' || lag.ms >= options.memberTimeoutMs) return true;
    return offset < 0 && (loss !== null || facts.isGone(member.node));
  }

  tick(elapsedMs: number): void {
    const { facts, options } = this.#context;
    for (const follower of this.#all) {
      const keepsUp = follower.lag.ms <= options.memberTimeoutMs / 2;
      const hasReached = follower.lag.tick(follower.offset, facts.markOffset(), elapsedMs);
      if (!hasReached || !keepsUp || this.#awaited.includes(follower)) continue;
      this.#beginJoin(follower);
    }
    this.#all = this.#all.filter((one) => this.#members.includes(one) || !this.isLate(one.member));
    this.#updateAwaited();
  }

  #updateAwaited(): void {
    this.#awaited = [
      ...this.#members,
      ...this.#all.filter(({ joinOffset }) => joinOffset !== null),
    ];
  }

  #find(member: Member): Follower {
    for (const follower of this.#all) if (isSameMember(follower.member, member)) return follower;
    const lag = new Lag(this.#context.facts.markOffset());
    const follower = {
      member,
      lag,
      offset: -1,
      appliedOffset: -1,
      askedMs: NEVER,
      joinOffset: null,
    };
    this.#all.push(follower);
    return follower;
  }
}
