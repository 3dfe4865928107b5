// Builds a copy of the package in memory. Its private fields are ordinary ones, so that the search can compare and restore states.

import assert from 'node:assert/strict';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'rolldown';
import type { Durability } from '../../src/index.ts';

/** A change of one file in `src`. */
export interface Edit {
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

/** Throws unless the text of `bug` occurs exactly once in its file. */
export async function openCopy(bug?: Edit): Promise<typeof Durability> {
  let places = 0;
  const transform = (source: string, path: string): string => {
    const parts = basename(path) === bug?.file ? source.split(bug.find) : [source];
    places += parts.length - 1;
    return parts.join(bug?.replace).replace(/#(?=[a-z])/g, '_');
  };
  const { output } = await build({
    input: fileURLToPath(new URL('../../src/durability.ts', import.meta.url)),
    external: /^@slotmesh\//,
    plugins: [{ name: 'open-copy', transform }],
    output: { format: 'cjs', strict: true },
    write: false,
  });
  assert(bug === undefined || places === 1, `${bug?.file} has ${places} times: ${bug?.find}`);
  const [{ code, imports }] = output;
  const modules = new Map<string, unknown>();
  for (const name of imports) modules.set(name, await import(name));
  const run = new Function('exports', 'require', `${code}\nreturn exports.Durability;`);
  return run({}, (name: string) => modules.get(name));
}
