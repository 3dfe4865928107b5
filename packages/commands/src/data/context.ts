// Hot path: what a command of a data type sees; bench in bench/execute.bench.ts.
//
// It has its database and the time, and it reports its changes, errors and waits here. It cannot reach its client or the server.
// Commands that need those get the subclass in engine/context.ts.

import type { Collections } from '@slotmesh/collections';
import type { Command, Family, ServedCommand } from '@slotmesh/command-table';
import { keySlotOfRange } from '@slotmesh/crc16-slots';
import { type Database, VALUE_BYTES_MAX, type ValueKind } from '@slotmesh/keyspace';
import type { MemoryBudget } from '@slotmesh/machine';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { latin1Bytes, latin1Of } from '../bytes/bytes.ts';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import { KeptArguments } from '../bytes/kept-arguments.ts';
import type { Ports } from '../ports/ports.ts';
import { WaitForKeys } from '../services/blocking/waits.ts';
import { KeyEventClass } from '../services/notifications/key-events.ts';
import { Sink } from '../services/propagation/change-feed.ts';
import type { Services } from '../services/services.ts';
import type { Settings } from '../services/settings.ts';
import type { ServerStats } from '../services/statistics/stats.ts';
import type { Session } from '../sessions/session.ts';

/** SET with an expiry is rewritten with its whole value. The buffer for that is kept up to this size, or each would leave garbage. */
const REPLACEMENT_BYTES_MAX: number = 4 * 1024 * 1024;

export { KeyEventClass };

/** Carries a command out and writes exactly one reply. */
export type DataHandler = (context: DataContext, args: Arguments, reply: ReplyWriter) => void;

type HelpOf<Name extends Family> = Extract<ServedCommand<Name>, `${string}|help`>;

/**
 * The handlers of a family by the full names of its commands. The compiler finds a command without a handler, and a name
 * that the command table does not have. HELP is written from the table, unless the family has a handler for it.
 */
export type DataHandlers<Name extends Family, Handler = DataHandler> = Readonly<
  Record<Exclude<ServedCommand<Name>, HelpOf<Name>>, Handler> &
    Partial<Record<HelpOf<Name>, Handler>>
>;

/** For a type whose elements expire. They are also deleted between commands, where there is no context. */
export interface ElementExpiry {
  readonly collections: Collections;
  /** Whether a command deletes the expired elements that it meets. Otherwise it hides them. */
  readonly deletesElements: boolean;
  /** Reports deleted elements. `removal` repeats that at replicas; `isEmpty`: the key has been deleted with them. */
  elementsExpired(
    database: Database,
    key: Uint8Array,
    change: { count: number; removal: Arguments; event: string; isEmpty: boolean },
  ): void;
}

/** The parts of the server that a context reports to. */
interface ContextParts extends Services {
  readonly dataset: ElementExpiry;
}

const CR = 0x0d;
const LF = 0x0a;
const SPACE = 0x20;

export class DataContext {
  protected readonly server: ContextParts;
  protected session!: Session;
  /** Open the values that `database` finds. */
  readonly collections: Collections;
  readonly settings: Omit<Settings, 'read'>;
  readonly stats: Pick<
    ServerStats,
    'keyspaceHits' | 'keyspaceMisses' | 'outdatedKeys' | 'expiredFields'
  >;
  /** Limits what grows on the JavaScript heap. */
  readonly budget: MemoryBudget;
  /** The command runs inside another one, such as EXEC: it may not block its client. */
  readonly isInner: boolean;

  command!: Command;
  database!: Database;
  /** The slot of the command's keys in cluster mode, else 0. It is -1 if they are in several slots: see {@link slotOf}. */
  slot = 0;
  /** Wall clock, Unix milliseconds, one value for the whole command. */
  nowMs = 0;
  /** The command has changed something that replicas must be told. */
  dirty = false;
  /** The command has answered with an error. */
  failed = false;
  /** Replicas get {@link replacement} instead of the command. */
  isReplaced = false;
  readonly replacement: CommandBuffer = new CommandBuffer(REPLACEMENT_BYTES_MAX);

  constructor(server: ContextParts, isInner: boolean) {
    this.server = server;
    this.collections = server.keyspace.collections;
    this.settings = server.settings;
    this.stats = server.stats;
    this.budget = server.budget;
    this.isInner = isInner;
  }

  get random(): Ports['random'] {
    return this.server.ports.random;
  }

  /** Null outside of a cluster. @internal */
  get clusterRole(): 'primary' | 'replica' | null {
    const { ports, availability } = this.server;
    if (ports.cluster === null) return null;
    return availability.isReplica ? 'replica' : 'primary';
  }

  get expiry(): ElementExpiry {
    return this.server.dataset;
  }

  /** Where the keyspace keeps the key of argument `i`. A command that may have several keys must use this in place of {@link slot}. */
  slotOf(args: Arguments, i: number): number {
    const { slot } = this;
    return slot >= 0 ? slot : keySlotOfRange(args.buffer, args.starts[i], args.ends[i]);
  }

