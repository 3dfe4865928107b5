// Hot path: runs a script or a function for the command that asks for it, and answers the client with its result.
//
// A script begins as fast code, which nothing can interrupt. When it has run for `busy-reply-threshold`, it is ended and begins again in a
// form that can be paused. It gets the replies that it has had before (reply-log.ts), so no command runs twice. From then on it runs in
// parts, in turns of its own. The server goes on meanwhile, and tells clients that it is busy. A script that was slow begins in that form
// the next time.
//
// What a function has changed in its library's variables is undone before it begins again (`lua/src/runtime/journal.ts`). Resuming a
// coroutine or an iterator of an earlier call cannot be undone, so the function begins again right before that.
//
// A host may need its turns earlier (ports/slow-script-port.ts). Its slice then takes the place of the threshold. Many scripts in one turn
// can use up a slice too, and the next ones of that turn begin in the form that can be paused.

import {
  chargeMemory,
  firstOf,
  type Lua,
  LuaError,
  type LuaExecution,
  type LuaFunction,
  LuaTable,
  type LuaValue,
} from '@slotmesh/lua';
import type { Arguments } from '@slotmesh/resp';
import { KeptArguments } from '../bytes/kept-arguments.ts';
import type { CommandContext } from '../engine/context.ts';
import type { PausedScript } from '../engine/script-host.ts';
import type { ServerState } from '../engine/server-state.ts';
import { heapBytesOfText, TEXT_OVERHEAD_BYTES } from './long-text.ts';
import { ScriptCalls } from './script-calls.ts';
import { ScriptEnd, ScriptPause, ScriptRestart, ScriptWithdrawal } from './script-ends.ts';
import { errorMessage, failureText } from './script-errors.ts';
import type { ScriptMemory } from './script-memory.ts';
import { TextCache } from './text-cache.ts';
import { answerError, isCounted, ValueReplies } from './value-replies.ts';

/** How long a part may take before others have their turn. */
const PART_US = 10_000;
/** The arguments of a shorter command take little memory. */
const UNCHECKED_BYTES_MAX = 64 * 1024;

/** The argument of EVAL and FCALL that the keys begin with. */
export const FIRST_KEY = 3;

/** A script or a function. */
export interface Runnable {
  readonly run: LuaFunction;
  /** `ScriptFlag` bits. */
  readonly flags: number;
  /** The SHA-1 of a script, the name of a function. */
  readonly name: string;
  /** It ran for too long, so it begins in the form that can be paused. */
  isSlow: boolean;
}

/** What scripts and functions do not have in common. */
export interface RunnableKind {
  readonly lua: Lua;
  readonly isEval: boolean;
  /** Gives the program its keys, and its arguments, which follow the keys in `args`. Returns its parameters. */
  prepare(runnable: Runnable, keys: LuaTable, args: Arguments): readonly LuaValue[];
  /** The function in the form that can be paused. */
  pausable(runnable: Runnable): LuaFunction;
}

export interface ScriptTask {
  readonly kind: RunnableKind;
  readonly runnable: Runnable;
  readonly keyCount: number;
  readonly isReadOnly: boolean;
}

const texts = new TextCache();

/** The arguments from `from` to before `to` as a Lua table. */
export function tableOfArguments(
  { buffer, starts, ends }: Arguments,
  from: number,
  to: number,
): LuaTable {
  if (from === to) return new LuaTable();
  chargeMemory(ends[to - 1] - starts[from] + (to - from) * TEXT_OVERHEAD_BYTES);
  // Many scripts have one key. The first `push` to an array would allocate room for 17.
  const items: LuaValue[] = [texts.textOf(buffer, starts[from], ends[from])];
  for (let i = from + 1; i < to; i++) items.push(texts.textOf(buffer, starts[i], ends[i]));
  return new LuaTable(items);
}

/** A script that runs in parts. */
export interface LongScript extends PausedScript {
  readonly task: ScriptTask;
  readonly args: Arguments;
  readonly execution: LuaExecution;
  readonly startedUs: number;
  /** The script is to end with this error. */
  refusal: string | null;
}

export class ScriptRunner {
  readonly calls: ScriptCalls;
  /** Null unless a script runs in parts. */
  long: LongScript | null = null;
  /** Null between scripts. */
  running: Runnable | null = null;
  readonly #server: ServerState;
  readonly #memory: ScriptMemory;
  readonly #replies = new ValueReplies();
  /** When the clock was looked at first, 0 = not yet. */
  #startedUs = 0;
  /** Until when the present part may run. */
  #partEndUs = 0;
  /** When a script of this turn has looked at the clock first, 0 = not yet. Only for a host with slices. */
  #turnStartUs = 0;
  /** How long the present script may run in one piece. It is read at the script's first look at the clock. */
  #pieceUs = 0;
  /** How often the present form of the script has used up its steps or looked at the clock. */
  #roundCount = 0;
  /** What such a round has taken in the form that cannot be paused. */
  readonly #roundUs: WeakMap<object, number> = new WeakMap();
  /** The present script has not passed the threshold in the log yet. */
  #owesWarning = false;

