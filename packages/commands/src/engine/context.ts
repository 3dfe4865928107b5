// What a handler works with: the call of one command. Calls that run inside one another have a context each, so that an inner
// command neither sees nor changes the state of the outer one. Contexts are used again (call.ts): a command allocates none.

import type { Command } from '@slotmesh/command-table';
import {
  type Database,
  type ExpiredKeys,
  VALUE_BYTES_MAX,
  type ValueKind,
} from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { latin1Bytes } from '../bytes/bytes.ts';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import { KeptArguments } from '../bytes/kept-arguments.ts';
import { FailedOrderError } from '../data/errors.ts';
import {
  UNTIL_SCRIPT_GOES_ON,
  WaitForKeys,
  WaitForRemainingReplicas,
} from '../services/blocking/waits.ts';
import { KeyEventClass } from '../services/notifications/key-events.ts';
import { Sink } from '../services/propagation/change-feed.ts';
import type { Session } from '../sessions/session.ts';
import type { Gate } from './gate.ts';
import type { ServerState } from './server-state.ts';

interface ReplicateFirst {
  readonly deadlineMs: number;
  readonly refusal: string;
  readonly ended: () => void;
  readonly obstacle?: () => string | null;
}

const CR = 0x0d;
const LF = 0x0a;
const SPACE = 0x20;

/** Runs commands. */
export interface CommandCaller {
  readonly gate: Gate;
  /**
   * Runs a command that may run, in a context of its own. Its reply is written to `session.reply`. `slot` is that of its keys, -1 = not
   * known yet.
   */
  call(session: Session, command: Command, args: Arguments, slot?: number): void;
  /** Runs the command of a blocked client again. */
  callAgain(session: Session, command: Command, args: Arguments): void;
}

export class CommandContext {
  readonly server: ServerState;
  /** To be asked before a command runs inside this one. */
  readonly gate: Gate;
  readonly #caller: CommandCaller;
  /** The command runs inside another one, such as EXEC: it may not block its client. */
  readonly isInner: boolean;

  session!: Session;
  command!: Command;
  database!: Database;
  /** The slot of the command's keys in cluster mode, else 0: where the keyspace keeps them. */
  slot = 0;
  /** Wall clock, Unix milliseconds, one value for the whole command. */
  nowMs = 0;
  /** The command has changed something that replicas must be told. */
  dirty = false;
  /** The command has answered with an error. */
  failed = false;
  /** The command runs again, because what its client waited for has happened. */
  isRepeated = false;
  /** Replicas get {@link replacement} instead of the command. */
  isReplaced = false;
  readonly replacement: CommandBuffer = new CommandBuffer();

  constructor(server: ServerState, caller: CommandCaller, isInner: boolean) {
    this.server = server;
    this.gate = caller.gate;
    this.#caller = caller;
    this.isInner = isInner;
  }

  /**
   * Runs a command inside this one. Its reply follows what this command has written, if it runs for the same session. `slot` is that of
   * its keys, -1 = not known yet.
   */
  call(session: Session, command: Command, args: Arguments, slot = -1): void {
    this.#caller.call(session, command, args, slot);
  }

  /** Shows the command to monitors before what runs inside it. For commands with the flag `skipMonitor`. */
  showToMonitors(args: Arguments): void {
    const { observer, ports } = this.server;
    if (observer.monitors.size === 0) return;
    observer.monitors.show(this.session, this.command.fullName, args, ports.clock.wallUs());
  }

  // ---- what a handler tells about its keys -----------------------------------------------------------------------

  /** The value or expiry of the key of argument `i` has changed; `event` is the name of the notification. */
  changed(args: Arguments, i: number, kind: number, event: string): void {
    this.dirty = true;
    const { keyEvents } = this.server;
    if (!keyEvents.isObserved) return;
    const { buffer, starts, ends } = args;
    const { session } = this;
    keyEvents.touched(session.database, buffer, starts[i], ends[i], session);
    keyEvents.publish(session.database, buffer, starts[i], ends[i], kind, event);
  }

  /** A further notification of a change that was passed to {@link changed}. */
  noted(args: Arguments, i: number, kind: number, event: string): void {
    const { keyEvents } = this.server;
    if (!keyEvents.isObserved) return;
    const { buffer, starts, ends } = args;
    keyEvents.publish(this.session.database, buffer, starts[i], ends[i], kind, event);
  }

