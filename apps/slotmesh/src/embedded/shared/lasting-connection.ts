// A connection to a shared folder, which outlives its holders. Calls wait while there is none.
//
// A new holder first gets the connection's state, and then the unanswered calls in their order. After a handover none of those has run.
// After a crash a write may have run, so it fails with NO_REPLY and is never sent again. Nobody has watched the keys of WATCH in between,
// so EXEC answers as if one had changed.

import type { CommandTable } from '@slotmesh/command-table';
import { type CommandArgument, encodedCommand } from '../../in-process/argument.ts';
import { CommandError } from '../../in-process/command-error.ts';
import { keepAlive } from '../../in-process/keep-alive.ts';
import type { DatabaseConnection } from '../api.ts';
import { closedError, DatabaseError } from '../errors.ts';
import { checkServed, nameOf, wordOf } from '../refusals.ts';
import type { Backend, ConnectionKind, StoreConnection } from '../store.ts';
import { Interrupted } from './attachment.ts';
import { afterWaiting, relativeIds } from './blocked-commands.ts';
import { onlyReads } from './command-traits.ts';
import { type Command, ConnectionState, onlySetsState } from './connection-state.ts';
import type { OpenScans } from './open-scans.ts';

/** Beyond the time for which the holder itself waits at `close`. */
const CLOSE_MARGIN_MS = 1000;

const HOLDER_ENDED = 'the process that held the database has ended before the reply came';

type Arguments = readonly (CommandArgument | bigint)[];

interface Call {
  command: Command;
  readonly method: 'call' | 'callBuffer';
  /** The commands of `callUpstash`. Then `command` is the first of them. */
  readonly batch: readonly (readonly string[])[] | null;
  /** When it was last sent; null before that. */
  sentMs: number | null;
  /** Why it must not be sent again, or null. */
  failure: DatabaseError | null;
  readonly resolve: (reply: unknown) => void;
  readonly reject: (error: unknown) => void;
  mayHaveRun: boolean;
}

export interface ConnectionOwner {
  readonly closeMsMax: number;
  readonly scans: OpenScans;
  table(): CommandTable;
  /** A call waits for a holder. */
  wake(): void;
  /** A command has succeeded. */
  ran(command: Command): void;
  closed(connection: LastingConnection): void;
}

export class LastingConnection implements StoreConnection {
  readonly #kind: ConnectionKind;
  readonly #owner: ConnectionOwner;
  readonly #state = new ConnectionState();
  /** Unanswered, in their order. */
  readonly #calls = new Set<Call>();
  #backend: Backend | null = null;
  /** Null while calls have to wait. */
  #inner: StoreConnection | null = null;
  /** Set from a change of the holder until the watch ends. It is the state after the calls that were sent. */
  #brokenWatch: ConnectionState | null = null;
  /** After the calls that were sent. */
  #isInTransaction = false;
  /** Why the connection cannot continue. */
  #failure: DatabaseError | null = null;
  #release: (() => void) | null = null;
  #onIdle: (() => void) | null = null;
  #closed: Promise<void> | null = null;

  constructor(kind: ConnectionKind, owner: ConnectionOwner, backend: Backend | null) {
    this.#kind = kind;
    this.#owner = owner;
    if (backend !== null) void this.resume(backend);
  }

  readonly call: DatabaseConnection['call'] = (...command: Arguments) =>
    this.#call(command, 'call');
  readonly callBuffer: DatabaseConnection['callBuffer'] = (...command: Arguments) =>
    this.#call(command, 'callBuffer');

  readonly callUpstash: StoreConnection['callUpstash'] = (commands) =>
    this.#call(commands[0], 'call', commands);

