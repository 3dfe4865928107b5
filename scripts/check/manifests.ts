// What all package.json files share. It follows from the folder, so one function makes it: `npm run check` compares, and
// `npm run fix` writes.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Finding } from './finding.ts';
import { buildVersion } from './versions.ts';
import type { Package } from './workspace.ts';

const REPOSITORY = 'https://github.com/slotmesh/slotmesh';
/** The packages use the ES2023 library. Working on them needs newer versions: see package.json of the repository. */
const ENGINES = { node: '>=20' };

interface Target {
  readonly types: string;
  readonly default: string;
}

/** A package.json, as far as it matters here. */
export interface Manifest {
  readonly name: string;
  readonly exports: Readonly<
    Record<string, string | { readonly import?: Target; readonly require?: Target }>
  >;
  readonly keywords?: readonly string[] | undefined;
  readonly bin?: Readonly<Record<string, string>>;
  readonly scripts?: Readonly<Record<string, string>>;
  readonly [field: string]: unknown;
}

/**
 * The manifest of the package in `directory` (such as `packages/resp`) with all that packages share, in one order of fields. Its own are the name,
 * version, description, keywords, commands, build script, dependencies, and which entries it has.
 */
export function completeManifest(directory: string, own: Manifest): Manifest {
  const { name, version, description, keywords, bin, scripts, ...others } = own;
  const entries = Object.keys(own.exports).filter((entry) => entry !== './package.json');
  const subpaths = entries.filter((entry) => entry !== '.');
  return {
    ...{ name, version, description, keywords },
    license: 'MIT',
    homepage: `${REPOSITORY}/tree/main/${directory}#readme`,
    bugs: { url: `${REPOSITORY}/issues` },
    repository: { type: 'git', url: `git+${REPOSITORY}.git`, directory },
    engines: ENGINES,
    type: 'module',
    ...(directory.startsWith('packages/') && { sideEffects: false }),
    // For tools that do not know `exports`, such as TypeScript with `moduleResolution: node`.
    main: './dist/commonjs/index.js',
    types: './dist/commonjs/index.d.ts',
    ...(subpaths.length > 0 && {
      typesVersions: { '*': Object.fromEntries(subpaths.map(oldTypes)) },
    }),
    exports: {
      ...Object.fromEntries(entries.map((entry) => [entry, conditions(entry, own)])),
      './package.json': './package.json',
    },
    ...(bin && { bin }),
    files: [...(bin ? ['bin'] : []), 'dist', 'docs', 'src', '!**/*.test.ts', 'CHANGELOG.md'],
    publishConfig: { access: 'public', provenance: true },
    scripts: { ...scripts, test: 'node ../../scripts/test.mjs' },
    dependencies: others.dependencies,
    devDependencies: others.devDependencies,
  };
}

/** `./testing` for `require` and `import` lies in folders of that name; only `import` may get a bundle instead. */
function conditions(entry: string, own: Manifest): { import: Target; require: Target } {
  const index = entry === '.' ? 'index' : `${entry.slice(2)}/index`;
  const before = own.exports[entry];
  const current = typeof before === 'object' ? before.import?.default : undefined;
  const isBundle = current?.startsWith('./dist/program/');
  return {
    import: {
      types: `./dist/${index}.d.ts`,
      default: isBundle && current ? current : `./dist/${index}.js`,
    },
    require: {
      types: `./dist/commonjs/${index}.d.ts`,
      default: `./dist/commonjs/${index}.js`,
    },
  };
}

function oldTypes(entry: string): [string, string[]] {
  const name = entry.slice(2);
  return [name, [`./dist/commonjs/${name}/index.d.ts`]];
}

/** The root's manifest ships the package `slotmesh` from the folder `standalone` (scripts/lib/standalone.mjs), so it has the same entries. */
function completeRootManifest(own: Manifest, slotmesh: Manifest): Manifest {
  const { name, version, description, keywords, main, types, typesVersions, exports, bin } =
    slotmesh;
  const entries = JSON.stringify({ main, types, typesVersions, exports, bin });
  const shipped = JSON.parse(entries.replace(/"(?:\.\/)?(dist|bin)\//g, '"./standalone/$1/'));
  return { ...own, name, version, description, keywords, ...shipped, files: ['standalone'] };
}

/** The text that each manifest should have, by its path. */
function completeTexts(packages: readonly Package[], root: string): Map<string, string> {
  const read = (directory: string): Manifest =>
    JSON.parse(readFileSync(join(root, directory, 'package.json'), 'utf8'));
  const texts = new Map<string, string>();
  for (const { directory, name, version } of packages) {
    const manifest = completeManifest(directory, read(directory));
    texts.set(`${directory}/package.json`, formatManifest(manifest));
    if (name !== 'slotmesh') continue;
    const built = { ...manifest, version: buildVersion(version, root) };
    texts.set('package.json', formatManifest(completeRootManifest(read('.'), built)));
  }
  return texts;
}

/** Finds manifests that differ from what `completeManifest` makes of them, and those that no search would find. */
export function checkManifests(packages: readonly Package[], root: string): Finding[] {
  return [...completeTexts(packages, root)].flatMap(([file, complete]) => {
    const text = readFileSync(join(root, file), 'utf8');
    const findings: Finding[] = [];
    if (text !== complete) {
      const message = 'differs from the other manifests; `npm run fix` repairs it';
      findings.push({ file, line: 0, message });
    }
    if (!JSON.parse(text).keywords?.includes('redis')) {
      findings.push({ file, line: 0, message: 'has no keywords, or not `redis`' });
    }
    return findings;
  });
}

/** Writes what `checkManifests` asks for. */
export function fixManifests(packages: readonly Package[], root: string): void {
  for (const [file, complete] of completeTexts(packages, root)) {
    const path = join(root, file);
    if (readFileSync(path, 'utf8') !== complete) writeFileSync(path, complete);
  }
}

function formatManifest(manifest: Manifest): string {
  return `${JSON.stringify(manifest, null, 2)}\n`;
}
