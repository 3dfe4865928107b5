// Hot path (per command of the stream). Runs the commands that the primary sends after the snapshot, on a session of their own that
// answers nothing.
//
// A primary under load may send more than this server can execute between two clients. So the stream runs in slices: what has been
// received and not executed when a slice ends follows in the next turn, and the link is not read before that.

import { Session, type SessionTransport } from '@slotmesh/commands';
import type { CommandProcessor } from '@slotmesh/commands/internal';
import { PrimaryStream } from '@slotmesh/replication';
import {
  type CommandLimits,
  DEFAULT_COMMAND_LIMITS,
  ProtocolError,
  ReplyWriter,
} from '@slotmesh/resp';
import type { Clocks } from '../runtime/clocks.ts';
import { errorText } from '../runtime/error-text.ts';
import type { Guard } from '../runtime/guard.ts';
import type { HostTime } from '../runtime/host.ts';

/** Twice as long as the slice of a client, so that a replica keeps up with its primary while clients read from it. */
const SLICE_MS = 2;

/** The most that the decoder can take. The limits for clients do not apply: the primary has accepted these commands. */
const STREAM_LIMITS: CommandLimits = {
  ...DEFAULT_COMMAND_LIMITS,
  bulkBytesMax: 2 ** 31 - 1,
  commandBytesMax: 2 ** 31 - 1,
};

export interface StreamSessionParts {
  readonly processor: CommandProcessor;
  readonly clocks: Clocks;
  readonly time: HostTime;
  readonly guard: Guard;
  /** The session's id, among those of all clients. */
  readonly clientId: number;
  /** The primary's address, `host:port`. */
  readonly address: string;
  /** The database that the stream has selected. */
  readonly database: number;
  /** The primary is taken for slotmesh. */
  readonly isFromSlotmesh: boolean;
  /** Stops reading the link to the primary, or goes on. */
  readonly setReading: (on: boolean) => void;
  /** CLIENT KILL has named the link to the primary. */
  readonly killed: () => void;
  /** The stream cannot continue. `isTorn`: the data have a part of the command or transaction that failed. */
  readonly failed: (reason: string, isTorn: boolean) => void;
  /** So many more bytes of the stream have been executed. */
  readonly applied: (bytes: number, db: number, quietBytes: number, idleBytes: number) => void;
}

export class StreamSession {
  readonly #parts: StreamSessionParts;
  readonly #stream: PrimaryStream;
  readonly #session: Session;
  #refusal: string | null = null;
  #isTorn = false;
  /** Bytes that the decoder has not got yet. */
  readonly #received: Uint8Array[] = [];
  /** A slice has ended before everything received was executed. */
  #isBehind = false;
  #isClosed = false;
  /** To be called when everything received has been executed. */
  #whenDone: (() => void) | null = null;

  constructor(parts: StreamSessionParts) {
    this.#parts = parts;
    this.#stream = new PrimaryStream(STREAM_LIMITS);
    const transport: SessionTransport = {
      wake: () => undefined,
      flush: () => undefined,
      close: () => {
        this.#isClosed = true;
        this.#isBehind = false;
        parts.killed();
      },
      resume: () => undefined,
      inputBytes: 0,
      outputBytes: 0,
      descriptor: -1,
    };
    this.#session = new Session({
      id: parts.clientId,
      address: parts.address,
      localAddress: '',
      isLocal: false,
      isUnixSocket: false,
      isTls: false,
      nowMs: parts.clocks.wallMs(),
      authenticated: true,
      reply: new ReplyWriter(2),
      transport,
      isPrimaryLink: true,
    });
    this.#session.database = parts.database;
    this.#session.isFromSlotmesh = parts.isFromSlotmesh;
    parts.processor.connect(this.#session);
  }

  /** See `PrimaryStream`. */
  get pendingBytes(): number {
    return this.#stream.pendingBytes;
  }

  /** Executes the commands that are complete: now, or some of them in later turns. The bytes must not change any more. */
  receive(bytes: Uint8Array): void {
    this.#received.push(bytes);
    if (!this.#isBehind) this.#run();
  }

  /** Calls `done` when everything received has been executed: now, or in a later turn. Not if the stream is closed before. */
  finish(done: () => void): void {
    if (this.#isBehind) this.#whenDone = done;
    else done();
  }

  readonly #run = (): void => {
    if (this.#isClosed) return;
    const { time, setReading, failed, processor } = this.#parts;
    // A script may have been paused between two slices. It must not see the data change.
    if (this.#isBehind && processor.isBusy) {
      processor.whenIdle(this.#run);
      return;
    }
    const wasBehind = this.#isBehind;
    this.#isBehind = !this.#executeSlice();
    if (this.#refusal !== null) {
      this.#isBehind = false;
      this.#isClosed = true;
      failed(this.#refusal, this.#isTorn);
      return;
    }
    if (this.#isBehind !== wasBehind) setReading(wasBehind);
    if (this.#isBehind) time.soon(this.#run);
    else this.#whenDone?.();
  };

  /** Returns false if there is more to execute. */
  #executeSlice(): boolean {
    const { processor, clocks, applied } = this.#parts;
    const stream = this.#stream;
    let isDone = false;
    // A transaction that fails may have selected another database.
    let { database } = this.#session;
    clocks.beginBatch(SLICE_MS);
    try {
      while (!isDone && !clocks.isTimeOver && this.#refusal === null) {
        if (stream.nextUnit()) {
          clocks.runs(stream.args.count);
          processor.executeUnitFromPrimary(this.#session, stream.args, stream.receipt);
          clocks.ran(stream.args.count);
          if (this.#refusal === null) database = this.#session.database;
        } else if (this.#received.length > 0) stream.push(this.#received.shift()!);
        else isDone = true;
      }
    } catch (error) {
      this.#threw(error);
    } finally {
      clocks.endBatch();
    }
    applied(
      stream.takeApplied(this.#refusal === null),
      database,
      stream.quietBytes,
      stream.idleBytes,
    );
    return isDone;
  }

  #threw(error: unknown): void {
    this.refuse(errorText(error));
    if (error instanceof ProtocolError) return;
    // A bug: it is not known how much of the command has run.
    this.tear();
    this.#parts.guard.caught('applying the stream of the primary', error);
  }

  /** Ends the stream after the present command: skipping it would leave other data here than at the primary. */
  refuse(reason: string): void {
    this.#refusal ??= reason;
  }

  /** The command that was refused has changed data. */
  tear(): void {
    this.#isTorn = true;
  }

  /** The stream has ended. A transaction that was cut is forgotten. */
  close(): void {
    this.#isClosed = true;
    this.#parts.processor.disconnect(this.#session);
  }
}