  /** The key of argument `i` is about to be written, and may be new. */
  creating(args: Arguments, i: number): void {
    const { keyEvents, feed } = this.server;
    if (!keyEvents.isObserved && !feed.isActive) return;
    const isNotified = (keyEvents.classes & KeyEventClass.created) !== 0;
    // Looking the key up deletes an expired key first, so that its event precedes the new key's.
    if (!isNotified && this.database.expiringCount === 0) return;
    const { buffer, starts, ends } = args;
    const exists = this.database.find(this.slot, buffer, starts[i], ends[i], this.nowMs);
    if (!exists && isNotified) this.noted(args, i, KeyEventClass.created, 'new');
  }

  /** The command wanted to read the key of argument `i`, which does not exist. */
  missed(args: Arguments, i: number): void {
    if ((this.server.keyEvents.classes & KeyEventClass.missed) !== 0) {
      this.noted(args, i, KeyEventClass.missed, 'keymiss');
    }
  }

  /** The longest string that the command may create. The primary has checked its commands against its own limit. */
  get stringBytesMax(): number {
    const { isPrimaryLink, migrationLink } = this.session;
    const isFromNode = isPrimaryLink || migrationLink === 'import';
    return isFromNode ? VALUE_BYTES_MAX : this.server.settings.stringBytesMax;
  }

  // ---- what replicas are told ------------------------------------------------------------------------------------

  /** Changes are sent to replicas or to the append-only file. Only then need a handler say how. */
  get isPropagated(): boolean {
    return this.server.feed.isActive;
  }

  /**
   * Replicas get another command instead of this one. The caller completes it, and has made its change by then. For commands
   * that would do something else at another time or on another server.
   */
  propagateAs(name: string): CommandBuffer {
    this.isReplaced = true;
    return this.replacement.begin(name);
  }

  /** As {@link propagateAs}, beginning with the first `count` arguments of the command itself. */
  propagateStart(args: Arguments, count: number): CommandBuffer {
    this.isReplaced = true;
    const command = this.replacement.clear();
    for (let i = 0; i < count; i++) command.argument(args, i);
    return command;
  }

  // ---- waiting ---------------------------------------------------------------------------------------------------

  /**
   * Blocks the client until one of the keys of arguments `first` to `last` holds a value of a kind. Then `args`, which are
   * those of the command or have been completed by it, run again. The handler writes nothing. It may not
   * call this inside another command. With `wakesOnRemoval` they also run again if a key loses such a value.
   */
  blockOnKeys(
    args: Arguments,
    first: number,
    last: number,
    valueKind: ValueKind,
    deadlineMs: number,
    wakesOnRemoval = false,
  ): void {
    const { session, command, server } = this;
    const { database } = session;
    const bytes = server.waiting.awaitedKeys.table.growthBytes(
      session,
      database,
      args,
      first,
      last,
    );
    const refusal = server.clientBudget.refusal(
      session,
      bytes,
      'the keys of this blocking command',
    );
    if (refusal !== null) {
      this.error(refusal);
      return;
    }
    const wait = new WaitForKeys({
      ...{ deadlineMs, valueKind, wakesOnRemoval, command, database, slot: this.slot },
      ...{ args: new KeptArguments(args), firstKey: first, lastKey: last },
    });
    server.waiting.block(session, wait);
    server.keyEvents.update();
  }

  /** Blocks the client until the script that it runs goes on. Then the command runs again. The handler may have written a part of its reply. */
  waitForScript(): void {
    this.server.waiting.block(this.session, UNTIL_SCRIPT_GOES_ON);
  }

  /** Runs a command inside this one again, because what it waited for has happened. */
  callAgain(session: Session, command: Command, args: Arguments): void {
    this.#caller.callAgain(session, command, args);
  }

