// Forgotten nodes and the end of their ban. During the ban gossip cannot bring a node back, so that
// an operator has time to tell every node to forget it. The forgotten-node extension also tells
// them.

import { BANS_PER_MESSAGE_MAX, BLACKLIST_MAX } from './limits.ts';

/** A ban as other nodes are told about it. */
export interface Ban {
  readonly id: string;
  readonly ttlS: number;
}

const NO_BANS: readonly Ban[] = [];

export class Blacklist {
  readonly #endsMs = new Map<string, number>();
  /**
   * Nodes that an operator added again, with the time until which bans of other nodes are ignored
   * here.
   */
  readonly #pardonedMs = new Map<string, number>();

  /** When an operator ordered this node to forget a node whose ban is not over. */
  readonly #forgottenMs = new Map<string, number>();

  get size(): number {
    return this.#endsMs.size;
  }

  /** Bans an id until `endMs`. If there is a longer ban, it stays. */
  add(id: string, endMs: number): void {
    const known = this.#endsMs.get(id);
    if (known !== undefined && known >= endMs) return;
    setBounded(this.#endsMs, id, endMs);
  }

  /**
   * Ends a ban because an operator wants the node back. Until `untilMs` other nodes cannot renew
   * the ban.
   */
  pardon(id: string, untilMs: number): void {
    this.#endsMs.delete(id);
    this.#forgottenMs.delete(id);
    setBounded(this.#pardonedMs, id, untilMs);
  }

  isPardoned(id: string, nowMs: number): boolean {
    return (this.#pardonedMs.get(id) ?? 0) > nowMs;
  }

  /** Bans an id until `endMs` by an operator's order, and ends its pardon. */
  forget(id: string, nowMs: number, endMs: number): void {
    this.#pardonedMs.delete(id);
    this.add(id, endMs);
    setBounded(this.#forgottenMs, id, nowMs);
  }

  /** Whether an operator ordered this node to forget the id after that time. */
  wasForgottenAfter(id: string, ms: number): boolean {
    return (this.#forgottenMs.get(id) ?? Number.NEGATIVE_INFINITY) > ms;
  }

  has(id: string, nowMs: number): boolean {
    return (this.#endsMs.get(id) ?? 0) > nowMs;
  }

  /**
   * The latest bans that are not over. Seconds are rounded down, so that a ban does not get longer
   * by being passed on.
   */
  active(nowMs: number): readonly Ban[] {
    if (this.#endsMs.size === 0) return NO_BANS;
    const bans: Ban[] = [];
    for (const [id, endMs] of this.#endsMs) {
      const ttlS = Math.floor((endMs - nowMs) / 1000);
      if (ttlS > 0) bans.push({ id, ttlS });
    }
    return bans.slice(-BANS_PER_MESSAGE_MAX);
  }

  /** Removes bans that are over. */
  expire(nowMs: number): void {
    for (const times of [this.#endsMs, this.#pardonedMs]) {
      for (const [id, endMs] of times) if (endMs <= nowMs) times.delete(id);
    }
    for (const id of this.#forgottenMs.keys()) {
      if (!this.#endsMs.has(id)) this.#forgottenMs.delete(id);
    }
  }
}

function setBounded(times: Map<string, number>, id: string, endMs: number): void {
  times.delete(id);
  times.set(id, endMs);
  if (times.size <= BLACKLIST_MAX) return;
  const [oldest] = times.keys();
  times.delete(oldest);
}
