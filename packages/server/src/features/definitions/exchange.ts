// How the tables of definitions become equal. A node tells each member the digest of its saved table, and repeats that until the
// member has answered. Whichever of the two sees another digest than its own fetches the entries that it lacks. Any message may be lost.
//
// A node fetches from one member at a time, and in batches. So a change reaches it once, however many members have it.

import { unreachable } from '@slotmesh/machine';
import type { Entry, EntryTable } from './entries.ts';
import type { DefinitionMessage } from './formats.ts';

/** A question is repeated after a pause that doubles. The first one on a new link is often lost, because the link is not proven yet. */
const ASK_PAUSE_MS_MIN = 100;
const ASK_PAUSE_MS_MAX = 2000;
/** A member that owes a reply for this long counts as silent. */
const REPLY_MS_MAX = 2000;
/** What is known of a member is checked again after this time. In a large cluster it is longer, by the time for each member. */
const REFRESH_MS = 10_000;
const REFRESH_MS_PER_MEMBER = 100;
/** A larger entry is a batch of its own. */
const BATCH_BYTES: number = 128 * 1024;
/** Both nodes walk their whole table for each batch. So a large table has larger batches, up to {@link LARGE_BATCH_BYTES}. */
const BATCH_BYTES_PER_ENTRY = 32;
const LARGE_BATCH_BYTES: number = 2 * 1024 * 1024;
/** What an entry takes in a message beside its name and text. */
const ENTRY_BYTES = 100;

/** Sends a message to a member. Returns false if there is no link to it, or if it is another kind of server. */
export type Send = (member: string, message: DefinitionMessage) => boolean;

class Peer {
  /** That of its saved table; null while it is silent. */
  digest: string | null = null;
  /** The digest of this node that it knows. */
  knows: string | null = null;
  /** A digest of its table, all of whose entries have been merged here. */
  merged: string | null = null;
  /** This node has had all its entries at some time since the start. */
  isCompared = false;
  /** When it has answered last, and since when it owes an answer. */
  answeredMs = Number.NEGATIVE_INFINITY;
  owesSinceMs: number | null = null;
  nextAskMs = Number.NEGATIVE_INFINITY;
  askPauseMs: number = ASK_PAUSE_MS_MIN;
}

interface Fetch {
  readonly member: string;
  /** The member's digest when the first batch was requested. */
  readonly digest: string;
  readonly from: string;
  readonly sentMs: number;
}

export class Exchange {
  readonly #table: EntryTable;
  readonly #send: Send;
  #peers = new Map<string, Peer>();
  #fetch: Fetch | null = null;
  /** The digest of the saved table. */
  #saved: string;

  /** The table is as it is saved. */
  constructor(table: EntryTable, send: Send) {
    this.#table = table;
    this.#send = send;
    this.#saved = table.digest;
  }

