// Hot path: per write on a link with receipts, at the primary and at its replicas.
//
// The receipts of the proxies' links. They belong to the data: every copy has them at the same point of the stream as the keys. Only notes
// change the table. Whatever the table drops, it remembers as a doubt, so a missing receipt never passes for a command that has not run.

import { latin1 } from '@slotmesh/resp';
import { NumberedBytes } from '../../bytes/numbered-bytes.ts';
import { PROXY_BYTES_MAX, REPLY_BYTES_MAX } from './limits.ts';
import { ID_BYTES, NoteKind, NoteReader, NoteWriter } from './notes.ts';

/** Beyond this, the oldest receipts of a link are dropped. A link that waits at its proxy's bound stays below it. */
const LINK_BYTES_MAX = 2 * PROXY_BYTES_MAX + REPLY_BYTES_MAX;
/** Beyond this, the oldest link is dropped. */
const LINKS_MAX = 65_536;
/** For a link whose `open` note this copy has missed. */
const KEEP_SECONDS_DEFAULT = 120;

/** What the table knows of one link. */
export class LinkReceipts {
  /** A command up to this number may have run although it has no receipt. */
  doubtUpTo: number;
  keepSeconds: number = KEEP_SECONDS_DEFAULT;
  /** At a primary: since when the link has had no connection. Monotonic. */
  detachedUs: number | null = null;
  /** How many notes the table had taken at the link's last receipt. */
  notedAt = 0;
  /** The messages of its notes, by the number of their last command. */
  readonly notes: NumberedBytes = new NumberedBytes();

  constructor(doubtUpTo: number) {
    this.doubtUpTo = doubtUpTo;
  }
}

export class ReceiptTable {
  /** By id, the oldest first. Only this class changes it. */
  readonly links: Map<string, LinkReceipts> = new Map();
  usedBytes = 0;
  readonly #reader = new NoteReader();
  /** Most notes have the id of the one before, which saves making a string. */
  #lastId = '';
  #noteCount = 0;
  readonly #bytesMax: () => number;

  constructor(bytesMax: () => number) {
    this.#bytesMax = bytesMax;
  }

  get bytesMax(): number {
    return this.#bytesMax();
  }

  /** Takes the message of a note. */
  apply(bytes: Uint8Array, start: number, end: number): void {
    const reader = this.#reader;
    if (!reader.open(bytes, start, end)) return;
    const { kind } = reader;
    const id = this.#idAt(bytes, reader.idAt);
    const number = reader.number();
    if (kind === NoteKind.end) this.#delete(id);
    else if (kind === NoteKind.open) this.#linkOf(id, number).keepSeconds = reader.number();
    else if (kind === NoteKind.ack) this.#acknowledge(id, number);
    else if (kind === NoteKind.write || kind === NoteKind.message) {
      // A copy that was upgraded or has skipped a part of the stream has missed the link's earlier notes.
      const link = this.#linkOf(id, number - 1);
      const { notes } = link;
      const before = notes.usedBytes;
      notes.dropUpTo(number - reader.number());
      link.doubtUpTo = Math.max(link.doubtUpTo, reader.number());
      const isRepeated =
        kind === NoteKind.message && notes.length > 0 && number <= notes.numberAt(notes.length - 1);
      if (isRepeated) insert(notes, number, bytes.subarray(start, end));
      else notes.push(number, bytes, start, end);
      this.usedBytes += notes.usedBytes - before;
      link.notedAt = this.#noteCount++;
      if (notes.usedBytes > LINK_BYTES_MAX) this.#shorten(link, LINK_BYTES_MAX);
      if (this.usedBytes > LINK_BYTES_MAX && this.usedBytes > this.bytesMax) this.#makeRoom();
    }
  }

