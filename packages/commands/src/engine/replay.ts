// Hot path while an append-only file is loaded: executes its commands; bench in apps/node/bench/append-only.bench.ts.
//
// They run as the stream of a primary does: without routing or any other check, and with expired keys in place, because a later command
// may need them. But a command that fails ends nothing, and neither a client nor a sink learns of any change.

import { type Command, CommandFlag } from '@slotmesh/command-table';
import { isReceiptNote, isTimeNote } from '@slotmesh/command-table/internal';
import type { Arguments } from '@slotmesh/resp';
import { ArgumentQueue, QueueReader } from '../bytes/argument-queue.ts';
import { latin1, latin1Of } from '../bytes/bytes.ts';
import { COMMAND_FAILED, DATABASE_FULL } from '../data/errors.ts';
import { importsOfNote } from '../dataset/import-notes.ts';
import { innerSession } from '../sessions/inner-session.ts';
import { CommandBatch } from './batch.ts';
import type { Calls } from './call.ts';
import type { LookAhead } from './look-ahead.ts';
import type { ServerState } from './server-state.ts';
import { slotFlushesOf } from './slot-flushes.ts';
import { isEvictionHint, unknownCommandText } from './unknown-command.ts';

/**
 * `failed`: the command has answered with an error such as WRONGTYPE, as it would on any server. Loading may continue. `unknown`: this
 * server cannot do what the command asks for: it lacks the command, an option, the database or the room. Continuing would lose a write.
 */
type ReplayOutcome = 'ok' | 'failed' | 'unknown';

/** Reads a file, and has the arguments of its last command. The bytes of earlier commands stay in place during `Replay.apply`. */
export interface ReplaySource extends Arguments {
  /** Where the last entry begins in the file. */
  readonly entryStart: number;
  /** Null: there is no complete entry left. */
  next(): 'command' | 'comment' | null;
}

/** Called for a command that was not applied, with its position in the file. For a transaction that is the position of EXEC. */
type NotApplied = (outcome: 'failed' | 'unknown', position: number) => void;

/**
 * Executes the commands of append-only files, in as many turns as the caller likes. Until {@link close}, no key expires or is evicted,
 * and nothing is fed to replicas or to the file. Commands that change no data, such as PING and PUBLISH, are skipped.
 */
export interface Replay {
  /** The error of the last command that was not `ok`, with the command's name. A character per byte. */
  readonly lastError: string;
  /** How many commands have failed. Each one in a transaction counts. */
  readonly failedCount: number;
  /** A script has run for long. Call {@link apply} again in a later turn, before the source gets more bytes. */
  readonly isPaused: boolean;
  /** Executes all complete commands of the source, or until a script pauses. Those after MULTI run at EXEC. `notApplied` may throw to stop it. */
  apply(source: ReplaySource, notApplied: NotApplied): void;
  /** The next file begins: in database 0, and without an open transaction. */
  nextFile(): void;
  /** Drops an open transaction, and returns the server to normal. */
  close(): void;
}

/** What an error begins with. */
const MINUS = 0x2d;
const CHANGES = CommandFlag.write | CommandFlag.script;
/** They matter although they lack the flag `write`. */
const ALSO_RUN: ReadonlySet<string> = new Set([
  'select',
  'echo',
  'pfcount',
  'script|load',
  'script|flush',
  'cluster|syncslots',
]);
/** Errors that are caused by the words of a command, and not by the data that it meets. */
const NOT_UNDERSTOOD =
  /^ERR (syntax error|unknown|unsupported|unrecognized|wrong number of arg|invalid stream ID|DB index|DUMP payload|bad data format|the extension \S+ has failed)|lacks the type|not allowed in cluster mode|cluster support disabled/i;

interface PausedScript {
  readonly command: Command;
  readonly args: Arguments;
  readonly nowMs: number;
}

export class FileReplay implements Replay {
  lastError = '';
  failedCount = 0;
  readonly #server: ServerState;
  readonly #calls: Calls;
  readonly #lookAhead: LookAhead;
  readonly #session = innerSession('aof', true);
  readonly #batch = new CommandBatch();
  /** Where each command of the batch begins in the file. */
  readonly #positions = new Float64Array(this.#batch.commands.length);
  /** How many commands of the batch have begun. */
  #begunCount = 0;
  #queue: ArgumentQueue | null = null;
  /** Each write of a proxy is a transaction with its receipt, so the memory of transactions is used again. */
  readonly #spareQueue = new ArgumentQueue();
  readonly #spareReader = new QueueReader();
  /** What is left of the transaction whose EXEC was the last command. */
  #committed: QueueReader | null = null;
  #paused: PausedScript | null = null;

