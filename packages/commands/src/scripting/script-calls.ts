// Hot path: `redis.call` and `redis.pcall`. The commands of a script run by the same `call` as all others, in a session of their own. The gate
// (engine/gate.ts) decides which of them may run.

import { type Command, CommandFlag } from '@slotmesh/command-table';
import {
  LuaError,
  type LuaFunction,
  type LuaTable,
  type LuaValue,
  memoryTaken,
} from '@slotmesh/lua';
import type { Arguments } from '@slotmesh/resp';
import { latin1Bytes } from '../bytes/bytes.ts';
import { writeError } from '../data/context.ts';
import type { PendingCommand } from '../engine/batch.ts';
import type { CommandContext } from '../engine/context.ts';
import type { ServerState } from '../engine/server-state.ts';
import { ScriptRights } from '../engine/unit.ts';
import { unknownCommandText } from '../engine/unknown-command.ts';
import { DENIED_IN_SCRIPT } from '../services/access.ts';
import { Sink } from '../services/propagation/change-feed.ts';
import { innerSession } from '../sessions/inner-session.ts';
import type { Session } from '../sessions/session.ts';
import { CallArguments, CallSite } from './call-arguments.ts';
import { ReplyLog } from './reply-log.ts';
import { errorTable, ReplyValues } from './reply-values.ts';
import { ScriptEnd, ScriptPause, ScriptWithdrawal } from './script-ends.ts';
import { ScriptFlag } from './script-flags.ts';

/** Calls between two looks at the clock: a single one may take a millisecond. */
const CALLS_PER_LOOK = 100;
/** A command without the flag `fast` counts as this many calls, because it may walk a large value or all keys. */
const SLOW_CALL_WEIGHT = 25;
/** An ordinary script sees one time, as in Valkey. One that waits for a time, as it can in Redis 7.0, must not block the node for seconds. */
const TIME_STEP_US = 100_000;

const INSPECTIONS: ReadonlySet<string> = new Set(['debug', 'client|list', 'client|info']);

const NOT_RUNNING = 'ERR redis.call/pcall can only be called inside a script invocation';
const NO_ARGUMENTS = 'ERR Please specify at least one argument for this call';
const WRONG_ARGUMENT = 'ERR Command arguments must be strings or integers';
const UNKNOWN = 'ERR Unknown command called from script';
const WRONG_ARITY = 'ERR Wrong number of args calling command from script';
const NOT_ALLOWED = 'ERR This Valkey command is not allowed from script';
const OTHER_WAY =
  'ERR the script was ended: it was slow, began again and took another way than before';

/** How a script was called. */
export interface ScriptStart {
  /** The command is EVAL_RO or the like. */
  readonly isReadOnly: boolean;
  readonly keyCount: number;
}

export class ScriptCalls {
  readonly #server: ServerState;
  /** The commands of all scripts run in it, because only one script runs at a time. */
  readonly session: Session = innerSession('lua');
  /** DEBUG SET-DISABLE-DENY-SCRIPTS. */
  allowsInspection = false;
  readonly #arguments = new CallArguments();
  /** Stands for all places in programs that compute the name of their command. */
  readonly #anySite = new CallSite(null);
  readonly #rights = new ScriptRights();
  readonly #values = new ReplyValues();
  readonly #log: ReplyLog;
  /** Called from time to time. */
  readonly #look: () => void;
  #callsToLook = CALLS_PER_LOOK;

  /** Null while no script runs. */
  #context: CommandContext | null = null;
  #args!: Arguments;
  /** The stream of the primary does not pass the gate. */
  #isObeyed = false;
  /** Something has been done that must not be done again. */
  #hasEffects = false;

