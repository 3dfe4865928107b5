// Hot path: per write on a link with receipts. The notes that carry receipts in the replication stream and in files.
//
// A note is an ECHO. Its message has RECEIPT_NOTE_HEAD, a kind, the link's id, and numbers of seven bits per byte:
//
//   open            the link's last command so far, and for how many seconds the link outlasts its connection
//   write, message  the command, how far the acknowledged replies lag behind it, the last command whose reply is lost, and the stream's
//                   offset before a message; then for each reply: how far its command lags behind, its length, and its bytes
//   ack             the last command whose reply the proxy has. Release 0.7.0 skips it
//   end             nothing

import { writeBytes } from '@slotmesh/arena';
import { RECEIPT_NOTE_HEAD } from '@slotmesh/command-table/internal';
import { type Arguments, writeLatin1 } from '@slotmesh/resp';

/** A `message` note comes with a unit that has only published. Like that unit, it reaches no file. */
export const NoteKind = { open: 0x6f, write: 0x77, message: 0x6d, ack: 0x61, end: 0x65 } as const;

export const ID_BYTES = 8;
/** The auxiliary field of an RDB file. It has notes, each after its length. */
export const RECEIPTS_FIELD = 'slotmesh-receipts';
const NAME = 'ECHO';
const NUMBER_BYTES_MAX = 8;
const MORE = 0x80;
const FIRST_BYTES = 128;
const KEPT_BYTES = 64 * 1024;

export function belongsInFile({ buffer, starts }: Arguments): boolean {
  const kind = buffer[starts[1] + RECEIPT_NOTE_HEAD.length];
  return kind !== NoteKind.message;
}

/** Writes one note at a time, in memory that is used again. */
export class NoteWriter implements Arguments {
  readonly count = 2;
  buffer: Uint8Array = new Uint8Array(0);
  readonly starts: Int32Array = Int32Array.of(0, NAME.length);
  readonly ends: Int32Array = Int32Array.of(NAME.length, NAME.length);
  /** The id that the buffer has. */
  #id = '';

  begin(kind: number, id: string): this {
    if (this.buffer.length === 0 || this.buffer.length > KEPT_BYTES) {
      this.buffer = new Uint8Array(FIRST_BYTES);
      writeLatin1(this.buffer, 0, NAME + RECEIPT_NOTE_HEAD);
      this.#id = '';
    }
    const at = NAME.length + RECEIPT_NOTE_HEAD.length;
    this.buffer[at] = kind;
    if (id !== this.#id) writeLatin1(this.buffer, at + 1, id);
    this.#id = id;
    this.ends[1] = at + 1 + ID_BYTES;
    return this;
  }

  number(value: number): this {
    this.#reserve(NUMBER_BYTES_MAX);
    this.ends[1] = writeNumber(this.buffer, this.ends[1], value);
    return this;
  }

  /** Adds the reply to the command that is `lag` before the note's own. */
  reply(lag: number, bytes: Uint8Array, start: number, end: number): void {
    this.number(lag).number(end - start);
    this.#reserve(end - start);
    writeBytes(this.buffer, this.ends[1], bytes, start, end);
    this.ends[1] += end - start;
  }

  /** Makes the note of a link from its whole message. */
  repeat(id: string, message: Uint8Array): this {
    this.begin(message[RECEIPT_NOTE_HEAD.length], id).#reserve(message.length);
    this.buffer.set(message, this.starts[1]);
    this.ends[1] = this.starts[1] + message.length;
    return this;
  }

  /** A copy of the message. */
  message(): Uint8Array {
    return this.buffer.slice(this.starts[1], this.ends[1]);
  }

  #reserve(size: number): void {
    const needed = this.ends[1] + size;
    if (needed <= this.buffer.length) return;
    const longer = new Uint8Array(Math.max(2 * this.buffer.length, needed));
    longer.set(this.buffer);
    this.buffer = longer;
  }
}

/** Reads the message of a note. Numbers beyond its end are 0. */
export class NoteReader {
  kind = 0;
  /** Where the id begins. */
  idAt = 0;
  at = 0;
  #bytes: Uint8Array = new Uint8Array(0);
  #end = 0;

  /** False if the message is too short for a note. */
  open(bytes: Uint8Array, start: number, end: number): boolean {
    this.idAt = start + RECEIPT_NOTE_HEAD.length + 1;
    this.kind = bytes[this.idAt - 1];
    this.at = this.idAt + ID_BYTES;
    this.#bytes = bytes;
    this.#end = end;
    return this.at <= end;
  }

  get hasMore(): boolean {
    return this.at < this.#end;
  }

  number(): number {
    let value = 0;
    for (let scale = 1; this.at < this.#end; scale *= MORE) {
      const byte = this.#bytes[this.at++];
      value += (byte % MORE) * scale;
      if (byte < MORE) break;
    }
    return value;
  }

  /** The bytes that follow their length. */
  counted(): Uint8Array {
    const length = this.number();
    const start = this.at;
    this.at = Math.min(start + length, this.#end);
    return this.#bytes.subarray(start, this.at);
  }
}

function writeNumber(to: Uint8Array, start: number, value: number): number {
  let at = start;
  let rest = value;
  for (; rest >= MORE; rest = Math.floor(rest / MORE)) to[at++] = MORE | (rest % MORE);
  to[at] = rest;
  return at + 1;
}

/** The value of {@link RECEIPTS_FIELD}. */
export function joinNotes(messages: readonly Uint8Array[]): Uint8Array {
  const field = new Uint8Array(
    messages.reduce((sum, { length }) => sum + length + NUMBER_BYTES_MAX, 0),
  );
  let at = 0;
  for (const message of messages) {
    at = writeNumber(field, at, message.length);
    field.set(message, at);
    at += message.length;
  }
  return field.subarray(0, at);
}

/** The messages in the value of {@link RECEIPTS_FIELD}. */
export function splitNotes(field: Uint8Array): Uint8Array[] {
  const reader = new NoteReader();
  reader.open(field, 0, field.length);
  reader.at = 0;
  const messages: Uint8Array[] = [];
  while (reader.hasMore) messages.push(reader.counted());
  return messages;
}
