// Hot path: per command on a link with receipts. Turns the reply of a unit that has changed something into a receipt inside that unit.
//
// A command that has changed nothing can run again, unless a later write of its client has run. So its reply only waits on the session,
// and joins the link's next note if it is wanted: the reply to a write always is, and that to a read if the proxy asks for it.
//
// Only this node sees whether a script or a transaction is a read. So the proxy announces such a request, with the earlier commands of its
// client. Those are wanted if the request has an effect, or if the proxy asks for its reply in turn.

import { type Command, CommandFlag } from '@slotmesh/command-table';
import { concatBytes, latin1Bytes } from '@slotmesh/resp/internal';
import { ENTRY_BYTES } from '../../bytes/numbered-bytes.ts';
import type { ReceiptState } from '../../sessions/receipt-state.ts';
import type { Session } from '../../sessions/session.ts';
import { EXEC_ABORT } from '../../sessions/transaction.ts';
import { Sink } from '../propagation/change-feed.ts';
import type { Propagation } from '../propagation/propagation.ts';
import type { Backpressure } from './backpressure.ts';
import { PROXY_BYTES_MAX, REPLY_BYTES_MAX } from './limits.ts';
import { NoteKind, type NoteWriter } from './notes.ts';
import type { ReceiptTable } from './receipt-table.ts';

/** For the replies that wait on a link without backpressure. Those of all links may take as much as the table. */
const UNBOUNDED_LINK_BYTES_MAX = PROXY_BYTES_MAX / 4;
/** A short reply may exceed both limits by this factor, so that large reads do not crowd it out. */
const SHORT_FACTOR = 2;
const SHORT_BYTES = 1024;
/** The receipt of a command whose own reply is too long. The proxy has the same error for a command in doubt. */
const IN_DOUBT = latin1Bytes(
  '-ERR connection to the node lost, the command may have been executed\r\n',
);
const QUEUED = latin1Bytes('+QUEUED\r\n');
const MAY_WRITE = CommandFlag.write | CommandFlag.mayReplicate | CommandFlag.exec;
const UNIT = CommandFlag.script | CommandFlag.exec;
/** Beyond these numbers of announced requests of a link, and of commands before one of them, a reply is wanted at once. */
const ANNOUNCED_MAX = 16_384;
const PREDECESSORS_MAX = 64;

export interface RecorderParts {
  readonly propagation: Propagation;
  readonly replication: { readonly offset: number } | null;
}

export class ReplyRecorder {
  /** Of the replies that wait on sessions. */
  usedBytes = 0;
  readonly #parts: RecorderParts;
  readonly #table: ReceiptTable;
  readonly #backpressure: Backpressure;
  readonly #note: NoteWriter;
  /** The link whose reply is being read. */
  #state: ReceiptState | null = null;

  constructor(
    parts: RecorderParts,
    table: ReceiptTable,
    backpressure: Backpressure,
    note: NoteWriter,
  ) {
    this.#parts = parts;
    this.#table = table;
    this.#backpressure = backpressure;
    this.#note = note;
  }

  /**
   * To be called before the end of a client's unit, whose reply begins after `before` bytes. Returns whether the unit has got a receipt.
   */
  record(session: Session, state: ReceiptState, { flags }: Command, before: number): boolean {
    const { propagation } = this.#parts;
    const { reply } = session;
    const size = reply.length - before;
    if (session.waitsFor?.kind === 'script') this.#setAside(session, state, size);
    if (propagation.isHeld || session.waitsFor !== null) return false;
    if (state.abortCause !== null && session.transaction === null) {
      const isExec = (flags & CommandFlag.exec) !== 0;
      if (isExec) this.recordRefusal(state, flags, state.abortCause);
      state.abortCause = null;
      if (isExec) return false;
    }
    this.#state = state;
    const mayWrite = (flags & MAY_WRITE) !== 0;
    const sinks = mayWrite ? propagation.unitSinks : 0;
    const isWrite = (sinks & Sink.file) !== 0;
    // A proxy of 0.7.0 gives no name, and never asks for the reply of a script or a transaction that may write.
    const isRead = !mayWrite || (sinks === 0 && (flags & UNIT) !== 0 && state.share !== null);
    if (sinks !== 0) state.hasEffects = true;
    if (!isRead) this.#wantPredecessors(state);
    if (!isWrite) {
      const isKept =
        this.#hasRoom(state, size) && this.#readReply(session, state, size, this.#keep);
      if (isKept && !isRead) this.#want(state, state.number);
      else if (sinks !== 0) state.lostUpTo = state.number;
    }
    if (isWrite) this.#noteWrite(session, state, flags, size);
    else if (sinks !== 0) this.#noteMessage(state);
    if (state.pausedParts?.length !== 0) state.pausedParts = [];
    return sinks !== 0;
  }