  #call(given: Arguments, method: Call['method'], batch: Call['batch'] = null): Promise<never> {
    return new Promise<unknown>((resolve, reject) => {
      if (this.#closed !== null)
        throw closedError(this.#kind === 'own' ? 'connection' : 'database');
      if (this.#failure !== null) throw this.#failure;
      // Copied, because the command may be sent later.
      const command = encodedCommand(given).map((one) =>
        typeof one === 'string' ? one : Buffer.from(one),
      );
      if (batch === null) checkServed(command, this.#kind === 'shared');
      const call = {
        command,
        method,
        batch,
        resolve,
        reject,
        mayHaveRun: false,
        sentMs: null,
        failure: null,
      };
      this.#calls.add(call);
      this.#release ??= keepAlive();
      if (this.#inner === null) this.#owner.wake();
      else this.#send(this.#inner, call);
    }) as Promise<never>;
  }

  #send(inner: StoreConnection, call: Call): void {
    const watch = this.#brokenWatch;
    const isAborted =
      watch !== null && watch.transaction.length > 0 && nameOf(call.command) === 'EXEC';
    watch?.note(call.command, null);
    if (watch?.isWatching === false) this.#brokenWatch = null;
    if (this.#kind === 'own') this.#noteTransaction(nameOf(call.command));
    call.mayHaveRun = true;
    call.sentMs = performance.now();
    this.#pinStreamIds(inner, call);
    const { batch } = call;
    const { scans } = this.#owner;
    const answer: Promise<unknown> =
      batch === null
        ? inner[call.method](...(isAborted ? ['DISCARD'] : scans.current(call.command)))
        : inner.callUpstash(batch.map((command) => scans.current(command)));
    answer.then(
      (reply) => {
        if (batch === null) this.#noteReply(call.command, reply);
        else for (const [i, one] of batch.entries()) this.#noteReply(one, (reply as unknown[])[i]);
        this.#answered(call, isAborted ? null : reply);
        call.resolve(isAborted ? null : reply);
      },
      (error: unknown) => {
        if (error instanceof Interrupted) {
          call.mayHaveRun = error.mayHaveRun;
          return;
        }
        // The server has closed the connection, and its state is gone.
        if (this.#kind === 'own' && error instanceof DatabaseError) {
          this.#failure ??= closedError('connection', error);
        }
        this.#answered(call, error);
        call.reject(error);
      },
    );
  }

  #noteTransaction(name: string): void {
    if (/^(MULTI|EXEC|DISCARD|RESET)$/.test(name)) this.#isInTransaction = name === 'MULTI';
  }

  #noteReply(command: Command, reply: unknown): void {
    if (reply instanceof Error) return;
    this.#owner.ran(command);
    this.#owner.scans.note(command, reply);
  }

  /** Asks for the last entry of each stream first, so that a repeated XREAD continues after that entry. */
  #pinStreamIds(inner: StoreConnection, call: Call): void {
    // In a transaction XREAD does not block, and a further command would change the reply of EXEC.
    if (this.#isInTransaction) return;
    for (const { at, key } of relativeIds(call.command)) {
      inner.call<[string, [string][]][] | null>('XREAD', 'STREAMS', key, '+').then(
        (reply) => {
          const lastId = reply?.[0][1][0]?.[0];
          if (lastId === undefined || wordOf(call.command[at]) === '$')
            call.command = call.command.with(at, lastId ?? '0-0');
        },
        (error: unknown) => {
          // Without an answer to this question, the XREAD has not begun.
          if (error instanceof CommandError) call.failure = noReply(HOLDER_ENDED);
        },
      );
    }
  }

  /** Prepares the calls that the last holder has left unanswered. */
  #continueBlockedCalls(): void {
    for (const call of [...this.#calls]) {
      if (call.sentMs !== null)
        call.command = afterWaiting(call.command, performance.now() - call.sentMs);
      if (call.failure !== null) {
        call.reject(call.failure);
        this.#remove(call);
      }
      // Later calls have waited behind this one, so their timeouts have not begun.
      if (this.#kind === 'own') return;
    }
  }

  #answered(call: Call, reply: unknown): void {
    if (this.#kind === 'own') this.#state.note(call.command, reply);
    this.#remove(call);
  }

  #remove(call: Call): void {
    this.#calls.delete(call);
    if (this.#calls.size > 0) return;
    this.#release?.();
    this.#release = null;
    this.#onIdle?.();
  }

  /** The holder is gone, or about to go. Resolves when a holder in this thread has answered all that it will. */
  async suspend(): Promise<void> {
    const inner = this.#inner;
    this.#backend = null;
    this.#inner = null;
    await inner?.close();
  }

  async resume(backend: Backend): Promise<void> {
    if (this.#state.isTracking) {
      this.#failure ??= closedError(
        'connection',
        new Error('CLIENT TRACKING has ended with the holder'),
      );
    }
    if (this.#failure !== null) return this.fail(this.#failure);
    this.#backend = backend;
    this.#giveUpUncertainCalls();
    const inner = backend.connect(this.#kind, () => undefined);
    const { setters, transaction, isWatching } = this.#state;
    try {
      // One by one: after a failed AUTH or SELECT, the calls must not run as another user or in another database.
      for (const command of setters) await inner.call(...command);
      const queued = transaction.map((command) => inner.call(...command));
      if (queued.length > 0) await Promise.all(queued.map((one) => one.catch(unlessErrorReply)));
    } catch (error) {
      void inner.close();
      if (!(error instanceof Interrupted)) this.fail(closedError('connection', error));
      return;
    }
    if (this.#backend === backend) {
      this.#inner = inner;
      this.#brokenWatch = isWatching ? this.#state.copy() : null;
      this.#isInTransaction = transaction.length > 0;
      this.#continueBlockedCalls();
      for (const call of this.#calls) this.#send(inner, call);
    }
    if (this.#backend !== backend || this.#closed !== null) void inner.close();
  }

  /** A read before such a write fails too, because a retry could see the effect of that later write. */
  #giveUpUncertainCalls(): void {
    const state = this.#state.copy();
    const reads: Call[] = [];
    for (const call of [...this.#calls].filter(({ mayHaveRun }) => mayHaveRun)) {
      const name = nameOf(call.command);
      const isInTransaction = state.transaction.length > 0;
      if (call.batch === null) state.note(call.command, null);
      call.mayHaveRun = false;
      const { batch } = call;
      if (batch === null && (isInTransaction ? name !== 'EXEC' : onlySetsState(name))) continue;
      if ((batch ?? [call.command]).every((command) => onlyReads(this.#owner.table(), command))) {
        reads.push(call);
        continue;
      }
      for (const lost of [...reads.splice(0), call]) {
        lost.reject(noReply(HOLDER_ENDED));
        if (lost !== call || !isInTransaction) this.#remove(lost);
      }
      // The commands before it open the transaction again.
      if (isInTransaction) call.command = ['DISCARD'];
    }
  }

  /** There is no holder, and this process cannot become it. `db.call` tries again at its next call. */
  fail(error: DatabaseError): void {
    if (this.#kind === 'own') this.#failure ??= closedError('connection', error);
    for (const call of [...this.#calls]) {
      call.reject(call.mayHaveRun ? noReply(error.message) : error);
      this.#remove(call);
    }
  }

  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  async #close(): Promise<void> {
    void this.#inner?.close();
    if (this.#calls.size > 0) {
      const timer = setTimeout(
        () => this.fail(closedError('database')),
        this.#owner.closeMsMax + CLOSE_MARGIN_MS,
      );
      await new Promise<void>((resolve) => {
        this.#onIdle = resolve;
      });
      clearTimeout(timer);
    }
    this.#owner.closed(this);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

function noReply(message: string): DatabaseError {
  return new DatabaseError('NO_REPLY', message);
}

/** A command that the transaction has refused is refused again, and so makes EXEC fail as before. */
function unlessErrorReply(error: unknown): void {
  if (!(error instanceof CommandError)) throw error;
}
