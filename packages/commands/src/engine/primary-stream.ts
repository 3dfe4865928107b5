// The stream of the primary. Its commands run whatever the role of this server is, are not routed, and get no reply. A command that
// fails is reported to the replication port, which ends the stream: with the command left out, the data would differ from the primary's.

import { type Command, CommandFlag } from '@slotmesh/command-table';
import type { Arguments } from '@slotmesh/resp';
import { ArgumentQueue } from '../bytes/argument-queue.ts';
import { latin1 } from '../bytes/bytes.ts';
import { NOT_SAVED, notAppended } from '../data/errors.ts';
import type { Session } from '../sessions/session.ts';
import type { Transaction } from '../sessions/transaction.ts';
import type { Calls } from './call.ts';
import type { ServerState } from './server-state.ts';
import { slotFlushesOf } from './slot-flushes.ts';
import { isEvictionHint, unknownCommandText } from './unknown-command.ts';

/** What an error begins with. */
const MINUS = 0x2d;
const NEED_NO_DATABASE: ReadonlySet<string> = new Set(['ping', 'replconf', 'select']);

export class PrimaryStream {
  readonly #server: ServerState;
  readonly #calls: Calls;
  /** A proxy's write can be a transaction with its receipt, so the memory of transactions is used again. */
  readonly #queue = new ArgumentQueue();

  constructor(server: ServerState, calls: Calls) {
    this.#server = server;
    this.#calls = calls;
  }

  /** `session` is that of the link to the primary. */
  execute(session: Session, args: Arguments): void {
    const server = this.#server;
    const { names, tracking, keyspace, outsideCounters } = server;
    const command = names.forStreams.resolve(args);
    const { transaction } = session;
    const { changeCount } = keyspace;
    const { streamErrors } = outsideCounters;
    session.lastCommandAtMs = server.nowMs;
    session.lastCommand = command === null ? 'NULL' : command.fullName;
    if (command === null) this.#runUnknown(session, args);
    else if (session.database < server.databases.length) this.#run(session, command, args);
    else this.#runWithoutDatabase(session, command, args);
    if (
      outsideCounters.streamErrors !== streamErrors &&
      (keyspace.changeCount !== changeCount || hasWritten(transaction))
    ) {
      server.replication?.streamTorn?.();
      // Blocked clients would be served from the part that has run.
      server.waiting.roleChanged(null);
    }
    if (transaction === null) session.transaction?.reuse(this.#queue);
    else if (session.transaction === null) this.#queue.clear();
    if (tracking.isActive) tracking.flush();
    session.reply.truncate(0);
  }

  /** A write and the note with its receipt, as one unit. A write that fails gets no receipt. */
  executeWithReceipt(session: Session, args: Arguments, note: Arguments): void {
    const { outsideCounters, receipts, ports } = this.#server;
    const { streamErrors } = outsideCounters;
    const calls = this.#calls;
    calls.receiptNote = ports.cluster === null ? null : note;
    try {
      this.execute(session, args);
      if (calls.receiptNote === null || outsideCounters.streamErrors !== streamErrors) return;
      receipts.table.apply(note.buffer, note.starts[1], note.ends[1]);
    } finally {
      calls.receiptNote = null;
    }
  }

  #run(session: Session, command: Command, args: Arguments): void {
    const server = this.#server;
    const { flags, fullName } = command;
    const diskRefusal = (flags & CommandFlag.write) !== 0 ? this.#diskRefusal : null;
    if (!command.accepts(args.count)) {
      const text = `ERR wrong number of arguments for '${fullName}' command`;
      server.streamFailed(session, fullName, text);
    } else if (session.transaction !== null && fullName === 'multi') {
      server.streamFailed(session, fullName, 'ERR MULTI calls can not be nested');
    } else if (diskRefusal !== null) {
      server.streamFailed(session, fullName, diskRefusal);
    } else if (session.transaction !== null && (flags & CommandFlag.inTransaction) === 0) {
      session.transaction.add(command, args);
    } else if ((flags & CommandFlag.script) !== 0) {
      this.#runScript(session, command, args);
    } else {
      this.#calls.call(session, command, args);
    }
  }

  /** A snapshot may leave the stream in a database that this server does not have. That does no harm if a SELECT precedes the next write. */
  #runWithoutDatabase(session: Session, command: Command, args: Arguments): void {
    const { database } = session;
    const { fullName } = command;
    if (!NEED_NO_DATABASE.has(fullName)) {
      this.#server.streamFailed(session, fullName, `ERR there is no database ${database}`);
      return;
    }
    session.database = 0;
    this.#run(session, command, args);
    if (fullName !== 'select') session.database = database;
  }

  /** Why writes may not be applied, unless `replica-ignore-disk-write-errors` says so; null if they may. */
  get #diskRefusal(): string | null {
    const { settings } = this.#server;
    const { isUnsaved, fileFailure } = this.#server.availability;
    if (settings.replicaIgnoresUnsaved) return null;
    if (isUnsaved && settings.stopsWritesUnsaved) return NOT_SAVED;
    return fileFailure === null ? null : notAppended(fileFailure);
  }

  /** Primaries before Redis 7 may send scripts. An error of a script is seen only in its reply. */
  #runScript(session: Session, command: Command, args: Arguments): void {
    const { outsideCounters } = this.#server;
    const { streamErrors } = outsideCounters;
    this.#calls.call(session, command, args);
    if (outsideCounters.streamErrors !== streamErrors) return;
    const error = session.reply.read((bytes, start, end) =>
      end > start && bytes[start] === MINUS ? latin1(bytes, start + 1, end - 2) : null,
    );
    if (error !== null) this.#server.streamFailed(session, command.fullName, error);
  }

  #runUnknown(session: Session, args: Arguments): void {
    if (isEvictionHint(args)) return;
    const { names, ports } = this.#server;
    const table = names.forStreams;
    const flushes = ports.cluster === null ? null : slotFlushesOf(args);
    if (flushes === null) this.#server.streamFailed(session, null, unknownCommandText(table, args));
    else for (const flush of flushes) this.#run(session, table.resolve(flush)!, flush);
  }
}

/** Whether a write has run before the command that failed. The keyspace does not count all of them: FUNCTION LOAD, for one. */
function hasWritten(transaction: Transaction | null): boolean {
  if (transaction === null) return false;
  let count = 0;
  return transaction.some(
    ({ flags }) => count++ < transaction.doneCount && (flags & CommandFlag.write) !== 0,
  );
}
