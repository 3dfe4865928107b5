// Subscriptions that one connection has to begin or to end. They are sent in waves: a node closes a subscriber's connection when too many
// confirmations wait there.

import { all, type Task } from '../runtime/task.ts';
import { kindOfKey } from './subscription.ts';

const WAVE_NAMES_MAX = 1024;
const WAVE_BYTES_MAX = 256 * 1024;

export class LinkChanges {
  /** Keys that one command may name together: by slot, or else by kind. */
  readonly #lists: Map<number | string, string[]> = new Map();

  /** `group` is that of `groupOf`. */
  add(key: string, group: number): void {
    const id = group >= 0 ? group : kindOfKey(key);
    const keys = this.#lists.get(id) ?? [];
    if (keys.push(key) === 1) this.#lists.set(id, keys);
  }

  /** Calls `send` for each command. Stops after a wave with an error, and returns that; otherwise null. */
  *run(send: (keys: readonly string[]) => Task<string | null>): Task<string | null> {
    for (const wave of this.#waves()) {
      const error = firstError(yield* all(wave.map(send)));
      if (error !== null) return error;
    }
    return null;
  }

  *#waves(): Generator<string[][]> {
    let wave: string[][] = [];
    let [names, bytes] = [0, 0];
    for (const keys of this.#lists.values()) {
      let start = 0;
      for (const [i, key] of keys.entries()) {
        bytes += key.length;
        if (++names < WAVE_NAMES_MAX && bytes < WAVE_BYTES_MAX) continue;
        yield [...wave, keys.slice(start, i + 1)];
        [wave, names, bytes, start] = [[], 0, 0, i + 1];
      }
      if (start < keys.length) wave.push(keys.slice(start));
    }
    if (wave.length > 0) yield wave;
  }
}

export function firstError(results: readonly (string | null)[]): string | null {
  return results.find((one) => one !== null) ?? null;
}
