// How the tables of definitions become equal. A node tells each member the digest of its saved table, and repeats that until the
// member has answered. Whichever of the two sees another digest than its own fetches the entries that it lacks. Any message may be lost.
//
// A node fetches from one member at a time, and in batches. So a change reaches it once, however many members have it.
//
// A node remembers the digests that it has saved lately. A fetch names one whose entries the asker has, and gets only what has changed
// since. If the member has forgotten that digest, or is of 0.7.0, the asker lists the ids of its whole table instead.

import { unreachable } from '@slotmesh/machine';
import type { Entry, EntryTable, TableMark } from './entries.ts';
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
/** Without `since`, both nodes walk their whole table for each batch. So a large table has larger batches, up to {@link LARGE_BATCH_BYTES}. */
const BATCH_BYTES_PER_ENTRY = 32;
const LARGE_BATCH_BYTES: number = 2 * 1024 * 1024;
/** What an entry takes in a message beside its name and text. */
const ENTRY_BYTES = 100;
/** A member that has missed more saves than this compares whole tables. */
const REMEMBERED_SAVES_MAX = 4096;

/** Sends a message to a member. Returns false if there is no link to it, or if it is another kind of server. */
export type Send = (member: string, message: DefinitionMessage) => boolean;

class Peer {
  /** That of its saved table; null while it is silent. */
  digest: string | null = null;
  /** The digest of this node that it knows. */
  knows: string | null = null;
  /** A digest of its table, all of whose entries have been merged here. */
  merged: string | null = null;
  mergedMs = 0;
  /** Where the next fetch starts: a digest that it may remember and whose entries are here, and the revision here at that time. */
  base: TableMark | null;
  keepsLog = false;
  /** This node has had all its entries at some time since the start. */
  isCompared = false;
  /** When it has answered last, and since when it owes an answer. */
  answeredMs = Number.NEGATIVE_INFINITY;
  owesSinceMs: number | null = null;
  nextAskMs = Number.NEGATIVE_INFINITY;
  askPauseMs: number = ASK_PAUSE_MS_MIN;

  constructor(base: TableMark) {
    this.base = base;
  }
}

interface Fetch {
  readonly member: string;
  /** The member's digest when the first batch was requested. */
  readonly digest: string;
  /** The revision of this node at that time. */
  readonly revision: number;
  readonly from: string;
  /** Missing if whole tables are compared. */
  readonly since?: string | undefined;
  readonly sentMs: number;
}

export class Exchange {
  readonly #table: EntryTable;
  readonly #send: Send;
  #peers = new Map<string, Peer>();
  #fetch: Fetch | null = null;
  /** The digest of a saved table, which members are told. It is that of `#latest`, except during a fetch of several batches. */
  #saved: string;
  #latest: TableMark;
  /** The revision after the last batch of such a fetch. */
  #fetchedRevision = 0;
  /** The revisions of the latest saved tables by their digests, the oldest first. */
  readonly #revisions = new Map<string, number>();

  /** The table is as it is saved. */
  constructor(table: EntryTable, send: Send) {
    this.#table = table;
    this.#send = send;
    this.#saved = table.digest;
    this.#latest = table.mark;
    this.#revisions.set(table.digest, table.revision);
  }

