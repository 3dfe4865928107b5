// Hot path: the scripts that EVALSHA can run, found by the 40 digits of their SHA-1, and by their code for EVAL. Neither makes a string.
//
// Scripts that only EVAL has brought make room for others when there are many of them, as in Redis 7.4 and Valkey 8. Clients that put
// values into the code of a script would fill the memory otherwise. Those of SCRIPT LOAD stay.
//
// The cache counts against the budget. A compiled script takes many times the memory of its code, so only those that have run lately stay
// compiled.

import { sameWords, viewOf } from '@slotmesh/arena';
import type { LuaFunction } from '@slotmesh/lua';
import type { MemoryBudget } from '@slotmesh/machine';
import type { Arguments } from '@slotmesh/resp';
import { latin1, latin1Bytes } from '../bytes/bytes.ts';

export interface CompiledScript {
  run: LuaFunction;
  /** Roughly what {@link run} takes. 0: it was dropped, and the script has to be compiled again. */
  compiledBytes: number;
  /** {@link run} was compiled in the quick way that suits a single run. */
  sharesCode: boolean;
  /** `ScriptFlag` bits. */
  readonly flags: number;
  /** The script may look at the global ARGV. */
  readonly usesArguments: boolean;
}

export interface Script extends CompiledScript {
  /** The 40 digits of its SHA-1, in lower case. */
  readonly name: string;
  readonly shaBytes: Uint8Array;
  readonly shaView: DataView;
  readonly code: Uint8Array;
  /** Only EVAL has brought it. */
  isTemporary: boolean;
  /** The number of its last run among those of all scripts. */
  lastRun: number;
  /** What {@link lastRun} was before its first run. */
  readonly addedAt: number;
  /** See `Runnable`. */
  isSlow: boolean;
  /** The form that can be paused, if it has been needed. */
  pausable: LuaFunction | null;
}

const TEMPORARY_MAX = 500;
const SHA_DIGITS = 40;
/** Bytes of the code that its hash looks at. */
const SAMPLES = 32;
/** Scripts that differ only in other bytes have the same hash. Further ones are found by their SHA-1. */
const SAME_HASH_MAX = 8;
/** What a script takes besides its code and its compiled form. */
const ENTRY_BYTES = 900;
/** Shares of the budget: for the code of SCRIPT LOAD, for that of EVAL, and for compiled scripts. */
const KEPT_SHARE = 1 / 4;
const TEMPORARY_SHARE = 1 / 16;
const COMPILED_SHARE = 1 / 8;

const NOT_COMPILED: LuaFunction = () => {
  throw new Error('a script runs that is not compiled');
};

export class ScriptCache {
  readonly #bySha = new Map<number, Script[]>();
  readonly #byCode = new Map<number, Script[]>();
  /** Those that may be evicted, in the order in which they were added. */
  readonly #temporary = new Set<Script>();
  /** The script that was found last by its SHA-1: often it is the next one, too. */
  #last: Script | null = null;
  #runs = 0;
  /** The compiled ones, each with its `lastRun` at the time when it got its place. The oldest place comes first. */
  readonly #compiled = new Map<Script, number>();
  #compiledBytes = 0;
  #keptBytes = 0;
  #temporaryBytes = 0;
  #heldBytes = 0;
  readonly #budget: MemoryBudget;
  readonly #evicted: () => void;
  size = 0;
  codeBytes = 0;

  /** `evicted` is called for each script that makes room for another. */
  constructor(budget: MemoryBudget, evicted: () => void) {
    this.#budget = budget;
    this.#evicted = evicted;
  }

  /** To be called before each run. A script that runs again loses its shared code, so that it gets faster code of its own. */
  noteRun(script: Script): void {
    if (script.sharesCode && script.lastRun > script.addedAt) this.#dropCompiled(script);
    script.lastRun = ++this.#runs;
  }

