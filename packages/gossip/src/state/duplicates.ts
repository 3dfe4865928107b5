// What this node knows about other processes with its own id. Data only; the rules are in
// duplicate-id.ts.

import type { NodeAddress } from '@slotmesh/topology';

/** An address at which a duplicate of this node may run. */
export interface Suspect {
  readonly address: NodeAddress;
  /** When another node last mentioned the address. */
  toldMs: number;
  answeredMs: number;
  /** When a voter last confirmed that it knows this node's id at the address. */
  confirmedMs: number;
  /** When this node last asked there. */
  askedMs: number;
  /** This process itself answered there: it has more than one address. */
  isSelf: boolean;
}

export class DuplicateIdState {
  /** Keyed by host and bus port. */
  readonly suspects: Map<string, Suspect> = new Map();
  /**
   * Since when this process has been active: its start, the end of its last long pause, or the end
   * of standing aside.
   */
  sinceMs: number;
  /** This process's token; null until it is first needed. */
  token: number | null = null;
  /** When a duplicate last answered; 0 = no duplicate is known. */
  answeredMs = 0;
  /** This process serves nothing, because the other one is older. */
  standsAside = false;

  constructor(nowMs: number) {
    this.sinceMs = nowMs;
  }

  /** Starts again with a new node id, which has no duplicate. */
  clear(nowMs: number): void {
    this.suspects.clear();
    this.sinceMs = nowMs;
    this.answeredMs = 0;
    this.standsAside = false;
  }

  /** Whether there are suspects or duplicates to check. */
  get isActive(): boolean {
    return this.answeredMs !== 0 || this.suspects.size > 0;
  }
}
