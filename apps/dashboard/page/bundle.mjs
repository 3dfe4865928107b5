// Writes a page as a flat folder of static files. The page has no inline script or style and names no other host, so
// `default-src 'self'` is all the Content-Security-Policy that it needs.

import { copyFile, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'rolldown';
import { resolveSource } from '../../../scripts/lib/ts-hooks.mjs';

/** @param {string} path from this folder */
const here = (path) => fileURLToPath(new URL(path, import.meta.url));
/** @param {string} path such as `uplot/LICENSE` */
const installed = (path) => here(`../node_modules/${path}`);

const FONT = '@fontsource-variable/inter';
const LIBRARIES = ['preact', 'uplot', FONT];

/**
 * Bundles `entry` with the sources of the packages that it imports. Replaces the folder `outDir`.
 *
 * @param {object} page
 * @param {string} page.entry the module that renders into `document.body`
 * @param {string} page.outDir
 * @param {string} page.title as HTML
 * @param {readonly string[]} [page.styles] CSS files that follow the shared ones
 */
export async function bundlePage({ entry, outDir, title, styles = [] }) {
  await rm(outDir, { recursive: true, force: true });
  await mkdir(outDir, { recursive: true });
  const shared = (await readdir(here('styles'))).sort().map((name) => here(`styles/${name}`));
  const sheets = [installed('uplot/dist/uPlot.min.css'), ...shared, ...styles];
  const licences = LIBRARIES.map(
    async (name) => `${name}\n\n${await readFile(installed(`${name}/LICENSE`), 'utf8')}`,
  );
  await Promise.all([
    bundleScript(entry, outDir),
    writeJoined(
      join(outDir, 'page.css'),
      sheets.map((file) => readFile(file, 'utf8')),
    ),
    writeJoined(join(outDir, 'licenses.txt'), licences),
    writeFile(join(outDir, 'index.html'), html(title)),
    copyFile(here('icon.svg'), join(outDir, 'icon.svg')),
    copyFile(installed(`${FONT}/files/inter-latin-wght-normal.woff2`), join(outDir, 'inter.woff2')),
  ]);
}

/**
 * @param {string} entry
 * @param {string} outDir
 */
function bundleScript(entry, outDir) {
  return build({
    input: { page: entry },
    platform: 'browser',
    tsconfig: false,
    transform: { target: 'es2023', jsx: { runtime: 'automatic', importSource: 'preact' } },
    plugins: [
      {
        name: 'workspace-sources',
        resolveId: {
          filter: { id: /^@slotmesh\// },
          handler: (id) => ({ id: fileURLToPath(resolveSource(id)), moduleSideEffects: false }),
        },
      },
    ],
    output: { dir: outDir, format: 'es', minify: true },
  });
}

/**
 * @param {string} file
 * @param {readonly Promise<string>[]} texts
 */
async function writeJoined(file, texts) {
  await writeFile(file, (await Promise.all(texts)).join('\n'));
}

/** @param {string} title */
function html(title) {
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${title}</title>
<link rel="icon" href="icon.svg">
<link rel="stylesheet" href="page.css">
<script type="module" src="page.js"></script>
<body><noscript>This page needs JavaScript.</noscript></body>
</html>
`;
}