  /** The script whose SHA-1 argument `i` is, in any case. */
  findSha({ buffer, starts, ends }: Arguments, i: number): Script | null {
    const start = starts[i];
    if (ends[i] - start !== SHA_DIGITS) return null;
    const last = this.#last;
    if (last !== null && sameWords(last.shaView, 0, viewOf(buffer), start, SHA_DIGITS)) return last;
    const found = this.#bySha.get(firstDigits(buffer, start));
    if (found === undefined) return null;
    for (let i = 0; i < found.length; i++) {
      if (!isSha(found[i].shaBytes, buffer, start)) continue;
      this.#last = found[i];
      return found[i];
    }
    return null;
  }

  /** The script whose code argument `i` is. It misses some of many scripts that look alike. */
  findCode({ buffer, starts, ends }: Arguments, i: number): Script | null {
    const found = this.#byCode.get(hashOf(buffer, starts[i], ends[i]));
    if (found === undefined) return null;
    for (const script of found) {
      if (isCode(script.code, buffer, starts[i], ends[i])) return script;
    }
    return null;
  }

  /** The script with this SHA-1, in lower case. */
  findName(name: string): Script | null {
    return this.#bySha.get(shaKey(name))?.find((script) => script.name === name) ?? null;
  }

  /** Adds a script that is not in the cache, and keeps `code`. */
  add(name: string, code: Uint8Array, compiled: CompiledScript, isTemporary: boolean): Script {
    const shaBytes = latin1Bytes(name);
    const script: Script = {
      name,
      shaBytes,
      shaView: new DataView(shaBytes.buffer),
      code,
      isTemporary,
      lastRun: ++this.#runs,
      addedAt: this.#runs,
      isSlow: false,
      pausable: null,
      ...compiled,
    };
    addTo(this.#bySha, shaKey(name), script, Number.POSITIVE_INFINITY);
    addTo(this.#byCode, hashOf(code, 0, code.length), script, SAME_HASH_MAX);
    this.size++;
    this.codeBytes += code.length;
    if (isTemporary) {
      this.#temporaryBytes += bytesOf(script);
      const bytesMax = this.#budget.limitBytes * TEMPORARY_SHARE;
      const temporary = this.#temporary;
      while (
        temporary.size >= TEMPORARY_MAX ||
        (temporary.size > 0 && this.#temporaryBytes > bytesMax)
      )
        this.#evict();
      temporary.add(script);
    } else this.#keptBytes += bytesOf(script);
    this.setCompiled(script, compiled);
    return script;
  }

  /** Whether there is room to {@link keep} one more script with this much code. */
  mayKeep(codeBytes: number): boolean {
    const { limitBytes, leftBytes } = this.#budget;
    const bytes = ENTRY_BYTES + codeBytes;
    return bytes <= leftBytes && this.#keptBytes + bytes <= limitBytes * KEPT_SHARE;
  }

  /** The script stays until the cache is emptied. */
  keep(script: Script): void {
    if (!this.#temporary.delete(script)) return;
    script.isTemporary = false;
    this.#temporaryBytes -= bytesOf(script);
    this.#keptBytes += bytesOf(script);
  }

  /** Gives a script its compiled form. Others lose theirs if there is no room; one that has run meanwhile gets a second chance. */
  setCompiled(script: Script, { run, compiledBytes, sharesCode }: CompiledScript): void {
    const bytesMax = this.#budget.limitBytes * COMPILED_SHARE - compiledBytes;
    for (const [other, lastRun] of this.#compiled) {
      if (this.#compiledBytes <= bytesMax) break;
      if (other.lastRun === lastRun) this.#dropCompiled(other);
      else {
        this.#compiled.delete(other);
        this.#compiled.set(other, other.lastRun);
      }
    }
    script.run = run;
    script.sharesCode = sharesCode;
    script.compiledBytes = compiledBytes;
    this.#compiled.set(script, script.lastRun);
    this.#compiledBytes += compiledBytes;
    this.#updateBudget();
  }

  /** A script that alone exceeds the share of compiled scripts keeps its form only until this call. */
  dropOversized(): void {
    if (this.#compiledBytes > this.#budget.limitBytes * COMPILED_SHARE) this.forgetCompiled(null);
  }

  /** Drops the compiled forms of all scripts but `running`. False if there is none to drop. */
  forgetCompiled(running: object | null): boolean {
    const { size } = this.#compiled;
    for (const script of this.#compiled.keys()) if (script !== running) this.#dropCompiled(script);
    this.#updateBudget();
    return this.#compiled.size < size;
  }

  #dropCompiled(script: Script): void {
    this.#compiled.delete(script);
    this.#compiledBytes -= script.compiledBytes;
    script.compiledBytes = 0;
    script.run = NOT_COMPILED;
    script.pausable = null;
  }

  #updateBudget(): void {
    this.#budget.release(this.#heldBytes);
    this.#heldBytes = this.#keptBytes + this.#temporaryBytes + this.#compiledBytes;
    this.#budget.hold(this.#heldBytes);
  }

  /** The code of the scripts that stay, a character per byte. */
  get keptCodes(): string[] {
    const scripts = [...this.#bySha.values()].flat();
    return scripts.filter(({ isTemporary }) => !isTemporary).map(({ code }) => latin1(code));
  }

  clear(): void {
    this.#last = null;
    this.#bySha.clear();
    this.#byCode.clear();
    this.#temporary.clear();
    this.#compiled.clear();
    this.size = 0;
    this.codeBytes = 0;
    this.#keptBytes = 0;
    this.#temporaryBytes = 0;
    this.#compiledBytes = 0;
    this.#updateBudget();
  }

  #leastRecentlyUsed(): Script {
    let oldest: Script | null = null;
    for (const script of this.#temporary) {
      if (oldest === null || script.lastRun < oldest.lastRun) oldest = script;
      // This one has run only when it was added, so all that follow are more recent.
      if (script.lastRun <= script.addedAt + 1) break;
    }
    return oldest as Script;
  }

  #evict(): void {
    const script = this.#leastRecentlyUsed();
    this.#temporary.delete(script);
    this.#temporaryBytes -= bytesOf(script);
    this.#dropCompiled(script);
    this.#evicted();
    if (this.#last === script) this.#last = null;
    removeFrom(this.#bySha, shaKey(script.name), script);
    removeFrom(this.#byCode, hashOf(script.code, 0, script.code.length), script);
    this.size--;
    this.codeBytes -= script.code.length;
  }
}

function bytesOf({ code }: Script): number {
  return ENTRY_BYTES + code.length;
}

function addTo(index: Map<number, Script[]>, key: number, script: Script, lengthMax: number): void {
  const list = index.get(key);
  if (list === undefined) index.set(key, [script]);
  else if (list.length < lengthMax) list.push(script);
}

function removeFrom(index: Map<number, Script[]>, key: number, script: Script): void {
  const left = (index.get(key) ?? []).filter((other) => other !== script);
  if (left.length > 0) index.set(key, left);
  else index.delete(key);
}

/** The first six digits as a number. Other characters give any number. */
function firstDigits(bytes: Uint8Array, start: number): number {
  let key = 0;
  // The lower four bits of a letter are one less than its place in the alphabet plus one, and bit 6 tells it from a figure.
  for (let i = start; i < start + 6; i++)
    key = (key << 4) | (((bytes[i] & 15) + (bytes[i] >> 6) * 9) & 15);
  return key;
}

function shaKey(sha: string): number {
  return Number.parseInt(sha.slice(0, 6), 16);
}

function isSha(sha: Uint8Array, bytes: Uint8Array, start: number): boolean {
  for (let i = 0; i < SHA_DIGITS; i++) {
    const byte = bytes[start + i];
    if (byte === sha[i]) continue;
    // Letters may be in upper case.
    if (byte < 0x41 || byte > 0x5a || (byte | 0x20) !== sha[i]) return false;
  }
  return true;
}

function hashOf(bytes: Uint8Array, start: number, end: number): number {
  const step = Math.max(1, Math.floor((end - start) / SAMPLES));
  let hash = end - start;
  for (let i = start; i < end; i += step) hash = Math.imul(hash ^ bytes[i], 0x0100_0193);
  return hash;
}

function isCode(code: Uint8Array, bytes: Uint8Array, start: number, end: number): boolean {
  if (code.length !== end - start) return false;
  for (let i = 0; i < code.length; i++) if (code[i] !== bytes[start + i]) return false;
  return true;
}
