// Keeps Lua within the server's budget of working memory.
//
// Lua values are objects on the JavaScript heap, and only V8 knows which of them are garbage. So the heap is measured. A script may run
// while the live heap, less the program itself, fits into the budget. A forced collection takes long, so it happens only when the heap
// is well above that limit, and at most once for each eighth of the budget that becomes garbage.

import { memoryTaken } from '@slotmesh/lua';
import type { ServerState } from '../engine/server-state.ts';
import { ScriptEnd } from './script-ends.ts';

const MIB = 1024 * 1024;
/** The heap of an idle server is taken to be the smallest one that was measured, and at most this. */
const PROGRAM_BYTES_MAX = 32 * MIB;

// Shares of the budget.
/** Garbage above the limit that causes no collection. */
const GARBAGE_SHARE = 1 / 8;
/** Code from a primary or a file has passed the limit before. It gets more, because the old libraries stay until the new ones have loaded. */
const TRUSTED_SHARE = 3 / 2;
/** What scripts have left behind is checked whenever they have taken this much. */
const REVIEW_SHARE = 1 / 32;
/** What is left behind may take this much of the free budget. It is measured exactly when it seems to take the second share. */
const LEFT_BEHIND_SHARE = 1 / 2;
const SUSPECT_SHARE = 3 / 4;
/** The free budget counts as at least this, so that libraries keep small variables when other clients have used it up. */
const FREE_SHARE_MIN = 1 / 4;
/** Heap that stays although the libraries were reset is not held against them, up to this share. */
const FOREIGN_SHARE_MAX = 1 / 2;

/** What Lua keeps between scripts and can make again, the cheapest first. */
export interface Leftovers {
  /** Its arguments, and its compiled form if that is huge. */
  forgetLastScript(): void;
  /** Compiled code remembers the keys of the tables that it has met. False if there is none. */
  forgetCompiled(): boolean;
  /** Loads the libraries again, which resets their variables. */
  reloadLibraries(): void;
}

export class ScriptMemory {
  readonly #server: ServerState;
  readonly #leftovers: Leftovers;
  #programBytes = PROGRAM_BYTES_MAX;
  /** Heap that neither Lua nor the budget accounts for, as far as a review has found that out. */
  #foreignBytes = 0;
  #isTrusted = false;
  #isFirstCheck = true;
  #hasRefused = false;
  /** What `memoryTaken()` was when the script began, and what scripts have taken since the last review. */
  #takenBefore = 0;
  #takenBytes = 0;
  #isCleanUpDue = false;

  constructor(server: ServerState, leftovers: Leftovers) {
    this.#server = server;
    this.#leftovers = leftovers;
  }

  /** Code is about to be compiled or run. `isTrusted`: it comes from a primary or a file. */
  begin(isTrusted: boolean): void {
    this.#isTrusted = isTrusted;
    this.#isFirstCheck = true;
    this.#takenBefore = memoryTaken();
  }

  /**
   * Ends the script unless it may keep what it has and take `neededBytes` more. The script cannot catch that: it could continue to grow.
   * @throws ScriptEnd
   */
  readonly check = (neededBytes: number): void => {
    // The first check may come right after the start. A small script must not fail because others have filled the heap.
    const isSmall = this.#isFirstCheck && neededBytes === 0;
    this.#isFirstCheck = false;
    if (isSmall || this.#fits(neededBytes)) return;
    this.#hasRefused = true;
    throw new ScriptEnd(this.#server.budget.refuse('this script').message);
  };

  #fits(neededBytes: number): boolean {
    const { limitBytes } = this.#server.budget;
    const roomBytes = limitBytes * (this.#isTrusted ? TRUSTED_SHARE : 1) - neededBytes;
    if (roomBytes < 0) return false;
    if (this.#usedBytes() <= roomBytes + limitBytes * GARBAGE_SHARE) return true;
    if (this.liveBytes() <= roomBytes) return true;
    return this.#leftovers.forgetCompiled() && this.liveBytes() <= roomBytes;
  }

  /** To be called after each script. */
  end(): void {
    this.#takenBytes += memoryTaken() - this.#takenBefore;
    const { limitBytes, leftBytes } = this.#server.budget;
    if (this.#hasRefused || this.#takenBytes >= limitBytes * REVIEW_SHARE) this.#review();
    // A script that takes little as it runs can still have a compiled form that leaves no room for other clients.
    else if (leftBytes < limitBytes * FREE_SHARE_MIN) this.#leftovers.forgetLastScript();
  }

  /** The stack still refers to the script that has ended, so its memory can only be freed later. */
  #review(): void {
    const share = this.#hasRefused ? LEFT_BEHIND_SHARE : SUSPECT_SHARE;
    this.#hasRefused = false;
    this.#takenBytes = 0;
    this.#leftovers.forgetLastScript();
    if (!this.#exceeds(this.#usedBytes(), share)) return;
    this.#isCleanUpDue = true;
    this.#server.ports.server.later(() => this.cleanUp());
  }

  /** Frees what scripts have left behind if that is too much. To be called before a script or a function is taken to run. */
  cleanUp(): void {
    if (!this.#isCleanUpDue || this.#server.availability.isBusy) return;
    this.#isCleanUpDue = false;
    const { limitBytes, usedBytes } = this.#server.budget;
    const isTooMuch = (): boolean => this.#exceeds(this.liveBytes(), LEFT_BEHIND_SHARE);
    if (!isTooMuch() || (this.#leftovers.forgetCompiled() && !isTooMuch())) return;
    this.#leftovers.reloadLibraries();
    const foreignBytes = Math.max(0, this.liveBytes() - usedBytes);
    this.#foreignBytes = Math.min(foreignBytes, limitBytes * FOREIGN_SHARE_MAX);
  }

  /** Whether the part of `heapBytes` that nothing accounts for is more than a share of the free budget. */
  #exceeds(heapBytes: number, share: number): boolean {
    const { limitBytes, leftBytes, usedBytes } = this.#server.budget;
    const freeBytes = Math.max(leftBytes, limitBytes * FREE_SHARE_MIN);
    return heapBytes - usedBytes - this.#foreignBytes > freeBytes * share;
  }

  /** The heap without the program and without garbage. Takes a full collection. */
  liveBytes(): number {
    this.#server.ports.server.purgeMemory();
    return this.#usedBytes();
  }

  #usedBytes(): number {
    const { server } = this.#server.ports;
    const heapBytes = server.heapBytes?.() ?? server.facts().heapUsed;
    this.#programBytes = Math.min(this.#programBytes, heapBytes);
    const usedBytes = heapBytes - this.#programBytes;
    this.#foreignBytes = Math.min(this.#foreignBytes, usedBytes);
    return usedBytes;
  }
}