  #acknowledge(id: string, number: number): void {
    const notes = this.links.get(id)?.notes;
    if (notes === undefined) return;
    this.usedBytes -= notes.usedBytes;
    notes.dropUpTo(number);
    this.usedBytes += notes.usedBytes;
  }

  #idAt(bytes: Uint8Array, at: number): string {
    const id = this.#lastId;
    let i = 0;
    while (i < id.length && id.charCodeAt(i) === bytes[at + i]) i++;
    if (i < ID_BYTES) this.#lastId = latin1(bytes, at, at + ID_BYTES);
    return this.#lastId;
  }

  #linkOf(id: string, doubtUpTo: number): LinkReceipts {
    let link = this.links.get(id);
    if (link === undefined) {
      const [oldest] = this.links.size < LINKS_MAX ? [] : this.links.keys();
      if (oldest !== undefined) this.#delete(oldest);
      link = new LinkReceipts(doubtUpTo);
      this.links.set(id, link);
    }
    return link;
  }

  #delete(id: string): void {
    this.usedBytes -= this.links.get(id)?.notes.usedBytes ?? 0;
    this.links.delete(id);
  }

  #shorten(link: LinkReceipts, bytesMax: number): void {
    const { notes } = link;
    const before = notes.usedBytes;
    while (notes.usedBytes > bytesMax) {
      link.doubtUpTo = Math.max(link.doubtUpTo, notes.numberAt(0));
      notes.dropUpTo(notes.numberAt(0));
    }
    this.usedBytes += notes.usedBytes - before;
  }

  /** Frees a quarter of the table. Large and old receipts go first: those of a dead proxy, and not the many small ones. */
  #makeRoom(): void {
    const cost = ({ notes, notedAt }: LinkReceipts): number =>
      notes.usedBytes * (this.#noteCount - 1 - notedAt);
    for (const link of [...this.links.values()].sort((a, b) => cost(b) - cost(a))) {
      if (4 * this.usedBytes <= 3 * this.bytesMax) return;
      this.#shorten(link, 0);
    }
  }

  /** The replies of a link, by the number of their command. They are valid until the next note. */
  repliesOf({ notes }: LinkReceipts): Map<number, Uint8Array> {
    const replies = new Map<number, Uint8Array>();
    const reader = this.#reader;
    for (let i = 0; i < notes.length; i++) {
      this.#readHead(notes, i);
      while (reader.hasMore) replies.set(notes.numberAt(i) - reader.number(), reader.counted());
    }
    return replies;
  }

  /** Copies of the notes that only memory has. A note of a write has the replies of the messages before it. */
  messageNotesOf({ notes }: LinkReceipts): Uint8Array[] {
    const messages: Uint8Array[] = [];
    for (let i = notes.length - 1; i >= 0; i--) {
      this.#readHead(notes, i);
      if (this.#reader.kind !== NoteKind.message) break;
      messages.push(notes.bytes.slice(notes.startAt(i), notes.endAt(i)));
    }
    return messages.reverse();
  }

  /** Leaves the reader before the replies of a note. Returns the offset that the note names. */
  #readHead(notes: NumberedBytes, i: number): number {
    const reader = this.#reader;
    reader.open(notes.bytes, notes.startAt(i), notes.endAt(i));
    for (let skipped = 0; skipped < 3; skipped++) reader.number();
    return reader.number();
  }

  /** This copy has gone back to `offset` of the stream. It had no write after that, but it may have had published messages. */
  rewind(offset: number): void {
    for (const { notes } of this.links.values()) {
      const before = notes.usedBytes;
      while (notes.length > 0 && this.#readHead(notes, notes.length - 1) >= offset) {
        if (this.#reader.kind !== NoteKind.message) break;
        notes.dropLast();
      }
      this.usedBytes += notes.usedBytes - before;
    }
  }

  /** The messages of notes that make this table. */
  snapshot(): Uint8Array[] {
    const writer = new NoteWriter();
    const messages: Uint8Array[] = [];
    for (const [id, { doubtUpTo, keepSeconds, notes }] of this.links) {
      messages.push(
        writer.begin(NoteKind.open, id).number(doubtUpTo).number(keepSeconds).message(),
      );
      const start = notes.startAt(0);
      const copy = notes.bytes.slice(start, notes.startAt(notes.length));
      for (let i = 0; i < notes.length; i++) {
        messages.push(copy.subarray(notes.startAt(i) - start, notes.endAt(i) - start));
      }
    }
    return messages;
  }

  /** The notes that empty this table. */
  endNotes(): NoteWriter[] {
    return Array.from(this.links.keys(), (id) => new NoteWriter().begin(NoteKind.end, id));
  }

  /** The data are replaced, by those of a snapshot or by none. */
  replace(messages: readonly Uint8Array[]): void {
    this.links.clear();
    this.usedBytes = 0;
    for (const message of messages) this.apply(message, 0, message.length);
  }
}

/** A repeated note goes to its place, unless this copy has it. */
function insert(notes: NumberedBytes, number: number, message: Uint8Array): void {
  if (notes.indexOf(number) >= 0) return;
  const entries: [number, Uint8Array][] = [];
  for (let i = notes.length - 1; i >= 0 && notes.numberAt(i) > number; i--) {
    entries.push([notes.numberAt(i), notes.bytes.slice(notes.startAt(i), notes.endAt(i))]);
    notes.dropLast();
  }
  entries.push([number, message]);
  for (const [one, bytes] of entries.reverse()) notes.push(one, bytes, 0, bytes.length);
}
