// The tokens and abilities of each member for link-proof.ts. Data only, in columns: a simulation
// has a million of these rows.

import type { Random } from '@slotmesh/machine';
import type { NodeIndex } from '@slotmesh/topology';

/** Whether a member can prove its links. Its answers on this node's own link tell. */
export const ProofSupport = { unknown: 0, yes: 1, no: 2 } as const;
export type ProofSupport = (typeof ProofSupport)[keyof typeof ProofSupport];

/** A token has 48 bits, so that it fits into two fields of a gossip entry. */
const HIGH = 2 ** 32;

export class PeerProofs {
  readonly #secrets: Random;
  #support = new Uint8Array(0);
  /** The token that this node gave to the member; 0 = none yet. */
  #given = new Float64Array(0);
  /** The token that the member gave to this node; 0 = none yet. */
  #received = new Float64Array(0);
  #receivedMs = new Float64Array(0);
  #demandedMs = new Float64Array(0);

  constructor(secrets: Random) {
    this.#secrets = secrets;
  }

  support(node: NodeIndex): ProofSupport {
    return (this.#support[node] ?? ProofSupport.unknown) as ProofSupport;
  }

  setSupport(node: NodeIndex, support: ProofSupport): void {
    this.#reserve(node);
    this.#support[node] = support;
  }

  /** The token for a member. Created on first use. */
  givenTo(node: NodeIndex): number {
    this.#reserve(node);
    if (this.#given[node] === 0) {
      const low = this.#secrets.uint32();
      this.#given[node] = (this.#secrets.uint32() & 0xffff) * HIGH + low || 1;
    }
    return this.#given[node];
  }

  receivedFrom(node: NodeIndex): number {
    return this.#received[node] ?? 0;
  }

  /** When the member last sent its token, which only members get; 0 = never. */
  receivedMs(node: NodeIndex): number {
    return this.#receivedMs[node] ?? 0;
  }

  setReceived(node: NodeIndex, token: number, nowMs: number): void {
    this.#reserve(node);
    this.#received[node] = token;
    this.#receivedMs[node] = nowMs;
  }

  /** When the member was last asked for a proof. */
  demandedMs(node: NodeIndex): number {
    return this.#demandedMs[node] ?? 0;
  }

  setDemanded(node: NodeIndex, nowMs: number): void {
    this.#reserve(node);
    this.#demandedMs[node] = nowMs;
  }

  /** Clears a row, because it belongs to another node now, or to another process. */
  forget(node: NodeIndex): void {
    if (node >= this.#support.length) return;
    this.#support[node] = ProofSupport.unknown;
    this.#given[node] = 0;
    this.#received[node] = 0;
    this.#receivedMs[node] = 0;
    this.#demandedMs[node] = 0;
  }

  #reserve(node: NodeIndex): void {
    if (node < this.#support.length) return;
    const rows = Math.max(8, node + 1, this.#support.length * 2);
    this.#support = grown(new Uint8Array(rows), this.#support);
    this.#given = grown(new Float64Array(rows), this.#given);
    this.#received = grown(new Float64Array(rows), this.#received);
    this.#receivedMs = grown(new Float64Array(rows), this.#receivedMs);
    this.#demandedMs = grown(new Float64Array(rows), this.#demandedMs);
  }
}

export function grown<T extends { set(from: T): void }>(to: T, from: T): T {
  to.set(from);
  return to;
}