  /** The members that have not reported the same table as saved. */
  get unconfirmed(): string[] {
    const { digest } = this.#table;
    return [...this.#peers].filter(([, peer]) => peer.digest !== digest).map(([member]) => member);
  }

  /** Those of them that answer, and so are about to confirm. */
  get lagging(): string[] {
    return this.unconfirmed.filter((member) => this.#peers.get(member)?.digest !== null);
  }

  /** Whether this node has compared its table with a majority of the members, itself included. */
  get hasCompared(): boolean {
    const count = [...this.#peers.values()].filter(({ isCompared }) => isCompared).length;
    return 2 * (count + 1) > this.#peers.size + 1;
  }

  /** A table with this digest is on the disk. The next {@link tick} announces it. */
  saved(digest: string): void {
    if (digest === this.#saved) return;
    this.#saved = digest;
    for (const peer of this.#peers.values()) peer.nextAskMs = Number.NEGATIVE_INFINITY;
  }

  /** Sends what is due. `members` are the ids of all other nodes of the cluster. One that is away may return without its files. */
  tick(
    nowMs: number,
    members: readonly string[],
    isReachable: (member: string) => boolean = () => true,
  ): void {
    this.#peers = new Map(members.map((id) => [id, this.#peers.get(id) ?? new Peer()]));
    const running = this.#fetch;
    if (running !== null && nowMs - running.sentMs >= REPLY_MS_MAX) this.#abandonFetch(running);
    const refreshMs = Math.max(REFRESH_MS, REFRESH_MS_PER_MEMBER * members.length);
    for (const [member, peer] of this.#peers) {
      if (!isReachable(member)) peer.knows = null;
      if (nowMs - peer.answeredMs >= refreshMs) {
        peer.knows = null;
        // Old deletions that were dropped at the last merge may have room now.
        peer.merged = null;
      }
      if (peer.knows !== this.#saved) this.#ask(nowMs, member, peer);
      this.#compare(nowMs, member, peer);
    }
  }

  /** Handles a message of a member. It may change the table. */
  receive(nowMs: number, member: string, message: DefinitionMessage): void {
    const peer = this.#peers.get(member) ?? new Peer();
    this.#peers.set(member, peer);
    switch (message.kind) {
      case 'ask':
        peer.digest = message.digest;
        this.#send(member, { kind: 'answer', digest: this.#saved, asked: message.digest });
        break;
      case 'answer':
        peer.digest = message.digest;
        peer.knows = message.asked;
        peer.answeredMs = nowMs;
        peer.owesSinceMs = null;
        peer.askPauseMs = ASK_PAUSE_MS_MIN;
        break;
      case 'fetch':
        this.#send(member, this.#batch(message.from, new Set(message.ids)));
        break;
      case 'entries':
        this.#table.merge(message.entries);
        this.#continueFetch(nowMs, member, peer, message);
        break;
      default:
        unreachable(message);
    }
    this.#compare(nowMs, member, peer);
  }

  #ask(nowMs: number, member: string, peer: Peer): void {
    peer.owesSinceMs ??= nowMs;
    if (nowMs - peer.owesSinceMs >= REPLY_MS_MAX) peer.digest = null;
    if (nowMs < peer.nextAskMs) return;
    if (this.#send(member, { kind: 'ask', digest: this.#saved })) {
      peer.nextAskMs = nowMs + peer.askPauseMs;
      peer.askPauseMs = Math.min(2 * peer.askPauseMs, ASK_PAUSE_MS_MAX);
    } else {
      peer.digest = null;
      peer.askPauseMs = ASK_PAUSE_MS_MIN;
    }
  }

  /** Starts a fetch if the member may have entries that this node lacks. */
  #compare(nowMs: number, member: string, peer: Peer): void {
    const { digest } = peer;
    if (digest === null) return;
    if (digest === this.#table.digest || digest === this.#saved) peer.merged = digest;
    if (digest === peer.merged) peer.isCompared = true;
    else if (this.#fetch === null) this.#request({ member, digest, from: '', sentMs: nowMs });
  }

  #request(running: Fetch): void {
    const { member, from } = running;
    const ids = this.#entriesFrom(from).map(({ id }) => id);
    this.#fetch = running;
    if (!this.#send(member, { kind: 'fetch', from, ids })) this.#abandonFetch(running);
  }

  #continueFetch(
    nowMs: number,
    member: string,
    peer: Peer,
    { from, next }: DefinitionMessage & { readonly kind: 'entries' },
  ): void {
    const running = this.#fetch;
    if (running?.member !== member || running.from !== from) return;
    if (next !== null) {
      this.#request({ ...running, from: next, sentMs: nowMs });
      return;
    }
    this.#fetch = null;
    peer.merged = running.digest;
    peer.isCompared = true;
    for (const [other, state] of this.#peers) this.#compare(nowMs, other, state);
  }

  /** The member has to answer a question before the next fetch. That answer comes after any batch that is still in flight. */
  #abandonFetch({ member }: Fetch): void {
    this.#fetch = null;
    const peer = this.#peers.get(member);
    if (peer === undefined) return;
    peer.digest = null;
    peer.knows = null;
  }

  #batch(from: string, known: ReadonlySet<number>): DefinitionMessage {
    const missing = this.#entriesFrom(from).filter(({ id }) => !known.has(id));
    missing.sort((a, b) => (a.name < b.name ? -1 : 1));
    const scaled = Math.min(BATCH_BYTES_PER_ENTRY * this.#table.liveCount, LARGE_BATCH_BYTES);
    const bytesMax = Math.max(BATCH_BYTES, scaled);
    let count = 0;
    for (let bytes = 0; count < missing.length; count++) {
      const { name, text } = missing[count];
      bytes += ENTRY_BYTES + name.length + (text?.length ?? 0);
      if (count > 0 && bytes > bytesMax) break;
    }
    const next = missing.at(count)?.name ?? null;
    return { kind: 'entries', from, entries: missing.slice(0, count), next };
  }

  #entriesFrom(from: string): Entry[] {
    return this.#table.all().filter(({ name }) => name >= from);
  }
}