  // ---- where the command comes from ------------------------------------------------------------------------------

  /** The command comes from the primary or from an append-only file. It has passed the limits of the server that first ran it. */
  get isFromPrimary(): boolean {
    return this.session.isPrimaryLink;
  }

  /** As {@link isFromPrimary}, or the command comes from the source of an atomic migration. */
  get isFromNode(): boolean {
    return this.session.isPrimaryLink || this.session.migrationLink === 'import';
  }

  /** As {@link isFromPrimary}, and Redis or Valkey may have run it first. @internal */
  get isFromOtherMake(): boolean {
    return this.session.isPrimaryLink && !this.session.isFromSlotmesh;
  }

  /** The client expects Upstash's variant of the command. Replicas and files do not, so they must get its effect. @internal */
  get isUpstash(): boolean {
    return this.session.isUpstash;
  }

  /** A client of a replica has sent the command. */
  get isAtReplica(): boolean {
    return this.server.availability.isReplica && !this.isFromPrimary;
  }

  /**
   * The command repeats a change that another server has made: the primary, or the node that slots move from. Expired keys are there until
   * that server deletes them.
   */
  get isReplayed(): boolean {
    return this.server.keyspace.expiredKeys === 'keep';
  }

  /** Whether an expiry in the past deletes its key at once. */
  get deletesExpired(): boolean {
    return !this.server.availability.isReplica && !this.settings.isImporting && !this.isReplayed;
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

  /** As {@link changed}, for a change that has no notification. */
  touched({ buffer, starts, ends }: Arguments, i: number): void {
    this.dirty = true;
    const { server, session } = this;
    if (!server.keyEvents.isObserved) return;
    server.keyEvents.touched(session.database, buffer, starts[i], ends[i], session);
  }

  /** The value of argument `i` has changed in a way that watching and tracking clients do not notice. A migration has to. */
  touchedQuietly({ buffer, starts, ends }: Arguments, i: number): void {
    const { keyEvents } = this.server;
    if (!keyEvents.isObserved) return;
    keyEvents.touchedQuietly(this.session.database, buffer, starts[i], ends[i]);
  }

  /** The key of argument `i` is about to be written, and may be new. */
  creating(args: Arguments, i: number): void {
    const { keyEvents, feed } = this.server;
    if (!keyEvents.isObserved && !feed.isActive) return;
    const isNotified = (keyEvents.classes & KeyEventClass.created) !== 0;
    // Looking the key up deletes an expired key first, so that its event precedes the new key's.
    if (!isNotified && this.database.expiringCount === 0) return;
    const { buffer, starts, ends } = args;
    const exists = this.database.find(this.slotOf(args, i), buffer, starts[i], ends[i], this.nowMs);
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
    return this.isFromNode ? VALUE_BYTES_MAX : this.settings.stringBytesMax;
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

  /**
   * Sends the command of {@link propagateAs} at once, so that another one can follow. Call it after the `changed` that belongs to it.
   * Commands and options of newer servers go as several plain commands, because a replica may be a Redis 7.0.
   */
  sendReplacement(): void {
    this.propagate(this.replacement);
    this.dirty = false;
  }

  /** Sends a further command at once. Replicas execute all that one command sends as one transaction. */
  propagate(command: Arguments): void {
    this.server.propagation.add(this.session.database, command, false);
  }

  /** As {@link propagate}, for what follows from an expiry. A script cannot keep that from the replicas. */
  propagateExpiry(command: Arguments): void {
    this.server.propagation.without(this.session.database, command, false);
  }

  /** Whether a migration repeats the changes of large values. Only then does it need {@link propagateToMigration}. */
  get isFollowed(): boolean {
    return this.server.feed.hasListeners;
  }

  /** As {@link propagate}, for migrations alone. */
  propagateToMigration(command: Arguments): void {
    this.server.propagation.add(this.session.database, command, false, Sink.migration);
  }

  // ---- waiting ---------------------------------------------------------------------------------------------------

  /**
   * Blocks the client until one of the keys of arguments `first` to `last` holds a value of a kind. Then `args`, which are
   * those of the command or have been completed by it, run again. The handler writes nothing. It may not
   * call this inside another command. With `wakesOnRemoval` they also run again if a key loses such a value.
   * They run again at `retryAtMs` in any case.
   */
  blockOnKeys(
    args: Arguments,
    first: number,
    last: number,
    valueKind: ValueKind,
    deadlineMs: number,
    wakesOnRemoval = false,
    retryAtMs: number = Number.POSITIVE_INFINITY,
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
    wait.retryAtMs = retryAtMs;
    server.waiting.block(session, wait);
    server.keyEvents.update();
  }

  /** Clients that wait for the key of argument `i` try again. {@link changed} includes this. */
  wakeClients(args: Arguments, i: number): void {
    this.server.waiting.keyChanged(this.session.database, latin1Of(args, i));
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