  constructor(server: ServerState, memory: ScriptMemory) {
    this.#server = server;
    this.#memory = memory;
    this.calls = new ScriptCalls(server, this.look);
  }

  /** Called from time to time while a script runs. */
  readonly look = (): void => {
    const nowUs = this.#server.ports.clock.monotonicUs();
    if (this.#startedUs === 0) this.#startTiming(nowUs);
    this.#roundCount++;
    if (this.long !== null) {
      if (nowUs >= this.#partEndUs) this.long.task.kind.lua.endSteps();
    } else if (nowUs - this.#startedUs >= this.#pieceUs && this.calls.mayPause) {
      if (this.running !== null)
        this.#roundUs.set(this.running, (nowUs - this.#startedUs) / this.#roundCount);
      throw new ScriptPause();
    }
  };

  readonly #restart = (): void => {
    if (this.calls.mayPause) throw new ScriptRestart();
  };

  #startTiming(nowUs: number): void {
    const sliceUs = this.#sliceUs;
    this.#startedUs = nowUs;
    this.#roundCount = 0;
    this.#pieceUs = Math.min(this.#limitUs, sliceUs);
    if (this.#turnStartUs !== 0 || sliceUs === Number.POSITIVE_INFINITY) return;
    this.#turnStartUs = nowUs;
    this.#server.ports.server.later(() => {
      this.#turnStartUs = 0;
    });
  }

  get #sliceUs(): number {
    return (this.#server.ports.server.slowScripts?.sliceMs ?? Number.POSITIVE_INFINITY) * 1000;
  }

  /** What the earlier scripts of this turn have left of the host's slice. */
  get #leftUs(): number {
    if (this.#turnStartUs === 0) return this.#sliceUs;
    return this.#turnStartUs + this.#sliceUs - this.#server.ports.clock.monotonicUs();
  }

  get #limitUs(): number {
    const { busyThresholdMs } = this.#server.settings;
    return busyThresholdMs > 0 ? busyThresholdMs * 1000 : Number.POSITIVE_INFINITY;
  }

  /** Runs a script, and answers with its result or its error; or pauses it, and makes the client wait. */
  run(context: CommandContext, args: Arguments, task: ScriptTask): void {
    const { calls } = this;
    const { kind, runnable, keyCount } = task;
    const { lua } = kind;
    this.#startedUs = 0;
    this.running = runnable;
    lua.random.save();
    calls.begin(context, args, runnable.flags, task);
    this.#memory.begin(context.session.isPrimaryLink);
    try {
      if (args.ends[args.count - 1] - args.starts[0] > UNCHECKED_BYTES_MAX)
        this.#checkArguments(args);
      const isTurnOver = this.#turnStartUs !== 0 && this.#leftUs <= 0;
      if ((runnable.isSlow || isTurnOver) && calls.mayPause) {
        this.#beginInParts(args, task);
        this.#runPart(context, Math.min(this.#limitUs, this.#leftUs));
        return;
      }
      if (!kind.isEval && calls.mayPause) lua.journal.begin(this.#restart);
      const keys = tableOfArguments(args, FIRST_KEY, FIRST_KEY + keyCount);
      if (keyCount > 0) calls.expectKey(keys.items[0] as string, FIRST_KEY);
      const parameters = kind.prepare(runnable, keys, args);
      this.#answer(context, firstOf(lua.call(runnable.run, ...parameters)));
    } catch (error) {
      if (error instanceof ScriptPause || error instanceof ScriptRestart) {
        lua.journal.undo();
        this.#beginAgain(context, args, task, error instanceof ScriptPause);
        return;
      }
      this.#answerFailure(context, error);
    } finally {
      lua.journal.end();
    }
    this.#end();
  }

  #checkArguments({ starts, ends, count }: Arguments): void {
    let bytes = 0;
    for (let i = FIRST_KEY; i < count; i++) bytes += heapBytesOfText(ends[i] - starts[i]);
    this.#memory.check(bytes);
  }

  #answer(context: CommandContext, value: LuaValue): void {
    this.#replies.write(context, value, this.calls.session.reply.protocol === 3);
  }

  #answerFailure(context: CommandContext, error: unknown): void {
    if (error instanceof ScriptWithdrawal) return;
    if (error instanceof ScriptEnd) {
      const site = this.long?.execution.site;
      answerError(context, failureText(error.message, site), false);
    } else if (error instanceof LuaError) {
      const { value, site } = error;
      const text = failureText(errorMessage(value), site);
      answerError(context, text, isCounted(value));
    } else {
      this.#end();
      throw error;
    }
  }

  // ---- scripts that run for long -----------------------------------------------------------------------------------

  #logSlow({ kind, runnable }: ScriptTask, elapsedMs: number): void {
    const { ports } = this.#server;
    const word = kind.isEval ? 'SCRIPT' : 'FUNCTION';
    ports.server.scriptLogged(
      'warning',
      `Slow script detected: still in execution after ${elapsedMs} milliseconds. You can try killing the ` +
        `script using the ${word} KILL command. Script name is: ${runnable.name}.`,
    );
  }

  #beginAgain(context: CommandContext, args: Arguments, task: ScriptTask, pauses: boolean): void {
    try {
      this.#beginInParts(args, task);
      const elapsedUs = this.#server.ports.clock.monotonicUs() - this.#startedUs;
      if (pauses) this.#pause(context);
      else this.#runPart(context, Math.min(this.#limitUs - elapsedUs, this.#leftUs));
    } catch (error) {
      this.#answerFailure(context, error);
      this.#end();
    }
  }

  /** Makes the script ready to run in parts, from its beginning. */
  #beginInParts(args: Arguments, task: ScriptTask): void {
    const { kind, runnable, keyCount } = task;
    const { clock } = this.#server.ports;
    runnable.isSlow = true;
    this.#owesWarning = true;
    this.#roundCount = 0;
    const kept = new KeptArguments(args);
    this.calls.beginAgain(kept);
    kind.lua.random.restore();
    const keys = tableOfArguments(kept, FIRST_KEY, FIRST_KEY + keyCount);
    const parameters = kind.prepare(runnable, keys, kept);
    const execution = kind.lua.start(kind.pausable(runnable), ...parameters);
    if (this.#startedUs === 0) this.#startTiming(clock.monotonicUs());
    const startedUs = this.#startedUs;
    const { nowMs } = this.#server;
    const isFunction = !kind.isEval;
    this.long = { task, args: kept, execution, startedUs, nowMs, isFunction, refusal: null };
  }

  #pause(context: CommandContext): void {
    const { task, startedUs } = this.long as LongScript;
    const { clock, server } = this.#server.ports;
    const elapsedUs = clock.monotonicUs() - startedUs;
    if (this.#owesWarning && elapsedUs >= this.#limitUs) {
      this.#owesWarning = false;
      this.#logSlow(task, Math.floor(elapsedUs / 1000));
    }
    const roundUs = this.#roundUs.get(task.runnable);
    const workUs = roundUs === undefined ? elapsedUs : roundUs * this.#roundCount;
    server.slowScripts?.paused(elapsedUs / 1000, workUs / 1000);
    if (server.slowScripts?.isOverdue) this.#server.receipts.noteOverdue(context.session);
    this.calls.pause();
    this.#server.availability.setBusy(true);
    // EXEC waits for the scripts in it.
    if (!context.isInner) context.waitForScript();
  }

  /** Runs the next part of a script that was paused. */
  goOn(context: CommandContext): void {
    this.calls.goOn(context);
    this.#runPart(context, PART_US);
  }

  #runPart(context: CommandContext, limitUs: number): void {
    const { execution, refusal } = this.long as LongScript;
    const { clock } = this.#server.ports;
    this.#partEndUs = clock.monotonicUs() + limitUs;
    try {
      if (refusal !== null) throw new ScriptEnd(refusal);
      let hasEnded: boolean;
      do {
        hasEnded = execution.resume();
        this.#roundCount++;
      } while (!hasEnded && clock.monotonicUs() < this.#partEndUs);
      if (!hasEnded) {
        this.#pause(context);
        return;
      }
      this.#answer(context, execution.results?.[0]);
    } catch (error) {
      this.#answerFailure(context, error);
    }
    this.#endLong(context);
  }

  #endLong(context: CommandContext): void {
    const { task, startedUs, args } = this.long as LongScript;
    const { observer, ports } = this.#server;
    const { isBusy } = this.#server.availability;
    const tookUs = ports.clock.monotonicUs() - startedUs;
    task.runnable.isSlow = tookUs >= this.#pieceUs;
    // The first part was not timed, because the command was not over.
    if (isBusy) observer.took(context.command, context.session, args, tookUs);
    this.#end();
  }

  #end(): void {
    if (this.#server.availability.isBusy) this.#server.ports.server.slowScripts?.ended();
    this.long = null;
    this.running = null;
    this.#server.availability.setBusy(false);
    this.calls.end();
    this.#memory.end();
  }

  /** A script that is paused ends with this error. Nothing happens if there is none. */
  stop(refusal: string): void {
    if (this.long !== null) this.long.refusal = refusal;
  }
}
