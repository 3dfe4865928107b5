// Hot path: per packet. Three sums over the table, by which two nodes see that they have nothing to gossip about.

import { type NodeIndex, StatusBit, type Topology } from '@slotmesh/topology';

/** Signed 32-bit numbers. */
export interface Digest {
  /** Of the ids of all members. */
  readonly members: number;
  /** The same without failed nodes that have no slots. Gossip may never tell a new member about those. */
  readonly living: number;
  /** Of the living members, of the flags and addresses of those that cannot be reached, and of the state that features share. */
  readonly health: number;
}

const MEMBER: number = StatusBit.used | StatusBit.handshake;
const UNREACHABLE: number = StatusBit.pfail | StatusBit.fail | StatusBit.noAddress;

export class ViewDigest {
  readonly #topology: Topology;
  #digest: Digest = { members: 0, living: 0, health: 0 };
  #revision = -1;
  #nameRevision = -1;
  #shared = 0;
  /** By row; 0 = not computed. */
  #idHashes = new Int32Array(0);

  constructor(topology: Topology) {
    this.#topology = topology;
  }

  /** The digest of the table as it is now. It stays the same object while it has the same content. */
  get current(): Digest {
    if (this.#revision !== this.#topology.revision) this.#compute();
    return this.#digest;
  }

  /** Sets the text that stands for the state that features keep equal on all nodes. */
  share(text: string): void {
    this.#shared = text === '' ? 0 : hashOf(text);
    this.#revision = -1;
  }

  #compute(): void {
    const topology = this.#topology;
    const { indexLimit, nameRevision } = topology;
    if (this.#idHashes.length < indexLimit) this.#idHashes = new Int32Array(2 * indexLimit);
    else if (this.#nameRevision !== nameRevision) this.#idHashes.fill(0);
    this.#revision = topology.revision;
    this.#nameRevision = nameRevision;
    const idHashes = this.#idHashes;
    let members = 0;
    let living = 0;
    let trouble = this.#shared;
    for (let i = 0; i < indexLimit; i++) {
      const node = i as NodeIndex;
      const status = topology.statusOf(node);
      if ((status & MEMBER) !== StatusBit.used) continue;
      idHashes[node] ||= hashOf(topology.idOf(node));
      members = (members + idHashes[node]) | 0;
      if ((status & StatusBit.fail) !== 0 && !topology.isVoter(node)) continue;
      living = (living + idHashes[node]) | 0;
      if ((status & UNREACHABLE) === 0) continue;
      const { host, busPort } = topology.addressOf(node);
      const seed = mix(mix(idHashes[node] ^ (status & UNREACHABLE)) ^ busPort);
      trouble = (trouble + hashOf(host, seed)) | 0;
    }
    const health = (living + trouble) | 0;
    const former = this.#digest;
    if (former.members === members && former.living === living && former.health === health) return;
    this.#digest = { members, living, health };
  }
}

/** Part of the wire format: nodes with another function would never agree. */
function hashOf(text: string, seed = 1): number {
  let hash = seed;
  for (let i = 0; i < text.length; i++) hash = mix(hash ^ text.charCodeAt(i));
  return mix(hash);
}

function mix(word: number): number {
  const once = Math.imul(word ^ (word >>> 16), 0x7feb352d);
  return Math.imul(once ^ (once >>> 15), 0x846ca68b);
}
