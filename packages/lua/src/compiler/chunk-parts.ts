// What the functions of a chunk share: the places that can raise errors, the names of fields, and constants that are no text.

import { charge } from '../runtime/memory.ts';
import type { Frame, Site, Sites } from '../runtime/stack.ts';
import type { Variable } from '../syntax/ast.ts';
import { LuaTable } from '../table.ts';
import type { LuaFunction, LuaValue } from '../values.ts';
import type { CodeCache } from './code-cache.ts';

/** What a site takes with its code, for the limit of memory. */
const SITE_BYTES = 400;

/** What a chunk finds around it. */
export interface ChunkSurroundings {
  readonly globals: LuaTable;
  /** Globals that the host changes between executions though programs cannot. */
  readonly changing: ReadonlySet<string>;
  /** Where the chunk shares its code with others that differ only in their literals. Null: it gets its own. */
  readonly codeCache: CodeCache | null;
  /** Its variables may outlive a call, so the journal has to see their changes. */
  readonly isJournaled: boolean;
}

export class ChunkParts {
  readonly sites: Sites = [undefined];
  readonly names: string[] = [];
  readonly keyLists: (readonly string[])[] = [];
  readonly constants: LuaValue[] = [];
  /** Declarations of functions that are made with the chunk. */
  readonly functions: string[] = [];
  readonly #constantNumbers = new Map<LuaValue, number>();
  readonly #chunkName: string;
  readonly #surroundings: ChunkSurroundings;

  constructor(chunkName: string, surroundings: ChunkSurroundings) {
    this.#chunkName = chunkName;
    this.#surroundings = surroundings;
  }

  /** Whether the variable has a stamp for the journal. */
  isStamped({ assigned, captured }: Variable): boolean {
    return assigned && captured && this.#surroundings.isJournaled;
  }

  site(
    { line, first, second, isTail }: Omit<Site, 'sites' | 'number' | 'chunkName' | 'frame'>,
    frame: Frame,
  ): number {
    charge(SITE_BYTES);
    const { sites } = this;
    const number = sites.length;
    // Long scripts have thousands of sites. Copying an object with `...` took a third of the time to compile them.
    sites.push({ chunkName: this.#chunkName, line, first, second, isTail, frame, sites, number });
    return number;
  }

  /** The code for the name of a field or a global, at one place of the program. */
  name(name: string): string {
    return `k${this.names.push(name) - 1}`;
  }

  /** The code for the keys of the tables that a constructor makes. */
  keyList(names: readonly string[]): string {
    return `l${this.keyLists.push(names) - 1}`;
  }

  /** The code for a number or a string of the source. Shared code finds it among the constants. */
  literal<T extends number | string>(value: T, write: (value: T) => string): string {
    if (this.#surroundings.codeCache === null) return write(value);
    return `c${this.constants.push(value) - 1}`;
  }

  constant(value: LuaValue): string {
    const number = this.#constantNumbers.get(value) ?? this.constants.push(value) - 1;
    this.#constantNumbers.set(value, number);
    return `c${number}`;
  }

  /** The value of a global that cannot change; undefined if it can. */
  knownGlobal(name: string): LuaValue {
    const { globals, changing } = this.#surroundings;
    return globals.readonly && !changing.has(name) ? globals.get(name) : undefined;
  }
}

/** The value of a field that cannot change. */
export function knownField(table: LuaValue, name: string): LuaValue {
  return table instanceof LuaTable && table.readonly ? table.get(name) : undefined;
}

export function isFunction(value: LuaValue): value is LuaFunction {
  return typeof value === 'function';
}
