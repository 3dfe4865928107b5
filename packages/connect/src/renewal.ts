// A program that keeps running has to follow its files of passwords, secrets and certificates, which operators replace.

import { fileVersion } from '@slotmesh/io/internal';
import { OptionError } from './errors.ts';

/**
 * Calls `read` now, and again when the result is asked for after one of the files has changed. A file that is missing or half
 * written leaves the former result in use.
 * @throws OptionError from the first call of `read`
 */
export function renewed<T>(paths: readonly (string | undefined)[], read: () => T): () => T {
  const versions = (): string => paths.map((path) => path && fileVersion(path)).join();
  let seen = versions();
  let value = read();
  return () => {
    const now = versions();
    if (now === seen) return value;
    try {
      value = read();
      seen = now;
    } catch (error) {
      if (!(error instanceof OptionError)) throw error;
    }
    return value;
  };
}
