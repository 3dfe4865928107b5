// The files of the page, which the build writes into one flat folder.

import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { errorCode } from '@slotmesh/io';

const TYPES: ReadonlyMap<string, string> = new Map([
  ['html', 'text/html; charset=utf-8'],
  ['js', 'text/javascript; charset=utf-8'],
  ['css', 'text/css; charset=utf-8'],
  ['txt', 'text/plain; charset=utf-8'],
  ['svg', 'image/svg+xml'],
  ['woff2', 'font/woff2'],
]);

/** A name without a folder, so no path leads out of the page's. */
const FILE = /^\/([\w-]{1,64}\.(\w+))$/;

/** The file at the path of a URL. Null if there is none. */
export async function readPageFile(path: string): Promise<{ type: string; bytes: Buffer } | null> {
  const [, name, extension] = FILE.exec(path === '/' ? '/index.html' : path) ?? [];
  const type = TYPES.get(extension);
  if (type === undefined) return null;
  // This module may be part of another package's bundle. The search begins above it, because `dist/commonjs` has a manifest that hides ours.
  const { resolve } = createRequire(new URL('../', import.meta.url));
  const manifest = resolve('@slotmesh/dashboard/package.json');
  try {
    return { type, bytes: await readFile(join(dirname(manifest), 'dist', 'page', name)) };
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return null;
    throw error;
  }
}
