// All replication histories of a run: the bytes of their streams, and the digests of the data at their offsets. A promotion
// starts a new history that continues the former one. A primary that had no replicas for long starts one that continues
// none, although its data contain all earlier writes.

import { getOrAdd } from '../collections.ts';
import type { Observer, Position, SimNode } from '../world/contract.ts';

const CHUNK_BYTES = 1024;
const CHAIN_MAX = 1000;

interface History {
  /** Where it continues another history; null: nowhere. */
  readonly parent: Position | null;
  /** With a null `parent`: the position of the data with which it started. */
  readonly data: Position | null;
  /** It began without a backlog, so writes changed its data while its offset stayed that of its parent. */
  readonly isUncounted: boolean;
  /** The bytes of the stream in chunks, by chunk number; -1 = no node has received the byte. */
  readonly chunks: Map<number, Int16Array>;
  /** By offset. */
  readonly digests: Map<number, number>;
}

export class ReplicationHistories implements Observer {
  readonly #histories = new Map<string, History>();
  /** The last known position of each node. */
  readonly #current = new Map<SimNode, Position>();
  /** For each node, the greatest offset that its data have reached in each history. */
  readonly #reached = new Map<SimNode, Map<string, number>>();

  started(node: SimNode): void {
    this.dataReplaced(node, node.position);
  }

  replicationNoticed(node: SimNode): void {
    this.#learn(node);
  }

  wrote(node: SimNode): void {
    this.#learn(node);
  }

  applied(node: SimNode): void {
    this.#reach(node);
  }

  dataReplaced(node: SimNode, position: Position | null): void {
    this.#current.delete(node);
    this.#learn(node);
    if (position !== null) this.#reach(node);
  }

  /** Records the history in which the node is now. */
  #learn(node: SimNode): void {
    const { replication } = node;
    const { id } = replication;
    if (!this.#histories.has(id)) {
      const { secondId, secondOffset } = replication.facts(0);
      const parent = secondOffset < 0 ? null : { id: secondId, offset: secondOffset - 1 };
      const data = parent === null ? (this.#current.get(node) ?? null) : null;
      const isUncounted = replication.isPrimary && replication.savedHistory() === null;
      this.#histories.set(id, { parent, data, isUncounted, chunks: new Map(), digests: new Map() });
    }
    this.#current.set(node, node.position);
  }

  #reach(node: SimNode): void {
    const { id, offset } = this.origin(node.position);
    const reached = getOrAdd(this.#reached, node, () => new Map<string, number>());
    reached.set(id, Math.max(reached.get(id) ?? -1, offset));
  }

  /** Whether the data of a node have ever contained everything up to a position. */
  hasReached(node: SimNode, position: Position): boolean {
    for (const [id, offset] of this.#reached.get(node) ?? []) {
      for (let at: Position | null = { id, offset }; at !== null; ) {
        if (this.contains(at, position)) return true;
        at = this.#histories.get(this.rootOf(at))?.data ?? null;
      }
    }
    return false;
  }

  /** Whether the stream up to one position contains everything up to another one. */
  contains(end: Position, position: Position): boolean {
    const { id, offset } = this.origin(position);
    return this.#chain(end).some((one) => one.id === id && one.offset >= offset);
  }

  /** The same position, named by the history in which it was written. */
  origin(position: Position): Position {
    let { id } = position;
    for (;;) {
      const parent = this.#histories.get(id)?.parent ?? null;
      if (parent === null || position.offset > parent.offset) break;
      ({ id } = parent);
    }
    return { id, offset: position.offset };
  }

  /** The oldest history that the history of a position continues. */
  rootOf(position: Position): string {
    const chain = this.#chain(position);
    return chain[chain.length - 1].id;
  }

  /** The roots of the data with which a root history has started, newest first. */
  earlierRootsOf(root: string): string[] {
    const data = this.#histories.get(root)?.data ?? null;
    if (data === null) return [];
    const earlier = this.rootOf(data);
    return [earlier, ...this.earlierRootsOf(earlier)];
  }

  /** The history of a position and those that it continues, newest first, each up to the offset where the next one starts. */
  #chain(position: Position): Position[] {
    const chain = [position];
    for (let last = position; chain.length <= CHAIN_MAX; chain.push(last)) {
      const parent = this.#histories.get(last.id)?.parent;
      if (!parent) break;
      last = { id: parent.id, offset: Math.min(parent.offset, last.offset) };
    }
    return chain;
  }

  /** Records received bytes. Returns the first offset at which a node has received another byte before, or null. */
  compare(position: Position, bytes: Uint8Array): number | null {
    for (let i = 0; i < bytes.length; i++) {
      const offset = position.offset + 1 + i;
      const { id } = this.origin({ id: position.id, offset });
      const history = this.#histories.get(id);
      if (history === undefined) continue;
      const number = Math.floor(offset / CHUNK_BYTES);
      const chunk = getOrAdd(history.chunks, number, () => new Int16Array(CHUNK_BYTES).fill(-1));
      const at = offset % CHUNK_BYTES;
      if (chunk[at] === -1) chunk[at] = bytes[i];
      else if (chunk[at] !== bytes[i]) return offset;
    }
    return null;
  }

  /** Records the digest of data at a position. False if data at that position had another digest before. */
  agrees(position: Position, digest: number): boolean {
    const isUncounted = (one: Position): boolean =>
      one.offset === position.offset && this.#histories.get(one.id)?.isUncounted === true;
    const { id, offset } = this.#chain(position).find(isUncounted) ?? this.origin(position);
    const history = this.#histories.get(id);
    return history === undefined || getOrAdd(history.digests, offset, () => digest) === digest;
  }
}
