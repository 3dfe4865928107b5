// The module hooks behind register-ts.mjs.

import { createHash, randomUUID } from 'node:crypto';
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { basename } from 'node:path';

const root = new URL('../../', import.meta.url);
/** Transformed modules, by the hash of their name and text, and of the options. */
const CACHE = new URL('node_modules/.cache/slotmesh-ts/', root);
const OPTIONS = /** @type {const} */ ({
  lang: 'ts',
  target: 'es2023',
  sourcemap: true,
  typescript: { onlyRemoveTypeImports: true },
});
const APPS = ['node', 'cluster', 'proxy', 'dashboard'];

/**
 * The source of an entry of one of our packages; any other specifier is returned as it is.
 * @param {string} specifier
 * @param {{ parentURL?: string | undefined }} [importer] a built module keeps the built packages
 */
export function resolveSource(specifier, importer = {}) {
  const match = /^@slotmesh\/([a-z0-9-]+)(\/[a-z]+)?$/.exec(specifier);
  if (match === null || /\/dist\/.*\.js$/.test(importer.parentURL ?? '')) return specifier;
  const folder = `${APPS.includes(match[1]) ? 'apps' : 'packages'}/${match[1]}`;
  return new URL(`${folder}/src${match[2] ?? ''}/index.ts`, root).href;
}

/** @type {import('node:module').ResolveHook} */
export function resolve(specifier, context, next) {
  return next(resolveSource(specifier, context), context);
}

/** @type {import('node:module').LoadHook} */
export async function load(url, context, next) {
  if (!url.startsWith('file:') || !url.endsWith('.ts')) return next(url, context);
  const text = await readFile(new URL(url), 'utf8');
  const name = basename(url);
  const hash = createHash('sha256')
    .update(JSON.stringify([OPTIONS, name]))
    .update(text)
    .digest('hex');
  const cached = new URL(`${hash}.js`, CACHE);
  const source = await readFile(cached, 'utf8').catch(() => transformed(name, text, cached));
  return { format: 'module', source, shortCircuit: true };
}

/**
 * What the compiler would emit for a module. The cache keeps it, because a process that transforms a whole server takes seconds to start.
 * @param {string} name
 * @param {string} text
 * @param {URL} cached
 */
async function transformed(name, text, cached) {
  const { transformWithOxc } = await import('vite');
  const result = await transformWithOxc(text, 'module.ts', OPTIONS);
  const map = JSON.stringify({ ...result.map, sources: [name], sourcesContent: [] });
  const code = `${result.code}\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString('base64')}`;
  // Other processes and threads may read or write the same file at this moment.
  const unfinished = new URL(`${cached.href}.${randomUUID()}`);
  try {
    await mkdir(CACHE, { recursive: true });
    await writeFile(unfinished, code);
    await rename(unfinished, cached);
  } catch {
    // Where nothing can be written, the next process takes longer.
  }
  return code;
}
