// Loads the file of a `loadmodule` line. `require` loads ES modules too, and lets a configuration be read without a promise.

import { existsSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { DirectiveError } from '@slotmesh/server';
import { loadFailureText, namingLines } from './load-failure.ts';

/** A relative path is looked for in `dir`, as Redis does, and then in the working directory. */
export function importModule(
  path: string,
  directory: string,
): { absolutePath: string; exported: unknown } {
  if (/\.(so|dylib|dll)$/i.test(path)) {
    throw new DirectiveError(
      'modules in machine code are not supported: delete this line. JSON and Bloom filters are built in',
    );
  }
  const places = [...new Set([resolve(directory, path), resolve(path)])];
  const absolutePath = places.find((place) => existsSync(place));
  if (absolutePath === undefined)
    throw new DirectiveError(`there is no file ${places.join(' or ')}`);
  let loaded: { default?: unknown; name?: unknown } | null;
  try {
    loaded = createRequire(absolutePath)(realpathSync(absolutePath));
  } catch (error) {
    throw new DirectiveError(
      `${absolutePath} cannot be loaded: ${loadFailureText(absolutePath, error)}`,
    );
  }
  // CommonJS exports the extension as the module itself.
  const exported = loaded?.default ?? (loaded?.name === undefined ? undefined : loaded);
  if (exported === undefined) throw new DirectiveError(`${absolutePath} has no default export`);
  if (typeof exported !== 'function') return { absolutePath, exported };
  return { absolutePath, exported: namingLines(exported as () => unknown) };
}