  /** Keeps the error of a command that has not run. That of EXEC names the first cause, as the proxy's reply to a transaction does. */
  recordRefusal(state: ReceiptState, flags: number, error: string): void {
    const isExec = (flags & CommandFlag.exec) !== 0;
    const text = isExec ? `${EXEC_ABORT}: ${state.abortCause ?? error}` : error;
    const bytes = latin1Bytes(`-${text.replace(/[\r\n]/g, ' ')}\r\n`);
    state.abortCause = null;
    if (!this.#hasRoom(state, bytes.length)) return;
    this.#state = state;
    this.#keep(bytes, 0, bytes.length);
    if ((flags & MAY_WRITE) !== 0) this.#want(state, state.number);
  }

  #setAside({ reply }: Session, state: ReceiptState, size: number): void {
    const parts = state.pausedParts;
    if (parts === null || size === 0) return;
    if (sizeOf(parts) + size > REPLY_BYTES_MAX) state.pausedParts = null;
    else reply.readLast(size, (bytes, start, end) => parts.push(bytes.slice(start, end)));
  }

  #hasRoom({ replies, share, isFenced, isTurnedAway }: ReceiptState, size: number): boolean {
    const factor = size <= SHORT_BYTES ? SHORT_FACTOR : 1;
    const needed = size + ENTRY_BYTES;
    const isBounded = share !== null && !isFenced && !isTurnedAway;
    return (
      (isBounded || replies.usedBytes + needed <= factor * UNBOUNDED_LINK_BYTES_MAX) &&
      (this.usedBytes + needed <= REPLY_BYTES_MAX ||
        this.usedBytes + needed <= factor * this.#table.bytesMax)
    );
  }

