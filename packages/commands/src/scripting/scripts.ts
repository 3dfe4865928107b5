// Scripts and functions of a server: which there are, and running one.

import type { Command } from '@slotmesh/command-table';
import type { Arguments } from '@slotmesh/resp';
import { latin1Of } from '../bytes/bytes.ts';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import type { PausedScript, ScriptHost } from '../engine/script-host.ts';
import type { ServerState } from '../engine/server-state.ts';
import type { QueuedCommands } from '../sessions/transaction.ts';
import { Libraries, type Library } from './functions/libraries.ts';
import { type Script, ScriptCache } from './script-cache.ts';
import { LoadTime, ScriptEngine } from './script-engine.ts';
import { commandFlagsOf, ScriptFlag, scriptHead } from './script-flags.ts';
import { ScriptRunner } from './script-runner.ts';

const HASH = 0x23;

/** All that there is of scripts on a server. */
export function scriptsOf(server: ServerState): Scripts {
  return server.scripts as Scripts;
}

export class Scripts implements ScriptHost {
  readonly cache: ScriptCache = new ScriptCache(() => this.#server.stats.scriptsEvicted++);
  readonly libraries: Libraries = new Libraries();
  readonly runner: ScriptRunner;
  readonly #server: ServerState;
  #engine: ScriptEngine | null = null;
  /** The script that the checks before EVALSHA have found, and the arguments that name it. */
  #found: Script | null = null;
  #foundBy: Arguments | null = null;
  #rest: QueuedCommands | null = null;
  /** Commands with the flags of a script, by both. */
  readonly #declared = new Map<number, Command>();

  constructor(server: ServerState) {
    this.#server = server;
    this.runner = new ScriptRunner(server);
  }

  /** What runs Lua. It is made when it is needed, because most servers of a simulation run no scripts. */
  get engine(): ScriptEngine {
    this.#engine ??= new ScriptEngine(this.#server, this.runner);
    return this.#engine;
  }

  get paused(): PausedScript | null {
    return this.runner.long;
  }

  stop(refusal: string): void {
    this.runner.stop(refusal);
  }

  keepRest(queued: QueuedCommands): void {
    this.#rest = queued;
  }

  takeRest(): QueuedCommands | null {
    const rest = this.#rest;
    this.#rest = null;
    return rest;
  }

  /** The script that argument 1 of EVALSHA names; null if there is none. */
  findSha(args: Arguments): Script | null {
    const found = this.#foundBy === args ? this.#found : this.cache.findSha(args, 1);
    this.#foundBy = null;
    return found;
  }

  /** The script whose code argument `i` is, compiled if it is new. Returns what is wrong with it as a string. */
  scriptOf(args: Arguments, i: number, isTemporary: boolean): Script | string {
    const known = this.cache.findCode(args, i);
    if (known !== null) return known;
    const compiled = this.engine.scripts.compile(latin1Of(args, i));
    return typeof compiled === 'string' ? compiled : this.cache.add(args, i, compiled, isTemporary);
  }

  get scriptCodes(): readonly string[] {
    return this.cache.keptCodes;
  }

  addScripts(codes: readonly string[]): void {
    for (const code of codes) {
      const script = this.scriptOf(new CommandBuffer().begin(code), 0, false);
      if (typeof script !== 'string') this.cache.keep(script);
    }
  }

  declared(command: Command, args: Arguments): Command {
    const flags = this.#flagsOf(command, args);
    if (flags === null || (flags & ScriptFlag.isOldStyle) !== 0) return command;
    const key = command.id * 64 + flags;
    let declared = this.#declared.get(key);
    if (declared === undefined) {
      declared = command.withFlags(commandFlagsOf(command.flags, flags));
      this.#declared.set(key, declared);
    }
    return declared;
  }

  /** Null if there is no such script, or if it is wrong. */
  #flagsOf({ fullName }: Command, args: Arguments): number | null {
    if (args.count < 2) return null;
    if (fullName === 'evalsha' || fullName === 'evalsha_ro') {
      this.#found = this.cache.findSha(args, 1);
      this.#foundBy = args;
      return this.#found?.flags ?? null;
    }
    if (fullName === 'fcall' || fullName === 'fcall_ro') {
      return this.libraries.findFunction(latin1Of(args, 1))?.flags ?? null;
    }
    if (args.buffer[args.starts[1]] !== HASH) return null;
    const head = scriptHead(latin1Of(args, 1));
    return typeof head === 'string' ? null : head.flags;
  }

  get libraryCodes(): readonly string[] {
    return this.libraries.codes;
  }

  replaceLibraries(codes: readonly string[]): string | null {
    const loaded = this.loadLibraries(codes, LoadTime.trustedMs);
    if (typeof loaded === 'string') return loaded;
    this.libraries.clear();
    return this.libraries.add(loaded, false);
  }

  /** Runs the code of libraries without adding them. Returns what is wrong with one of them as a string. */
  loadLibraries(codes: readonly string[], limitMs: number): Library[] | string {
    const loaded = new Libraries();
    for (const code of codes) {
      const library: Library | string = this.engine.loadLibrary(code, loaded, false, limitMs);
      const refusal = typeof library === 'string' ? library : loaded.add([library], false);
      if (refusal !== null) return refusal;
    }
    return [...loaded];
  }
}
