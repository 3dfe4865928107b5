// Hot path: per packet. What each member has last said about its table, and whose turn it is to send a PING. In columns: a simulation
// has a million of these rows.

import type { Millis } from '@slotmesh/machine';
import type { NodeIndex, Topology } from '@slotmesh/topology';
import { grown } from './peer-proofs.ts';
import { type Digest, ViewDigest } from './view-digest.ts';

/** How far a member's table equals this node's. */
export const Agreement = {
  /** It has other members, or has not said. Redis, Valkey and earlier releases never say. */
  none: 0,
  members: 1,
  /** Both also have the same opinion of each member's health. */
  full: 2,
} as const;
export type Agreement = (typeof Agreement)[keyof typeof Agreement];

const Bit = { readsDigests: 1, hasDigest: 2, hasAsked: 4 } as const;
const SUMS = 3;

export class Agreements {
  readonly own: ViewDigest;
  #bits = new Uint8Array(0);
  #sums = new Int32Array(0);
  #exchangedMs = new Float64Array(0);

  constructor(topology: Topology) {
    this.own = new ViewDigest(topology);
  }

  with(node: NodeIndex): Agreement {
    if (!this.#has(node, Bit.hasDigest)) return Agreement.none;
    const { members, living, health } = this.own.current;
    const sums = this.#sums;
    const at = node * SUMS;
    if (sums[at + 2] === health) return Agreement.full;
    return sums[at] === members || sums[at + 1] === living ? Agreement.members : Agreement.none;
  }

  /** Whether both this node and the member have short messages turned on. */
  readsDigests(node: NodeIndex): boolean {
    return this.#has(node, Bit.readsDigests);
  }

  /** Notes what a PING, PONG or MEET of the member says. */
  note(node: NodeIndex, readsDigests: boolean, digest: Digest | null): void {
    this.#reserve(node);
    this.#set(node, Bit.readsDigests, readsDigests);
    this.#set(node, Bit.hasDigest, digest !== null);
    if (digest === null) return;
    const at = node * SUMS;
    this.#sums[at] = digest.members;
    this.#sums[at + 1] = digest.living;
    this.#sums[at + 2] = digest.health;
  }

  /** Notes a PING of the member (`hasAsked`), or its answer. */
  noteExchange(node: NodeIndex, hasAsked: boolean, nowMs: Millis): void {
    this.#reserve(node);
    this.#set(node, Bit.hasAsked, hasAsked);
    this.#exchangedMs[node] = nowMs;
  }

  exchangedMs(node: NodeIndex): Millis {
    return this.#exchangedMs[node] ?? 0;
  }

  /** Whether the member has sent the last PING, so that the next one is this node's. */
  isOwnTurn(node: NodeIndex): boolean {
    return this.#has(node, Bit.hasAsked);
  }

  /** There is no agreement with the member until its next message. */
  doubt(node: NodeIndex): void {
    if (this.#has(node, Bit.hasDigest)) this.#set(node, Bit.hasDigest, false);
  }

  /** Clears a row, because it will belong to another node. */
  forget(node: NodeIndex): void {
    if (node < this.#bits.length) this.#bits[node] = 0;
  }

  #has(node: NodeIndex, bit: number): boolean {
    return node >= 0 && node < this.#bits.length && (this.#bits[node] & bit) !== 0;
  }

  #set(node: NodeIndex, bit: number, isOn: boolean): void {
    this.#bits[node] = isOn ? this.#bits[node] | bit : this.#bits[node] & ~bit;
  }

  #reserve(node: NodeIndex): void {
    if (node < this.#bits.length) return;
    const rows = Math.max(8, node + 1, this.#bits.length * 2);
    this.#bits = grown(new Uint8Array(rows), this.#bits);
    this.#sums = grown(new Int32Array(rows * SUMS), this.#sums);
    this.#exchangedMs = grown(new Float64Array(rows), this.#exchangedMs);
  }
}