  /** Passes the whole reply to `take`. False if the reply is too long, or a part of it was dropped. */
  #readReply(session: Session, state: ReceiptState, size: number, take: TakeBytes): boolean {
    if (!isComplete(session, state, size)) return false;
    const parts = state.pausedParts ?? [];
    if (parts.length === 0) session.reply.readLast(size, take);
    else {
      const last = session.reply.readLast(size, (bytes, start, end) => bytes.slice(start, end));
      const whole = concatBytes([...parts, last]);
      take(whole, 0, whole.length);
    }
    return true;
  }

  readonly #keep: TakeBytes = (bytes, start, end) => {
    this.#state?.replies.push(this.#state.number, bytes, start, end);
    this.usedBytes += end - start + ENTRY_BYTES;
    this.#count(end - start);
  };

  /** The node keeps one more entry for the link. */
  #count(size: number): void {
    const state = this.#state!;
    this.#backpressure.count(state, state.unacknowledgedBytes + size + ENTRY_BYTES);
  }

  readonly #addOwn: TakeBytes = (bytes, start, end) => this.#note.reply(0, bytes, start, end);

  #noteWrite(session: Session, state: ReceiptState, flags: number, size: number): void {
    // A copy that restarts has lost the notes of messages, so their replies are repeated here.
    this.#beginNote(NoteKind.write, state, 0, state.wanted);
    if (!this.#readReply(session, state, size, this.#addOwn)) this.#addDoubt(flags);
    if (state.wanted.size > 0) {
      state.wanted.clear();
      state.unsent = [];
    }
    this.#send(Sink.file | Sink.replicas);
  }

  /**
   * Puts the note's own command in doubt, and no other. An error as the receipt of EXEC would say that the transaction was discarded.
   * The proxy takes a transaction for unknown if only one of its queued commands has a receipt.
   */
  #addDoubt(flags: number): void {
    if ((flags & CommandFlag.exec) !== 0) this.#note.reply(1, QUEUED, 0, QUEUED.length);
    else this.#note.reply(0, IN_DOUBT, 0, IN_DOUBT.length);
  }

  #noteMessage(state: ReceiptState): void {
    const offset = this.#parts.replication?.offset ?? 0;
    this.#beginNote(NoteKind.message, state, offset, state.unsent);
    state.unsent = [];
    this.#send(Sink.replicas);
  }

  /** Writes the head of a note, and the replies to these commands. */
  #beginNote(kind: number, state: ReceiptState, offset: number, numbers: Iterable<number>): void {
    const { id, number, acknowledged, lostUpTo, replies } = state;
    const note = this.#note.begin(kind, id).number(number);
    note
      .number(number - acknowledged)
      .number(lostUpTo)
      .number(offset);
    if (state.wanted.size === 0) return;
    for (const one of numbers) {
      const i = replies.indexOf(one);
      if (i >= 0) note.reply(number - one, replies.bytes, replies.startAt(i), replies.endAt(i));
    }
  }

  #send(sinks: number): void {
    const note = this.#note;
    this.#table.apply(note.buffer, note.starts[1], note.ends[1]);
    this.#parts.propagation.addNote(sinks, note);
    this.#count(note.ends[1] - note.starts[1]);
  }

  /** The proxy has the replies up to this number. */
  acknowledge(state: ReceiptState, number: number): void {
    const { replies, wanted, predecessors, acknowledged: before } = state;
    state.acknowledged = Math.max(state.acknowledged, Math.min(number, state.number));
    this.usedBytes -= replies.usedBytes;
    replies.dropUpTo(state.acknowledged);
    this.usedBytes += replies.usedBytes;
    const noted = this.#table.links.get(state.id)?.notes.usedBytesAfter(state.acknowledged) ?? 0;
    this.#backpressure.count(state, noted + replies.usedBytes);
    const { acknowledged } = state;
    if (acknowledged === before || wanted.size + predecessors.size === 0) return;
    for (const one of predecessors.keys()) {
      if (one > acknowledged) break;
      predecessors.delete(one);
    }
    for (const one of wanted) if (one <= acknowledged) wanted.delete(one);
    state.unsent = state.unsent.filter((one) => one > acknowledged);
  }

  /** Frees the replies of a link that has ended. That is no acknowledgement: the proxy may lack them, and still needs its receipts. */
  discard(state: ReceiptState): void {
    this.usedBytes -= state.replies.usedBytes;
    state.replies.dropUpTo(state.number);
  }

  /**
   * Takes a number of an ACK: a write follows that command in the order of one client. A number that the link has not reached announces a
   * script or a transaction in place of that write. Then the numbers after it are its predecessors.
   */
  want(state: ReceiptState, number: number): void {
    const { replies, predecessors, announced } = state;
    if (number > state.number) {
      if (state.share !== null) state.announced = number;
      return;
    }
    if (replies.indexOf(number) < 0 && !predecessors.has(number)) return;
    const earlier = predecessors.get(announced) ?? [];
    const hasRoom = predecessors.size < ANNOUNCED_MAX && earlier.length < PREDECESSORS_MAX;
    if (announced > state.number && hasRoom) predecessors.set(announced, [...earlier, number]);
    else this.#want(state, number);
  }

  /** The present command may be a part of the announced request: a node that has refused MULTI runs the commands one by one. */
  #wantPredecessors(state: ReceiptState): void {
    if (state.announced >= state.number && state.predecessors.has(state.announced))
      this.#want(state, state.announced);
  }

  /** Wants the reply to a command, if that is kept, and the replies to all its predecessors. */
  #want(state: ReceiptState, number: number): void {
    const { replies, predecessors, wanted } = state;
    const numbers = [number];
    for (const one of numbers) {
      numbers.push(...(predecessors.get(one) ?? []));
      predecessors.delete(one);
      if (wanted.has(one) || replies.indexOf(one) < 0) continue;
      wanted.add(one);
      state.unsent.push(one);
    }
  }
}

type TakeBytes = (bytes: Uint8Array, start: number, end: number) => void;

function isComplete({ reply }: Session, { pausedParts }: ReceiptState, size: number): boolean {
  return (
    pausedParts !== null && !reply.isOverLimit && sizeOf(pausedParts) + size <= REPLY_BYTES_MAX
  );
}

function sizeOf(parts: readonly Uint8Array[]): number {
  let size = 0;
  for (const { length } of parts) size += length;
  return size;
}
