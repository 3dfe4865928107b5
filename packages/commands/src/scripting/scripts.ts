// Scripts and functions of a server: which there are, and running one.

import { sha1Hex } from '@slotmesh/acl';
import type { Command } from '@slotmesh/command-table';
import type { Arguments } from '@slotmesh/resp';
import { latin1 } from '@slotmesh/resp';
import { copyOf, latin1Of } from '../bytes/bytes.ts';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import type { CodeLoad } from '../dataset/code-load.ts';
import type { PausedScript, ScriptHost } from '../engine/script-host.ts';
import type { ServerState } from '../engine/server-state.ts';
import type { QueuedCommands } from '../sessions/transaction.ts';
import { Libraries, type Library } from './functions/libraries.ts';
import { type CompiledScript, type Script, ScriptCache } from './script-cache.ts';
import { ScriptEnd } from './script-ends.ts';
import { LoadTime, ScriptEngine } from './script-engine.ts';
import { commandFlagsOf, FLAG_SETS, ScriptFlag, scriptHead } from './script-flags.ts';
import { ScriptMemory } from './script-memory.ts';
import { ScriptRunner } from './script-runner.ts';

const HASH = 0x23;
/** Longer code is checked before it becomes a string. */
const UNCHECKED_CODE_BYTES_MAX = 1024 * 1024;

/** All that there is of scripts on a server. */
export function scriptsOf(server: ServerState): Scripts {
  return server.scripts as Scripts;
}

export class Scripts implements ScriptHost {
  readonly cache: ScriptCache;
  readonly libraries: Libraries;
  readonly memory: ScriptMemory;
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
    this.cache = new ScriptCache(server.budget, () => server.stats.scriptsEvicted++);
    this.libraries = new Libraries(server.budget);
    this.memory = new ScriptMemory(server, {
      forgetLastScript: () => {
        this.engine.scripts.forgetArguments();
        this.cache.dropOversized();
      },
      forgetCompiled: () => this.cache.forgetCompiled(this.runner.running),
      reloadLibraries: () => this.#reloadLibraries(),
    });
    this.runner = new ScriptRunner(server, this.memory);
  }

  /** What runs Lua. It is made when it is needed, because most servers of a simulation run no scripts. */
  get engine(): ScriptEngine {
    this.#engine ??= new ScriptEngine(this.#server, this.runner, this.memory);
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

  /** The script whose code argument `i` is, compiled if it is new. Returns the error reply as a string. */
  scriptOf(args: Arguments, i: number, isTemporary: boolean, isTrusted: boolean): Script | string {
    const { cache } = this;
    const found = cache.findCode(args, i);
    const name = found?.name ?? sha1Hex(args.buffer.subarray(args.starts[i], args.ends[i]));
    const known = found ?? cache.findName(name);
    if (known !== null && (isTemporary || !known.isTemporary)) return known;
    if (!isTemporary && !isTrusted && !cache.mayKeep(args.ends[i] - args.starts[i])) {
      return this.#server.budget.refuse('more scripts of SCRIPT LOAD').message;
    }
    if (known !== null) {
      cache.keep(known);
      return known;
    }
    const code = args.buffer.subarray(args.starts[i], args.ends[i]);
    const compiled = this.#compile(code, { isTrusted, isNew: true });
    if (typeof compiled === 'string') return compiled;
    const script = cache.add(name, copyOf(args, i), compiled, isTemporary);
    if (!isTemporary) cache.dropOversized();
    return script;
  }

  /** For a script whose compiled form the cache has dropped. Returns the error reply, or null. */
  compileAgain(script: Script, isTrusted: boolean): string | null {
    const compiled = this.#compile(script.code, { isTrusted, isNew: false });
    if (typeof compiled === 'string') return compiled;
    this.cache.setCompiled(script, compiled);
    return null;
  }

  #compile(
    code: Uint8Array,
    { isTrusted, isNew }: { isTrusted: boolean; isNew: boolean },
  ): CompiledScript | string {
    this.memory.begin(isTrusted);
    try {
      if (code.length > UNCHECKED_CODE_BYTES_MAX) this.memory.check(code.length);
      const compiled = this.engine.scripts.compile(latin1(code), isNew);
      return typeof compiled === 'string' ? `ERR ${compiled}` : compiled;
    } catch (error) {
      if (error instanceof ScriptEnd) return error.message;
      throw error;
    }
  }

  get scriptCodes(): readonly string[] {
    return this.cache.keptCodes;
  }

  addScripts(codes: readonly string[]): void {
    for (const code of codes) this.scriptOf(new CommandBuffer().begin(code), 0, false, true);
  }

  declared(command: Command, args: Arguments): Command {
    const flags = this.#flagsOf(command, args);
    if (flags === null || (flags & ScriptFlag.isOldStyle) !== 0) return command;
    const key = command.id * FLAG_SETS + flags;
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

  loadCode(): CodeLoad {
    const loaded = new Libraries();
    return {
      addScript: (code) => this.addScripts([code]),
      addLibrary: (code) => this.#loadInto(loaded, code, LoadTime.trustedMs),
      commit: () => {
        this.libraries.replaceWith(loaded);
        return null;
      },
    };
  }

  /** One at a time, so that each frees its variables before the next one loads. A library that does not load stays as it is. */
  #reloadLibraries(): void {
    const { libraries } = this;
    if (libraries.size === 0) return;
    for (const code of libraries.codes) {
      const library = this.engine.loadLibrary(code, libraries, true, LoadTime.trustedMs);
      if (typeof library !== 'string') libraries.add([library], true);
    }
    this.#server.ports.server.scriptLogged(
      'warning',
      'Functions keep too much memory between calls. All libraries were loaded again, which resets their variables.',
    );
  }

  /** Runs the code of libraries without adding them. Returns what is wrong with one of them as a string. */
  loadLibraries(codes: readonly string[], limitMs: number): Library[] | string {
    const loaded = new Libraries();
    for (const code of codes) {
      const refusal = this.#loadInto(loaded, code, limitMs);
      if (refusal !== null) return refusal;
    }
    return [...loaded];
  }

  #loadInto(loaded: Libraries, code: string, limitMs: number): string | null {
    const library = this.engine.loadLibrary(code, loaded, false, limitMs);
    return typeof library === 'string' ? library : loaded.add([library], false);
  }
}