  /** The members that have not reported the same table as saved. */
  get unconfirmed(): string[] {
    const { digest } = this.#table;
    return [...this.#peers].filter(([, peer]) => peer.digest !== digest).map(([member]) => member);
  }

  /** The latest revision that all members have saved which answer and are reachable; -1 if that is unknown. */
  confirmedRevision(isReachable: (member: string) => boolean): number {
    let revision = this.#table.revision;
    for (const [member, { digest }] of this.#peers) {
      if (digest !== null && isReachable(member))
        revision = Math.min(revision, this.#revisionOf(digest) ?? -1);
    }
    return revision;
  }

  /** Whether this node has compared its table with a majority of the members, itself included. */
  get hasCompared(): boolean {
    const count = [...this.#peers.values()].filter(({ isCompared }) => isCompared).length;
    return 2 * (count + 1) > this.#peers.size + 1;
  }

  /** A table with this digest is on the disk. The next {@link tick} announces it. */
  saved(digest: string, revision: number = this.#table.revision): void {
    this.#revisions.set(digest, revision);
    if (this.#revisions.size > REMEMBERED_SAVES_MAX) {
      const [oldest] = this.#revisions.keys();
      this.#revisions.delete(oldest);
    }
    this.#latest = { digest, revision };
    this.#announce();
  }

  /** Members do not know the digest of a half-fetched table, so they would fetch their own entries back. */
  #announce(): void {
    const { digest, revision } = this.#latest;
    if (digest === this.#saved || this.#fetch?.from || revision < this.#fetchedRevision) return;
    this.#saved = digest;
    for (const peer of this.#peers.values()) peer.nextAskMs = Number.NEGATIVE_INFINITY;
  }

  /** Sends what is due. `members` are the ids of all other nodes of the cluster. One that is away may return without its files. */
  tick(
    nowMs: number,
    members: readonly string[],
    isReachable: (member: string) => boolean = () => true,
  ): void {
    this.#peers = new Map(members.map((id) => [id, this.#peerOf(id)]));
    const running = this.#fetch;
    if (running !== null && nowMs - running.sentMs >= REPLY_MS_MAX) this.#abandonFetch(running);
    this.#announce();
    const refreshMs = Math.max(REFRESH_MS, REFRESH_MS_PER_MEMBER * members.length);
    for (const [member, peer] of this.#peers) {
      if (!isReachable(member)) peer.knows = null;
      if (nowMs - peer.answeredMs >= refreshMs) peer.knows = null;
      if (nowMs - peer.mergedMs >= refreshMs && peer.merged !== null) {
        // Old deletions that were dropped at the last merge may have room now.
        if (peer.digest === peer.merged) peer.base = null;
        peer.merged = null;
      }
      // An old answer may have overtaken a new one on another link.
      const isDoubted = peer.digest !== this.#saved && nowMs - peer.answeredMs >= ASK_PAUSE_MS_MAX;
      if (peer.knows !== this.#saved || isDoubted) this.#ask(nowMs, member, peer);
      this.#compare(nowMs, member, peer);
    }
  }

  /** Handles a message of a member. It may change the table. */
  receive(nowMs: number, member: string, message: DefinitionMessage): void {
    const peer = this.#peerOf(member);
    this.#peers.set(member, peer);
    switch (message.kind) {
      case 'ask':
        peer.digest = message.digest;
        peer.keepsLog = message.keepsLog === true;
        this.#send(member, {
          kind: 'answer',
          digest: this.#saved,
          asked: message.digest,
          keepsLog: true,
        });
        break;
      case 'answer':
        peer.digest = message.digest;
        peer.keepsLog = message.keepsLog === true;
        peer.knows = message.asked;
        peer.answeredMs = nowMs;
        peer.owesSinceMs = null;
        peer.askPauseMs = ASK_PAUSE_MS_MIN;
        break;
      case 'fetch':
        this.#send(member, this.#batch(message));
        break;
      case 'forgotten':
        if (this.#fetch?.member !== member || this.#fetch.since !== message.since) break;
        this.#request({ ...this.#fetch, from: '', since: undefined, sentMs: nowMs });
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

  /** A member that this node has not compared with may remember the table that is saved here. */
  #peerOf(member: string): Peer {
    const digest = this.#saved;
    return (
      this.#peers.get(member) ?? new Peer({ digest, revision: this.#revisions.get(digest) ?? -1 })
    );
  }

  /** The revision at which the table had this digest, if it still has those entries or later ones. */
  #revisionOf(digest: string): number | null {
    const table = this.#table;
    const revision = digest === table.digest ? table.revision : (this.#revisions.get(digest) ?? -1);
    return revision < table.weakenedRevision ? null : revision;
  }

  /** Null if they are not known any more. */
  #entriesSince(revision: number | null): Entry[] | null {
    const table = this.#table;
    if (revision === null || revision < table.weakenedRevision) return null;
    const names = table.namesSince(revision);
    return names && table.entriesOf(names);
  }

  #ask(nowMs: number, member: string, peer: Peer): void {
    peer.owesSinceMs ??= nowMs;
    if (nowMs - peer.owesSinceMs >= REPLY_MS_MAX) peer.digest = null;
    if (nowMs < peer.nextAskMs) return;
    if (this.#send(member, { kind: 'ask', digest: this.#saved, keepsLog: true })) {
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
    const known = this.#revisionOf(digest);
    if (known !== null) {
      peer.merged = digest;
      peer.mergedMs = nowMs;
      peer.base = { digest, revision: known };
    }
    if (digest === peer.merged) peer.isCompared = true;
    else if (this.#fetch === null) {
      const since = peer.keepsLog ? peer.base?.digest : undefined;
      const { revision } = this.#table;
      this.#request({ member, digest, revision, from: '', since, sentMs: nowMs });
    }
  }

  #request(running: Fetch): void {
    const { member, from } = running;
    const base = running.since === undefined ? null : this.#peerOf(member).base;
    const recent = this.#entriesSince(base?.revision ?? null);
    const since = recent === null ? undefined : running.since;
    const ids = (recent ?? this.#table.all()).flatMap(({ name, id }) => (name >= from ? id : []));
    this.#fetch = { ...running, since };
    if (!this.#send(member, { kind: 'fetch', from, ids, since })) this.#abandonFetch(running);
  }

  #continueFetch(
    nowMs: number,
    member: string,
    peer: Peer,
    { from, next, since }: DefinitionMessage & { readonly kind: 'entries' },
  ): void {
    const running = this.#fetch;
    if (running?.member !== member || running.from !== from || running.since !== since) return;
    if (from !== '' || next !== null) this.#fetchedRevision = this.#table.revision;
    if (next !== null) {
      this.#request({ ...running, from: next, sentMs: nowMs });
      return;
    }
    this.#fetch = null;
    peer.merged = running.digest;
    peer.mergedMs = nowMs;
    peer.base = { digest: running.digest, revision: running.revision };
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

  #batch({ from, ids, since }: DefinitionMessage & { readonly kind: 'fetch' }): DefinitionMessage {
    const entries =
      since === undefined ? this.#table.all() : this.#entriesSince(this.#revisionOf(since));
    if (entries === null) return { kind: 'forgotten', since: since as string };
    const known = new Set(ids);
    const missing = entries.filter(({ name, id }) => name >= from && !known.has(id));
    missing.sort((a, b) => (a.name < b.name ? -1 : 1));
    const scaled = Math.min(BATCH_BYTES_PER_ENTRY * this.#table.liveCount, LARGE_BATCH_BYTES);
    const bytesMax = Math.max(BATCH_BYTES, scaled);
    let count = 0;
    for (let bytes = 0; count < missing.length; count++) {
      const { name, text, past } = missing[count];
      bytes += ENTRY_BYTES + name.length + (text?.length ?? 0) + (past?.length ?? 0);
      if (count > 0 && bytes > bytesMax) break;
    }
    const next = missing.at(count)?.name ?? null;
    return { kind: 'entries', from, entries: missing.slice(0, count), next, since };
  }
}
