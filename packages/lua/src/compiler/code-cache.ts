// Generated code that the JavaScript engine has compiled already. That step takes ten times as long as all of ours before it.

import type { LuaFunction } from '../values.ts';

/** Makes the main function of a chunk from the parts that its code names. */
export type ChunkFactory = (...parts: unknown[]) => LuaFunction;

/** A cache with more code starts again. With what the engine makes of the code, this is about a megabyte. */
const CHARACTERS_MAX = 256 * 1024;

export function factoryOf(code: string): ChunkFactory {
  return new Function('surroundings', 's', 'l', 'globals', 'constants', code) as ChunkFactory;
}

export class CodeCache {
  readonly #factories = new Map<string, ChunkFactory>();
  #characters = 0;

  factoryOf(code: string): ChunkFactory {
    const known = this.#factories.get(code);
    if (known !== undefined) return known;
    const factory = factoryOf(code);
    this.#factories.set(code, factory);
    this.#characters += code.length;
    if (this.#characters > CHARACTERS_MAX) {
      this.#factories.clear();
      this.#characters = 0;
    }
    return factory;
  }
}