  constructor(server: ServerState, calls: Calls, lookAhead: LookAhead) {
    this.#server = server;
    this.#calls = calls;
    this.#lookAhead = lookAhead;
    server.availability.setReplaying(this.#session);
  }

  get isPaused(): boolean {
    return this.#paused !== null;
  }

  apply(source: ReplaySource, notApplied: NotApplied): void {
    const server = this.#server;
    server.nowMs = this.#paused?.nowMs ?? server.ports.clock.wallMs();
    do {
      const outcome = this.#step(source);
      if (outcome === null) return;
      if (outcome !== 'ok') notApplied(outcome, this.#positions[this.#begunCount - 1]);
    } while (this.#paused === null);
  }

  /** Runs the next command, or the next part of a script. Null if there is none. */
  #step(source: ReplaySource): ReplayOutcome | null {
    if (this.#paused !== null) return this.#continueScript(this.#paused);
    if (this.#committed?.next()) return this.#applyEach([this.#committed]);
    this.#committed = null;
    if (this.#begunCount === this.#batch.size && !this.#readBatch(source)) return null;
    const pending = this.#batch.commands[this.#begunCount++];
    return this.#apply(pending.command, pending, pending.slot);
  }

  /** Commands are read ahead, so that the memory of their keys is fetched together. False if there is none. */
  #readBatch(source: ReplaySource): boolean {
    const batch = this.#batch;
    batch.size = 0;
    this.#begunCount = 0;
    while (batch.size < batch.commands.length) {
      const entry = source.next();
      if (entry === null) break;
      if (entry === 'comment') continue;
      this.#positions[batch.size] = source.entryStart;
      batch.add(source);
    }
    if (batch.size > 0)
      this.#lookAhead.prepare(this.#session, batch, this.#server.names.forStreams);
    return batch.size > 0;
  }

  #knows(command: Command | null, args: Arguments): boolean {
    if (command === null ? slotFlushesOf(args) !== null : command.accepts(args.count)) return true;
    if (command === null && isEvictionHint(args)) return true;
    this.lastError =
      command === null
        ? unknownCommandText(this.#server.names.forStreams, args)
        : `ERR wrong number of arguments for '${command.fullName}' command`;
    return false;
  }

  /** `slot` is that of the command's keys, -1 = not known. */
  #apply(command: Command | null, args: Arguments, slot: number): ReplayOutcome {
    if (!this.#knows(command, args)) return 'unknown';
    if (command !== null && (command.flags & CommandFlag.inTransaction) !== 0) {
      return this.#frame(command);
    }
    if (this.#queue !== null) {
      this.#queue.add(args);
      return 'ok';
    }
    if (command === null) return this.#applyEach(slotFlushesOf(args) ?? []);
    if (command.fullName === 'echo' && !isReceiptNote(args) && !isTimeNote(args))
      this.#readNote(args);
    // Only our files have SELECT in lower case.
    if (command.fullName === 'select')
      this.#session.isFromSlotmesh = latin1Of(args, 0) === 'select';
    const matters = (command.flags & CHANGES) !== 0 || ALSO_RUN.has(command.fullName);
    return matters ? this.#run(command, args, slot) : 'ok';
  }

  #readNote(args: Arguments): void {
    const imports = importsOfNote(args);
    if (imports !== null) this.#server.moves.shardImports.replace(imports);
  }

  #frame({ fullName }: Command): ReplayOutcome {
    const queue = this.#queue;
    if (fullName === 'multi') {
      if (queue !== null) return this.#fail(fullName, 'ERR MULTI calls can not be nested');
      this.#spareQueue.clear();
      this.#queue = this.#spareQueue;
    } else if (fullName === 'exec') {
      if (queue === null) return this.#fail(fullName, 'ERR EXEC without MULTI');
      this.#queue = null;
      this.#committed = queue.read(this.#spareReader);
    } else if (fullName === 'discard') this.#queue = null;
    return 'ok';
  }

  #applyEach(commands: Iterable<Arguments>): ReplayOutcome {
    const { failedCount } = this;
    for (const args of commands) {
      if (this.#apply(this.#server.names.forStreams.resolve(args), args, -1) === 'unknown')
        return 'unknown';
    }
    return this.failedCount === failedCount ? 'ok' : 'failed';
  }

  #run(command: Command, args: Arguments, slot: number): ReplayOutcome {
    return this.#ended(command, args, this.#calls.replay(this.#session, command, args, slot));
  }

  #continueScript({ command, args }: PausedScript): ReplayOutcome {
    this.#paused = null;
    this.#calls.callAgain(this.#session, command, args);
    if (!this.#server.availability.isBusy) this.#server.availability.runIdleTasks();
    return this.#ended(command, args, false);
  }

  #ended(command: Command, args: Arguments, hasFailed: boolean): ReplayOutcome {
    const server = this.#server;
    const session = this.#session;
    const { reply } = session;
    if (session.waitsFor !== null) server.waiting.cancel(session);
    if (server.availability.isBusy) {
      this.#paused = { command, args, nowMs: server.nowMs };
      return 'ok';
    }
    // The error of a script is seen only in its reply.
    const mayHaveFailed = hasFailed || (command.flags & CommandFlag.script) !== 0;
    const error = mayHaveFailed ? reply.read(errorIn) : null;
    reply.truncate(0);
    return error === null ? 'ok' : this.#fail(command.fullName, error);
  }

  #fail(name: string, error: string): ReplayOutcome {
    this.lastError = `'${name}' has failed: ${error}`;
    if (losesWrite(name, error)) return 'unknown';
    this.failedCount++;
    return 'failed';
  }

  nextFile(): void {
    this.#session.database = 0;
    this.#queue = null;
  }

  close(): void {
    this.#queue = null;
    if (this.#server.availability.replaySession === this.#session)
      this.#server.availability.setReplaying(null);
  }
}

/** Whether the server that wrote the command would have executed it. */
function losesWrite(name: string, error: string): boolean {
  if (name === 'cluster|import' || name === 'slotmesh.patch') return true;
  if (name === 'function|load' || name === 'function|restore') return !/already exists/.test(error);
  return [DATABASE_FULL, COMMAND_FAILED].includes(error) || NOT_UNDERSTOOD.test(error);
}

function errorIn(bytes: Uint8Array, start: number, end: number): string | null {
  return end > start && bytes[start] === MINUS ? latin1(bytes, start + 1, end - 2) : null;
}
