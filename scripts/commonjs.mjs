// Makes what `require` loads, for projects that do not use ES modules, such as most that test with jest. It runs in the folder of a built
// package. For each entry of `exports` with a `require` condition it writes
//
// - one file with all modules of the package that the entry needs. Entries share a further file, so that a class exists only once;
// - the type declarations once more, because TypeScript takes the kind of a module from the folder of its declarations.
//
// {
//   "import": { "types": "./dist/index.d.ts", "default": "./dist/index.js" },
//   "require": { "types": "./dist/commonjs/index.d.ts", "default": "./dist/commonjs/index.js" }
// }
//
// An entry that is published as a bundle gets only its declarations here. The package's rolldown.config.js then writes both formats.

import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { rolldown } from 'rolldown';
import { licences } from './bundle/licences.mjs';

const OUTPUT = 'dist/commonjs';

/** @typedef {{ types: string, default: string }} Target */
/** @typedef {{ import?: Target, require?: Target } | string} Entry */

/** @type {{ exports: Record<string, Entry>, dependencies?: Record<string, string> }} */
const manifest = JSON.parse(readFileSync('package.json', 'utf8'));
const dependencies = Object.keys(manifest.dependencies ?? {});

rmSync(OUTPUT, { recursive: true, force: true });
mkdirSync(OUTPUT, { recursive: true });
writeFileSync(join(OUTPUT, 'package.json'), '{ "type": "commonjs" }\n');
/** @type {Record<string, string>} */
const modules = {};
for (const entry of Object.values(manifest.exports)) {
  if (typeof entry === 'string' || entry.import === undefined || entry.require === undefined)
    continue;
  const module = entry.import.types.replace(/\.d\.ts$/, '.js');
  if (entry.import.default === module)
    modules[posix.relative(OUTPUT, entry.require.default)] = module;
  copyDeclarations(entry.import.types, entry.require.types, new Set());
}
if (Object.keys(modules).length > 0) await bundle(modules);

/** @param {Record<string, string>} input the module of each entry, by its path in the output */
async function bundle(input) {
  const build = await rolldown({
    input,
    platform: 'node',
    plugins: [licences()],
    external: (id) => dependencies.some((name) => id === name || id.startsWith(`${name}/`)),
    // Our modules do nothing when they are loaded, so those that are not used can be left out.
    treeshake: { moduleSideEffects: false },
  });
  await build.write({
    dir: OUTPUT,
    entryFileNames: '[name]',
    // What `import()` loads stays a file of its own.
    chunkFileNames: '[name].js',
    format: 'cjs',
  });
  await build.close();
}

/**
 * Copies declarations with all that they import from their package.
 *
 * @param {string} from
 * @param {string} to
 * @param {Set<string>} copied
 */
function copyDeclarations(from, to, copied) {
  if (copied.has(from)) return;
  copied.add(from);
  const text = readFileSync(from, 'utf8');
  mkdirSync(dirname(to), { recursive: true });
  writeFileSync(to, text.replace(/^\/\/# sourceMappingURL=.*\n?/m, ''));
  // The compiler writes double quotes in the types that it has inferred.
  for (const [, imported] of text.matchAll(/(?:from |import\()['"](\.[^'"]+)\.[jt]s['"]/g)) {
    const declarations = `${imported}.d.ts`;
    copyDeclarations(join(dirname(from), declarations), join(dirname(to), declarations), copied);
  }
}
