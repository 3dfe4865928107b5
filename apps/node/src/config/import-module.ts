// Loads the file of a `loadmodule` line. `require` loads ES modules too, and lets a configuration be read without a promise.

import { existsSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { DirectiveError } from '@slotmesh/server';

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
    const isAsync = (error as { code?: unknown } | null)?.code === 'ERR_REQUIRE_ASYNC_MODULE';
    const reason = isAsync ? 'it uses await at the top level' : String(error).split('\n')[0];
    throw new DirectiveError(`${absolutePath} cannot be loaded: ${reason}`);
  }
  // CommonJS exports the extension as the module itself.
  const exported = loaded?.default ?? (loaded?.name === undefined ? undefined : loaded);
  if (exported === undefined) throw new DirectiveError(`${absolutePath} has no default export`);
  return { absolutePath, exported };
}
