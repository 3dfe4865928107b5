// Hot path: per command of the stream. Splits a primary's stream into commands, and counts the applied bytes: those of whole
// commands, and those of a transaction only after its EXEC. A link that breaks inside a transaction resumes before its
// MULTI.

import {
  type Arguments,
  CommandDecoder,
  type CommandLimits,
  DEFAULT_COMMAND_LIMITS,
} from '@slotmesh/resp';
import { isWord } from '@slotmesh/resp/internal';
import { isNoteOfSlots, isWrite } from './copies/writes.ts';
import { ReceiptUnit } from './receipt-unit.ts';

/** The stream of one link, from its `streamBegin` to its `streamEnd`. */
export class PrimaryStream {
  /** The current command. Its arguments are valid until the next call of `next` or `push`. */
  readonly args: CommandDecoder;
  /** After {@link nextUnit}: the note with the receipt of the current command, or null. @internal */
  receipt: Arguments | null = null;
  readonly #unit = new ReceiptUnit();
  #received = 0;
  #taken = 0;
  /** Where the current command begins. */
  #commandAt = 0;
  /** Where the transaction that is open began; -1 if there is none. */
  #transactionAt = -1;
  #closesTransaction = false;
  /** The end of the last write that was read. */
  #writeEnd = 0;
  #noteEnd = 0;

  constructor(limits: CommandLimits = DEFAULT_COMMAND_LIMITS) {
    this.args = new CommandDecoder(limits);
  }

  /** Adds the bytes of an `apply` effect. */
  push(bytes: Uint8Array): void {
    this.#received += bytes.length;
    this.args.push(bytes);
  }

  /**
   * Reads the next command; false if more bytes are needed. The one before has been executed by then.
   * @throws ProtocolError if the stream is malformed: report `applyFailed`
   */
  next(): boolean {
    const before = this.#read;
    if (this.#closesTransaction) {
      this.#transactionAt = -1;
      this.#closesTransaction = false;
    }
    this.#commandAt = before;
    if (!this.args.next()) return false;
    if (isWrite(this.args)) this.#writeEnd = this.#read;
    else if (isNoteOfSlots(this.args)) this.#noteEnd = this.#read;
    if (this.#transactionAt < 0) {
      if (isWord(this.args, 0, 'MULTI')) this.#transactionAt = before;
    } else {
      this.#closesTransaction = isWord(this.args, 0, 'EXEC') || isWord(this.args, 0, 'DISCARD');
    }
    return true;
  }

  /** Like {@link next}, but a write and its {@link receipt} may come as one command, without their MULTI and EXEC. @internal */
  nextUnit(): boolean {
    const { args } = this;
    const unit = this.#unit;
    const isOutside = this.#transactionAt < 0 || this.#closesTransaction;
    this.receipt = isOutside && args.peek(unit) ? unit : null;
    if (this.receipt === null) return this.next();
    const before = this.#read;
    args.skip(unit.headBytes);
    try {
      this.next();
    } finally {
      this.#commandAt = before;
    }
    args.skip(unit.tailBytes);
    return true;
  }

  /** How many of the bytes that were taken follow the last write. @internal */
  get quietBytes(): number {
    return Math.max(this.#taken - this.#writeEnd, 0);
  }

  /** How many of the bytes that were taken follow the last write and the last note about slots. @internal */
  get idleBytes(): number {
    return Math.max(this.#taken - Math.max(this.#writeEnd, this.#noteEnd), 0);
  }

  /** The bytes up to the end of the current command that were not taken yet. @internal */
  get pendingBytes(): number {
    return this.#read - this.#taken;
  }

  get #read(): number {
    return this.#received - this.args.buffered;
  }

  /**
   * The bytes applied since the last call. Every command that was read counts as executed, except the current one if
   * `isLastDone` is false: it has failed, or could not be read.
   */
  takeApplied(isLastDone = true): number {
    const isOpen = this.#transactionAt >= 0 && !(this.#closesTransaction && isLastDone);
    const read = isLastDone ? this.#read : this.#commandAt;
    const end = isOpen ? this.#transactionAt : read;
    const count = end - this.#taken;
    this.#taken = end;
    return count;
  }
}
