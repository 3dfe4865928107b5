// Hot path: the scripts that EVALSHA can run, found by the 40 digits of their SHA-1, and by their code for EVAL. Neither makes a string.
//
// Scripts that only EVAL has brought make room for others when there are many of them, as in Redis 7.4 and Valkey 8. Clients that put
// values into the code of a script would fill the memory otherwise. Those of SCRIPT LOAD stay.

import { sameWords, viewOf } from '@slotmesh/arena';
import type { LuaFunction } from '@slotmesh/lua';
import type { Arguments } from '@slotmesh/resp';
import { copyOf, latin1, latin1Bytes } from '../bytes/bytes.ts';
import { sha1Hex } from '../bytes/sha1.ts';

export interface CompiledScript {
  readonly run: LuaFunction;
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
  /** See `Runnable`. */
  isSlow: boolean;
  /** The form that can be paused, if it has been needed. */
  pausable: LuaFunction | null;
}

const TEMPORARY_MAX = 500;
const SHA_DIGITS = 40;
/** Bytes of the code that its hash looks at. */
const SAMPLES = 32;

export class ScriptCache {
  readonly #bySha = new Map<number, Script[]>();
  readonly #byCode = new Map<number, Script[]>();
  /** Those that may be evicted. */
  readonly #temporary = new Set<Script>();
  /** The script that was found last by its SHA-1: often it is the next one, too. */
  #last: Script | null = null;
  #runs = 0;
  readonly #evicted: () => void;
  size = 0;
  codeBytes = 0;

  /** `evicted` is called for each script that makes room for another. */
  constructor(evicted: () => void) {
    this.#evicted = evicted;
  }

  noteRun(script: Script): void {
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

  /** The script whose code argument `i` is. */
  findCode({ buffer, starts, ends }: Arguments, i: number): Script | null {
    const found = this.#byCode.get(hashOf(buffer, starts[i], ends[i]));
    if (found === undefined) return null;
    for (const script of found) {
      if (isCode(script.code, buffer, starts[i], ends[i])) return script;
    }
    return null;
  }

  /** Adds the script of argument `i`. */
  add(args: Arguments, i: number, compiled: CompiledScript, isTemporary: boolean): Script {
    const code = copyOf(args, i);
    const name = sha1Hex(code);
    const shaBytes = latin1Bytes(name);
    const state = { isTemporary, lastRun: ++this.#runs, isSlow: false, pausable: null };
    const shaView = new DataView(shaBytes.buffer);
    const script: Script = { ...compiled, name, shaBytes, shaView, code, ...state };
    listOf(this.#bySha, shaKey(name)).push(script);
    listOf(this.#byCode, hashOf(code, 0, code.length)).push(script);
    this.size++;
    this.codeBytes += code.length;
    if (isTemporary) {
      this.#temporary.add(script);
      if (this.#temporary.size > TEMPORARY_MAX) this.#evict();
    }
    return script;
  }

  /** The script stays until the cache is emptied. */
  keep(script: Script): void {
    script.isTemporary = false;
    this.#temporary.delete(script);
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
    this.size = 0;
    this.codeBytes = 0;
  }

  /** Evicts the least recently used one. The search costs far less than compiling the new script. */
  #evict(): void {
    const script = [...this.#temporary].reduce((a, b) => (b.lastRun < a.lastRun ? b : a));
    this.#temporary.delete(script);
    this.#evicted();
    if (this.#last === script) this.#last = null;
    removeFrom(this.#bySha, shaKey(script.name), script);
    removeFrom(this.#byCode, hashOf(script.code, 0, script.code.length), script);
    this.size--;
    this.codeBytes -= script.code.length;
  }
}

function listOf(index: Map<number, Script[]>, key: number): Script[] {
  let list = index.get(key);
  if (list === undefined) {
    list = [];
    index.set(key, list);
  }
  return list;
}

function removeFrom(index: Map<number, Script[]>, key: number, script: Script): void {
  const left = listOf(index, key).filter((other) => other !== script);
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