  /**
   * Sends the command to the replicas and blocks the client. The command runs again when `count` replicas have it, or all that are left,
   * or when this node has become a replica. If they do not acknowledge it in time, the client gets `refusal`.
   * `ended` is called afterwards, and if the client has gone meanwhile. `obstacle` returns why it must not run any more, or null.
   */
  replicateFirst(
    args: Arguments,
    count: number,
    { deadlineMs, refusal, ended, obstacle }: ReplicateFirst,
  ): void {
    const { server, session, command } = this;
    const { replication, feed, stats } = server;
    feed.send(Sink.replicas, session.database, args);
    const kept = new KeptArguments(args);
    const wait = new WaitForRemainingReplicas(replication, {
      ...{ offset: replication?.offset ?? 0, count, deadlineMs, ended },
      answer: (reply) => {
        const error = wait.isOver ? (obstacle?.() ?? null) : refusal;
        if (error === null) {
          this.#caller.callAgain(session, command, kept);
          return;
        }
        stats.countError(error);
        reply.error(error);
      },
    });
    server.waiting.block(session, wait);
    replication?.requestAcks();
  }

  // ---- looking at keys in another way ----------------------------------------------------------------------------

  /**
   * The command repeats a change that another server has made: the primary, or the node that slots move from. Expired keys are there until
   * that server deletes them.
   */
  get isReplayed(): boolean {
    return this.server.keyspace.expiredKeys === 'keep';
  }

  /** Whether an expiry in the past deletes its key at once. */
  get deletesExpired(): boolean {
    return !this.server.isReplica && !this.server.settings.isImporting && !this.isReplayed;
  }

  /** Runs `look` while expired keys are treated in another way. If it throws, `call` restores the mode. */
  withExpired<T>(mode: ExpiredKeys, look: () => T): T {
    const { keyspace } = this.server;
    const before = keyspace.expiredKeys;
    keyspace.expiredKeys = mode;
    const result = look();
    keyspace.expiredKeys = before;
    return result;
  }

  /** Runs `walk`, which meets keys of any slot. The expired ones have nothing in common, so replicas get no transaction of their deletions. */
  walkingKeys<T>(walk: () => T): T {
    this.server.isWalkingKeys = !this.isInner;
    try {
      return walk();
    } finally {
      this.server.isWalkingKeys = false;
    }
  }

  /** Runs `look` while keys that are found do not count as accessed. If it throws, `call` restores the mode. */
  withoutTouch<T>(look: () => T): T {
    const { database } = this;
    const before = database.touchOnFind;
    database.touchOnFind = false;
    const result = look();
    database.touchOnFind = before;
    return result;
  }

  /**
   * Runs `order`, which changes the state that the rules of the cluster or of replication keep. If it throws, that state may
   * be half changed, and the process has to end.
   */
  ordering<T>(order: () => T): T {
    try {
      return order();
    } catch (error) {
      throw new FailedOrderError(error);
    }
  }

  // ---- errors ----------------------------------------------------------------------------------------------------

  /** Answers with an error: `text` begins with its code, such as `ERR`; characters are bytes (latin1). */
  error(text: string): void {
    this.failed = true;
    const { session, server } = this;
    if (session.isPrimaryLink) server.streamFailed(session, this.command.fullName, text);
    else server.stats.countError(text);
    writeError(session.reply, text);
  }

  /** "wrong number of arguments", for what the arity in the table cannot say. */
  arityError(): void {
    this.error(`ERR wrong number of arguments for '${this.command.fullName}' command`);
  }

  /** For a subcommand that does not exist in this form; `word` is the subcommand as the client wrote it. */
  subcommandError(word: string): void {
    const parent = this.command.parent ?? this.command;
    this.error(
      `ERR unknown subcommand or wrong number of arguments for '${word}'. ` +
        `Try ${parent.facts.name.toUpperCase()} HELP.`,
    );
  }
}

/**
 * Input that an error echoes may hold any bytes. They go out as they came, except that line ends become blanks: otherwise a
 * client could smuggle a reply of its own into the stream.
 */
export function writeError(reply: ReplyWriter, text: string): void {
  let isAscii = true;
  for (let i = 0; i < text.length && isAscii; i++) isAscii = text.charCodeAt(i) < 0x80;
  if (isAscii) {
    reply.error(text);
    return;
  }
  const line = latin1Bytes(`-${text}\r\n`);
  for (let i = 1; i < line.length - 2; i++) if (line[i] === CR || line[i] === LF) line[i] = SPACE;
  reply.raw(line);
}
