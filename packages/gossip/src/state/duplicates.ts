// What this node knows about other processes with its own id. Data only; the rules are in
// duplicate-id.ts.

import type { NodeAddress, NodeIndex } from '@slotmesh/topology';

/** An address at which a duplicate of this node may run. */
export interface Suspect {
  readonly address: NodeAddress;
  /** When another node last mentioned the address. */
  toldMs: number;
  answeredMs: number;
  /** When each witness last confirmed that it knows this node's id at the address. */
  readonly confirmedMs: Map<NodeIndex, number>;
  /** Of the process that has answered there last; null if none has. */
  token: number | null;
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
  /** This process serves nothing, because the other one holds the id. */
  standsAside = false;
  /** It stands aside for the process that has written its files, and never takes the id. */
  isCopy = false;
  /** Most witnesses know the id at another address. */
  isOutvoted = false;
  /** Where the process is that it stands aside for. */
  holder: NodeAddress | null = null;
  /** See `GossipParts`. */
  readonly savedAddress: NodeAddress | undefined;

  constructor(nowMs: number, savedAddress?: NodeAddress) {
    this.savedAddress = savedAddress;
    this.sinceMs = nowMs;
  }

  /** Starts again with a new node id, which has no duplicate. */
  clear(nowMs: number): void {
    this.suspects.clear();
    this.sinceMs = nowMs;
    this.answeredMs = 0;
    this.standsAside = false;
    this.isCopy = false;
    this.isOutvoted = false;
    this.holder = null;
  }

  /** Whether there are suspects or duplicates to check. */
  get isActive(): boolean {
    return this.answeredMs !== 0 || this.suspects.size > 0;
  }
}
