// The stream of a Redis client in an attached process, which outlives its holders. A client that reconnects by itself, as ioredis does,
// would lose its WATCH, its MULTI and its login without a word.
//
// A new holder first gets the connection's state, and then the unanswered commands. After a crash those may have run. Then the client is
// disconnected, and decides itself whether to repeat them. Under WATCH or MULTI it would repeat them unguarded, so it gets errors instead.

import type { Duplex } from 'node:stream';
import { encodeCommand } from '@slotmesh/resp';
import { keepAlive } from '../../in-process/keep-alive.ts';
import { SocketStream } from '../../in-process/socket-stream.ts';
import type { Attachment } from './attachment.ts';
import type { Command } from './connection-state.ts';
import { StreamJournal, WholeReplies } from './stream-journal.ts';

/** Opens a transaction whose EXEC fails, because GET lacks its key. The commands that the last holder had queued are gone. */
const SPOILED_TRANSACTION = [['MULTI'], ['GET']];

/** A stream to one holder. `attachment` is null if that is this process. */
export interface HolderStream {
  readonly stream: Duplex;
  readonly attachment: Attachment | null;
}

type Reopen = (isWatchBroken: boolean) => Promise<HolderStream>;

export class LastingStream extends SocketStream {
  readonly #reopen: Reopen;
  /** Null if the stream ends with its holder. */
  #journal: StreamJournal | null;
  #inner: Duplex;
  #isReady = false;
  /** A write or the end, which waits for a holder or for room. */
  #waiting: (() => void) | null = null;

  constructor(first: HolderStream, reopen: Reopen, onScript: (command: Command) => void) {
    super({ allowHalfOpen: true });
    this.#reopen = reopen;
    this.#journal = new StreamJournal(onScript);
    this.#inner = first.stream;
    this.#use(first, []);
  }

  #use({ stream, attachment }: HolderStream, setup: Command[]): void {
    const replies = new WholeReplies();
    const onSetupReply = (head: string): void => {
      // After a failed AUTH or SELECT, the commands must not run as another user or in another database.
      if (setup.shift() !== SPOILED_TRANSACTION[1] && head[0] === '-') this.destroy();
      else if (setup.length === 0) this.#begin();
    };
    const onReply = (head: string): void => this.#journal?.noteReply(head);
    this.#inner = stream;
    stream.on('data', (chunk: Buffer) => {
      try {
        if (!this.#isReady) return void replies.take(chunk, onSetupReply);
        const parts = this.#journal
          ? replies.take(chunk, onReply)
          : [...replies.held.splice(0), chunk];
        for (const part of parts) if (!this.push(part)) stream.pause();
      } catch (error) {
        this.destroy(error as Error);
      }
    });
    stream.on('drain', () => this.#waiting?.()).on('error', () => undefined);
    stream.on('close', () => {
      this.#isReady = false;
      void this.#continueAfter(attachment)
        .catch(() => false)
        .then((continues) => continues || this.once('end', () => this.destroy()).push(null))
        .finally(keepAlive());
    });
    if (this.destroyed) stream.destroy();
    else if (setup.length === 0) this.#begin();
    else stream.write(Buffer.concat(setup.map((command) => encodeCommand(command))));
  }

  #begin(): void {
    if (this.destroyed) return;
    this.#isReady = true;
    for (const bytes of this.#journal?.unansweredBytes() ?? []) this.#inner.write(bytes);
    this.#waiting?.();
  }

  async #continueAfter(attachment: Attachment | null): Promise<boolean> {
    const journal = this.#journal;
    if (journal === null || attachment === null || !(await attachment.isHolderGone())) return false;
    const { state } = journal;
    const error = journal.giveUpBlockedRead();
    if (error !== null) this.push(error);
    if (!attachment.areStreamsAnswered && !journal.isIdle) {
      if (!state.isWatching && state.transaction.length === 0) return false;
      for (const reply of journal.giveUp()) this.push(reply);
    }
    const transaction = state.transaction.length > 0 ? SPOILED_TRANSACTION : [];
    this.#use(await this.#reopen(state.isWatching), [...state.setters, ...transaction]);
    return true;
  }

  #whenWritable(work: () => void): void {
    const mustWait = !this.#isReady || this.#inner.writableNeedDrain;
    this.#waiting = mustWait ? () => this.#whenWritable(work) : null;
    if (!mustWait) work();
  }

  override _write(chunk: Buffer, _encoding: string, written: () => void): void {
    this.#whenWritable(() => {
      if (this.#journal?.noteSent(chunk) === false) this.#journal = null;
      this.#inner.write(chunk);
      written();
    });
  }

  override _final(done: () => void): void {
    this.#whenWritable(() => {
      this.#journal = null;
      this.#inner.end();
      done();
    });
  }

  override _read(): void {
    this.#inner.resume();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#journal = null;
    this.#inner.destroy();
    done(error);
  }

  override ref(): this {
    (this.#inner as SocketStream).ref();
    return this;
  }

  override unref(): this {
    (this.#inner as SocketStream).unref();
    return this;
  }
}
