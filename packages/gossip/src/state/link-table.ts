// The bus connections of one node. Fields are columns, because a simulation of a thousand nodes has
// two million connections. Outbound links have even numbers, inbound links odd ones.

import { type LinkId, NO_NODE, type NodeIndex } from '@slotmesh/topology';

/** Whether another node opened the link. */
export function isInbound(link: LinkId): boolean {
  return link % 2 !== 0;
}

/** Open and opening connections, each with the node at its other end. */
export class LinkTable {
  #next = 2;
  readonly #rowOf = new Map<LinkId, number>();
  readonly #free: number[] = [];
  #rows = 0;
  #node = new Int32Array(8);
  #isUp = new Uint8Array(8);
  #readsLight = new Uint8Array(8);
  #createdMs = new Float64Array(8);
  #heardMs = new Float64Array(8);
  #pingSentMs = new Float64Array(8);
  #unanswered = new Uint32Array(8);
  #answers = new Uint32Array(8);
  /** PONGs that will arrive before the answer to the PING of {@link pingSentMs}. */
  #earlierAnswers = new Uint32Array(8);
  readonly #remoteHost: string[] = [];
  readonly #localHost: string[] = [];

  get size(): number {
    return this.#rowOf.size;
  }

  /** All links, oldest first. */
  ids(): IterableIterator<LinkId> {
    return this.#rowOf.keys();
  }

  has(link: LinkId): boolean {
    return this.#rowOf.has(link);
  }

  /** Adds an outbound link to `node`, which is not up yet. */
  addOutbound(node: NodeIndex, nowMs: number): LinkId {
    const link = this.#next as LinkId;
    this.#next += 2;
    this.#add(link, node, nowMs);
    return link;
  }

  /** Adds a link that another node opened. Its first message tells which node that is. */
  addInbound(link: LinkId, nowMs: number): void {
    this.#add(link, NO_NODE, nowMs);
  }

  #add(link: LinkId, node: NodeIndex, nowMs: number): void {
    const row = this.#free.pop() ?? this.#rows++;
    if (row >= this.#node.length) this.#grow();
    this.#rowOf.set(link, row);
    this.#node[row] = node;
    this.#isUp[row] = 0;
    this.#readsLight[row] = 0;
    this.#createdMs[row] = nowMs;
    this.#heardMs[row] = nowMs;
    this.#pingSentMs[row] = 0;
    this.#unanswered[row] = 0;
    this.#answers[row] = 0;
    this.#earlierAnswers[row] = 0;
    this.#remoteHost[row] = '';
    this.#localHost[row] = '';
  }

  remove(link: LinkId): void {
    const row = this.#rowOf.get(link);
    if (row === undefined) return;
    this.#rowOf.delete(link);
    this.#free.push(row);
  }

  /** The node at the other end; NO_NODE if it is unknown. */
  nodeOf(link: LinkId): NodeIndex {
    const row = this.#rowOf.get(link);
    return (row === undefined ? NO_NODE : this.#node[row]) as NodeIndex;
  }

  setNode(link: LinkId, node: NodeIndex): void {
    this.#node[this.#row(link)] = node;
  }

  /** Whether messages can be sent on the link. */
  isUp(link: LinkId): boolean {
    const row = this.#rowOf.get(link);
    return row !== undefined && this.#isUp[row] !== 0;
  }

  setUp(link: LinkId, remoteHost: string, localHost: string): void {
    const row = this.#row(link);
    this.#isUp[row] = 1;
    this.#remoteHost[row] = remoteHost;
    this.#localHost[row] = localHost;
  }

  /** Whether the last answer on this outbound link has asked for published messages with the light header. @internal */
  readsLight(link: LinkId): boolean {
    return this.#readsLight[this.#row(link)] === 1;
  }

  /** @internal */
  setReadsLight(link: LinkId, readsLight: boolean): void {
    this.#readsLight[this.#row(link)] = Number(readsLight);
  }

  remoteHost(link: LinkId): string {
    return this.#remoteHost[this.#row(link)];
  }

  localHost(link: LinkId): string {
    return this.#localHost[this.#row(link)];
  }

  createdMs(link: LinkId): number {
    return this.#createdMs[this.#row(link)];
  }

  /** When the link last showed that its member is alive, or was created. @internal */
  heardMs(link: LinkId): number {
    return this.#heardMs[this.#row(link)];
  }

  /** @internal */
  noteHeard(link: LinkId, nowMs: number): void {
    this.#heardMs[this.#row(link)] = nowMs;
  }

  /** When the timed PING of this link was sent; 0 = it has been answered. One PING at a time is timed. */
  pingSentMs(link: LinkId): number {
    return this.#pingSentMs[this.#row(link)];
  }

  /** Times the next PING. Call it before {@link notePing}. */
  setPingSent(link: LinkId, timeMs: number): void {
    const row = this.#row(link);
    this.#pingSentMs[row] = timeMs;
    this.#earlierAnswers[row] = this.#unanswered[row];
  }

  /** How many PINGs the peer has not answered on this link. */
  unansweredPings(link: LinkId): number {
    return this.#unanswered[this.#row(link)];
  }

  /** How many PINGs the peer has answered on this link. @internal */
  answerCount(link: LinkId): number {
    return this.#answers[this.#row(link)];
  }

  notePing(link: LinkId): void {
    this.#unanswered[this.#row(link)]++;
  }

  /** Counts an answer. A peer answers in order. Returns when the answered PING was sent, or 0 if that PING was not timed. */
  notePong(link: LinkId): number {
    const row = this.#row(link);
    this.#answers[row]++;
    if (this.#unanswered[row] > 0) this.#unanswered[row]--;
    if (this.#earlierAnswers[row] > 0) {
      this.#earlierAnswers[row]--;
      return 0;
    }
    const sentMs = this.#pingSentMs[row];
    this.#pingSentMs[row] = 0;
    return sentMs;
  }

  #row(link: LinkId): number {
    return this.#rowOf.get(link) ?? -1;
  }

  #grow(): void {
    const rows = this.#node.length * 2;
    const grown = <T extends { set(from: T): void }>(to: T, from: T): T => {
      to.set(from);
      return to;
    };
    this.#node = grown(new Int32Array(rows), this.#node);
    this.#isUp = grown(new Uint8Array(rows), this.#isUp);
    this.#readsLight = grown(new Uint8Array(rows), this.#readsLight);
    this.#createdMs = grown(new Float64Array(rows), this.#createdMs);
    this.#heardMs = grown(new Float64Array(rows), this.#heardMs);
    this.#pingSentMs = grown(new Float64Array(rows), this.#pingSentMs);
    this.#unanswered = grown(new Uint32Array(rows), this.#unanswered);
    this.#answers = grown(new Uint32Array(rows), this.#answers);
    this.#earlierAnswers = grown(new Uint32Array(rows), this.#earlierAnswers);
  }
}
