// Libraries of functions, by their names. Functions of all libraries have one namespace, in which upper and lower case are the same.

import type { LuaFunction } from '@slotmesh/lua';
import type { MemoryBudget } from '@slotmesh/machine';
import { TextMap, TextSet } from '@slotmesh/machine/internal';

export interface LibraryFunction {
  readonly name: string;
  readonly description: string | null;
  /** `ScriptFlag` bits. */
  readonly flags: number;
  readonly run: LuaFunction;
  /** See `Runnable`. */
  isSlow: boolean;
}

export interface Library {
  readonly name: string;
  /** The whole code with its first line, a character per byte. */
  readonly code: string;
  readonly functions: ReadonlyMap<string, LibraryFunction>;
  /** Roughly what it takes on the heap when it has loaded. */
  readonly heldBytes: number;
}

/** The share of the budget for all libraries. A node that takes over other data holds the old and the new ones for a moment. */
const BUDGET_SHARE = 1 / 2;

export class Libraries {
  /** Grows with each change. */
  changeCount = 0;
  #libraries = new TextMap<Library>();
  #functions = new TextMap<LibraryFunction>();

  /** By the same names as the functions. */
  #owners = new TextMap<Library>();
  readonly #budget: MemoryBudget | null;
  #heldBytes = 0;

  /** The libraries of a server count against its budget. */
  constructor(budget: MemoryBudget | null = null) {
    this.#budget = budget;
  }

  /** Whether the budget has room for these libraries, in place of those with their names, or of all others. */
  hasRoomFor(added: readonly Library[], replacesAll: boolean): boolean {
    if (this.#budget === null) return true;
    let moreBytes = replacesAll ? -this.#heldBytes : 0;
    for (const { name, heldBytes } of added) {
      moreBytes += heldBytes - (replacesAll ? 0 : (this.get(name)?.heldBytes ?? 0));
    }
    const { leftBytes, limitBytes } = this.#budget;
    return (
      moreBytes <= 0 ||
      moreBytes <= Math.min(leftBytes, limitBytes * BUDGET_SHARE - this.#heldBytes)
    );
  }

  get size(): number {
    return this.#libraries.size;
  }

  get functionCount(): number {
    return this.#functions.size;
  }

  /** The code of each library. */
  get codes(): string[] {
    return Array.from(this.#libraries.values(), ({ code }) => code);
  }

  [Symbol.iterator](): IterableIterator<Library> {
    return this.#libraries.values();
  }

  get(name: string): Library | undefined {
    return this.#libraries.get(name);
  }

  /** The function of that name, in any case. */
  findFunction(name: string): LibraryFunction | undefined {
    return this.#functions.get(name.toLowerCase());
  }

  /**
   * Adds libraries, all or none of them. With `replaces` they take the place of libraries of the same name. Returns why they cannot be
   * added, null if they have been.
   */
  add(libraries: Iterable<Library>, replaces: boolean): string | null {
    const added = [...libraries];
    const conflict = this.conflictOf(added, replaces);
    if (conflict !== null) return conflict;
    for (const { name } of added) this.delete(name);
    this.changeCount += added.length;
    for (const library of added) {
      this.#libraries.set(library.name, library);
      this.#heldBytes += library.heldBytes;
      this.#budget?.hold(library.heldBytes);
      for (const [name, entry] of library.functions) {
        this.#functions.set(name.toLowerCase(), entry);
        this.#owners.set(name.toLowerCase(), library);
      }
    }
    return null;
  }

  /** Why {@link add} would refuse these libraries; null if it would not. */
  conflictOf(added: readonly Library[], replaces: boolean): string | null {
    const names = new TextSet(added.map(({ name }) => name));
    if (!replaces) {
      for (const name of names) {
        if (this.#libraries.has(name)) return `Library ${name} already exists`;
      }
    }
    for (const { functions } of added) {
      for (const name of functions.keys()) {
        const owner = this.#owners.get(name.toLowerCase());
        if (owner !== undefined && !names.has(owner.name)) return `Function ${name} already exists`;
      }
    }
    return null;
  }

  /** False if there is no library of that name. */
  delete(name: string): boolean {
    const library = this.#libraries.get(name);
    if (library === undefined) return false;
    this.changeCount++;
    this.#libraries.delete(name);
    this.#heldBytes -= library.heldBytes;
    this.#budget?.release(library.heldBytes);
    for (const functionName of library.functions.keys()) {
      this.#functions.delete(functionName.toLowerCase());
      this.#owners.delete(functionName.toLowerCase());
    }
    return true;
  }

  clear(): void {
    this.replaceWith(new Libraries());
  }

  /** Takes over the libraries of `other` in constant time. `other` has no budget, and must not be used afterwards. */
  replaceWith(other: Libraries): void {
    this.changeCount += this.size + other.size;
    this.#budget?.release(this.#heldBytes);
    this.#budget?.hold(other.#heldBytes);
    this.#heldBytes = other.#heldBytes;
    this.#libraries = other.#libraries;
    this.#functions = other.#functions;
    this.#owners = other.#owners;
  }
}