  /** The script runs in parts, or must not be paused. Before that, all replies are kept, so that it can begin again in that form. */
  #isInParts = false;
  #isLogged = false;
  #isReplaying = false;
  /** What the paused script had chosen by `redis.set_repl`. */
  #pausedSinks: number = Sink.all;
  /** The commands that were called, as one number, and what it was when the script began again. */
  #trace = 0;
  #expectedTrace = 0;
  /** Where the present reply begins. */
  #replyStart = 0;
  /** What {@link memoryTaken} was before the script. */
  #memoryBefore = 0;
  #timeUs: number | null = null;

  constructor(server: ServerState, look: () => void) {
    this.#server = server;
    this.#look = look;
    this.#log = new ReplyLog(server.budget.limitBytes);
  }

  get isRunning(): boolean {
    return this.#context !== null;
  }

  /** A command that writes has been called, so the script cannot be killed. */
  get hasWritten(): boolean {
    return this.#rights.hasWritten;
  }

  /** What TIME answers, Unix microseconds. The value changes when the script is paused, and after {@link TIME_STEP_US}. */
  get timeUs(): number {
    const nowUs = this.#server.ports.clock.wallUs();
    if (this.#timeUs === null || nowUs - this.#timeUs >= TIME_STEP_US) this.#timeUs = nowUs;
    return this.#timeUs;
  }

  get #hasSlices(): boolean {
    return Number.isFinite(this.#server.ports.server.slowScripts?.sliceMs);
  }

  /** Whether the script can begin again in another form. */
  get mayPause(): boolean {
    return !this.#isInParts;
  }

  /** `redis.set_repl`: the sinks that get what the script changes from now on. A migration has to move the keys as they are. */
  set sinks(sinks: number) {
    this.#server.propagation.sinks = sinks | Sink.migration;
  }

  /** `context` and `args` are those of the command that runs the script, `flags` are `ScriptFlag` bits. */
  begin(context: CommandContext, args: Arguments, flags: number, start: ScriptStart): void {
    const { session: caller } = context;
    const { keyspace, nowMs, settings } = this.#server;
    const { mayEvict } = this.#server.availability;
    const { limitsMemory, wasOutOfMemory } = this.#server.dataset;
    const { isReadOnly, keyCount } = start;
    const isOldStyle = (flags & ScriptFlag.isOldStyle) !== 0;
    this.#context = context;
    this.#args = args;
    this.#memoryBefore = memoryTaken();
    const rights = this.#rights;
    // No key is evicted in the middle of a transaction.
    const isOutOfMemory =
      limitsMemory && mayEvict && (context.isInner ? wasOutOfMemory : !keyspace.ensureRoom(nowMs));
    rights.isReadOnly = isReadOnly || (flags & ScriptFlag.noWrites) !== 0;
    rights.lacksRoom = isOutOfMemory && (flags & ScriptFlag.allowOom) === 0;
    rights.allowsCrossSlot = isOldStyle || (flags & ScriptFlag.allowCrossSlot) !== 0;
    rights.slot = keyCount > 0 ? context.slot : -1;
    rights.hasWritten = false;
    this.#isObeyed = caller.isPrimaryLink;
    this.#hasEffects = false;
    // The stream of the primary is not held up, so its scripts run in one part.
    const isOfStream = this.#isObeyed && caller !== this.#server.availability.replaySession;
    this.#isInParts = isOfStream || (settings.busyThresholdMs <= 0 && !this.#hasSlices);
    this.#isLogged = !this.#isInParts;
    this.#trace = 0;
    const { session } = this;
    session.caller = caller;
    session.database = caller.database;
    // The script keeps these permissions to its end, also if it begins again.
    session.rights = caller.rights;
    session.readonly = caller.readonly;
    session.noTouch = caller.noTouch;
    session.isUpstash = caller.isUpstash;
    session.reply.protocol = 2;
  }

  end(): void {
    const { session } = this;
    this.#context = null;
    this.#timeUs = null;
    this.sinks = Sink.all;
    this.#isReplaying = false;
    this.#log.clear();
    this.#arguments.scriptEnded(memoryTaken() - this.#memoryBefore);
    session.caller = null;
    session.reply.truncate(0);
    session.reply.shrink();
  }

  // ---- scripts that run in parts -----------------------------------------------------------------------------------

  /**
   * The script runs in parts from now on, and from its beginning: it gets the replies again that it has had. `args` are those of its
   * command, and stay as they are.
   */
  beginAgain(args: Arguments): void {
    this.#args = args;
    this.#isInParts = true;
    this.#expectedTrace = this.#trace;
    this.#trace = 0;
    this.sinks = Sink.all;
    this.session.reply.protocol = 2;
    if (this.#isLogged) this.#log.rewind(this.session.reply);
    this.#isLogged = false;
    this.#isReplaying = this.#log.hasMore;
  }

  /** A part of the script is over: other commands may run. */
  pause(): void {
    this.#context = null;
    this.#timeUs = null;
    this.#pausedSinks = this.#server.propagation.sinks;
    this.sinks = Sink.all;
  }

  goOn(context: CommandContext): void {
    this.#context = context;
    this.sinks = this.#pausedSinks;
  }

  // ---- calls -------------------------------------------------------------------------------------------------------

  /** Calls a command. `raises`: an error is thrown, and not returned. @throws LuaError */
  call(values: readonly LuaValue[], raises: boolean): LuaValue {
    const args = this.#argumentsOf(values);
    if (typeof args === 'string') return answer(plainError(args), raises);
    return this.#run(this.#server.table.resolve(args), args, raises, true);
  }

  /**
   * The same for a name that a program calls in one place again and again: the command is looked up once. Undefined for names that do not
   * say alone which command is meant.
   */
  callOf(name: string, raises: boolean, isResultUsed: boolean): LuaFunction | undefined {
    const bytes = latin1Bytes(name);
    const command = this.#server.table.index.find(bytes, 0, bytes.length);
    if (command === null || command.subcommands !== null) return undefined;
    const site = new CallSite(name);
    return (...values) => {
      const args = this.#arguments.commandOf(site, values);
      if (args === null) return answer(plainError(WRONG_ARGUMENT), raises);
      return this.#run(command, args, raises, isResultUsed);
    };
  }

  /** Whether the script's user may run the command that the values name; null if there is none. Returns what is wrong as a string. */
  isPermitted(values: readonly LuaValue[]): boolean | null | string {
    const args = this.#argumentsOf(values);
    if (typeof args === 'string') return args;
    const command = this.#server.table.resolve(args);
    if (command === null) return null;
    if (!command.accepts(args.count)) return WRONG_ARITY;
    const { rights, database } = this.session;
    return rights === null || rights.check(command, args, database) === null;
  }

  /** Returns what is wrong with the values as a string. */
  #argumentsOf(values: readonly LuaValue[]): PendingCommand | string {
    if (values.length === 0) return NO_ARGUMENTS;
    return this.#arguments.commandOf(this.#anySite, values) ?? WRONG_ARGUMENT;
  }

  /** The script that begins has this text as its first key, which is argument `i` of its command. */
  expectKey(text: string, i: number): void {
    this.#arguments.expectKey(text, this.#args, i, (this.#context as CommandContext).slot);
  }

  #run(
    command: Command | null,
    args: PendingCommand,
    raises: boolean,
    isResultUsed: boolean,
  ): LuaValue {
    const context = this.#context;
    if (context === null) throw new LuaError(plainError(NOT_RUNNING));
    this.#callsToLook -= ((command?.flags ?? 0) & CommandFlag.fast) !== 0 ? 1 : SLOW_CALL_WEIGHT;
    if (this.#callsToLook < 0) {
      this.#callsToLook = CALLS_PER_LOOK;
      this.#look();
    }
    this.#trace = (Math.imul(this.#trace, 31) + (command?.id ?? -1)) | 0;
    if (this.#isReplaying) return this.#replay(raises);
    const { session } = this;
    const { reply } = session;
    this.#replyStart = reply.length;
    const refusal = this.#refuse(context, command, args);
    if (refusal === null) {
      const slot = this.#isObeyed ? -1 : context.gate.slot;
      this.#note(command as Command);
      context.call(session, command as Command, args, slot);
      if (
        context.session.tracking !== null &&
        ((command as Command).flags & CommandFlag.readonly) !== 0
      ) {
        this.#server.tracking.read(context.session, command as Command, args);
      }
    } else {
      if (!this.#isObeyed && context.gate.unit.withdrawal !== null) throw new ScriptWithdrawal();
      const { stats } = this.#server;
      stats.countError(refusal.startsWith(DENIED_IN_SCRIPT) ? 'NOPERM ' : refusal);
      if (command !== null) stats.rejected[command.id]++;
      writeError(reply, refusal);
    }
    const value = reply.read(isResultUsed ? this.#read : this.#readError);
    if (!this.#isLogged) reply.truncate(0);
    else if (!this.#log.add(reply)) this.#endLog();
    return this.#values.isError ? answer(value, raises) : value;
  }

  readonly #read = (bytes: Uint8Array, start: number): LuaValue =>
    this.#values.read(bytes, start + this.#replyStart);

  readonly #readError = (bytes: Uint8Array, start: number): LuaValue =>
    this.#values.readError(bytes, start + this.#replyStart);

  /** Notes what follows from a command that is about to run. */
  #note(command: Command): void {
    const { flags } = command;
    if ((flags & (CommandFlag.write | CommandFlag.mayReplicate)) !== 0) {
      // The script could not begin again after this command, so it does that before.
      if (!this.#isLogged && !this.#isInParts) throw new ScriptPause();
      this.#hasEffects = true;
      if ((flags & CommandFlag.write) !== 0) this.#rights.hasWritten = true;
    }
  }

  /** The replies take too much memory to keep more of them. A script that has only read can begin again without them. */
  #endLog(): void {
    if (this.#hasEffects) throw new ScriptPause();
    this.#isLogged = false;
    this.#log.clear();
  }

  #replay(raises: boolean): LuaValue {
    const value = this.#log.next(this.#values);
    const { isError } = this.#values;
    if (!this.#log.hasMore) {
      this.#isReplaying = false;
      this.#log.clear();
      if (this.#trace !== this.#expectedTrace) throw new ScriptEnd(OTHER_WAY);
    }
    return isError ? answer(value, raises) : value;
  }

  /** DEBUG SET-DISABLE-DENY-SCRIPTS is for tests that look at the server from a script. Commands that nest or wait stay refused. */
  #isExempt({ fullName }: Command): boolean {
    return this.allowsInspection && INSPECTIONS.has(fullName);
  }

  /** Why the script may not call the command now, null if it may. */
  #refuse({ gate }: CommandContext, command: Command | null, args: PendingCommand): string | null {
    if (command === null) {
      const text = unknownCommandText(this.#server.table, args);
      return text.startsWith('ERR unknown subcommand') ? text : UNKNOWN;
    }
    if (!command.accepts(args.count)) return WRONG_ARITY;
    if ((command.flags & CommandFlag.noScript) !== 0 && !this.#isExempt(command))
      return NOT_ALLOWED;
    if (this.#isObeyed) return null;
    const { onlyKey } = command;
    const hasSlot = onlyKey > 0 && this.#server.ports.cluster !== null;
    const slot = hasSlot ? this.#arguments.slotOf(args, onlyKey) : -1;
    return gate.inner(this.session, command, args, slot, this.#rights);
  }
}

/** An error that no command has answered with. */
function plainError(text: string): LuaTable {
  const table = errorTable(text);
  table.set('ignore_error_stats_update', undefined);
  return table;
}

function answer(error: LuaValue, raises: boolean): LuaValue {
  if (raises) throw new LuaError(error);
  return error;
}
