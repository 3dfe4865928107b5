// Which tests and mutants a set of changed files affects. All paths are from the root.
// Tests start built programs, which no import shows. So sources count by package, and only the helpers of tests by file.

import { posix } from 'node:path';
import { isScripted, type Mutant } from '../../packages/simulator/mutants/mutant.ts';

export interface Checkout {
  /** Folders, such as `packages/resp`. */
  readonly packages: readonly string[];
  /** Empty for a file that does not exist. */
  read(path: string): string;
}

/** The settings and tools that build or run every test. */
const TOOLING =
  /^([^/]+\.(json|yaml|ts)|types\/.*|scripts\/([^/]+\.mjs|(lib|bundle|testing)\/.*))$/;
/** The files of a package that are no input of its build. */
const NOT_BUILT = /^\w+\/[\w-]+\/(test|bench|soak|fuzz|mutants|scripts)\/|\.(test\.ts|md)$/;
/** The checks that find mutants, and the code that runs them. */
const SEARCH = /^packages\/simulator\/(src\/|mutants\/(build|edit|main|mutant|search|worker)\.)/;

export function affectedTests(
  tests: readonly string[],
  changed: readonly string[],
  checkout: Checkout,
): string[] {
  if (changed.some((path) => TOOLING.test(path))) return [...tests];
  const rebuilt = rebuiltPackages(changed, checkout);
  // A test may read or start any file of its own folder.
  const folders = new Set(changed.filter((path) => !/\.(test\.ts|md)$/.test(path)).map(folderOf));
  // These tests pack and install all packages.
  if (rebuilt.size > 0) folders.add('scripts/test');
  const words = [
    ...[...rebuilt].flatMap(([folder, name]) => [`${folder}/`, `from '${name}'`, `'${name}/`]),
    // Tests run the examples of the manual, and the files of deployments.
    ...changed.flatMap((path) => /^(docs|deploy)(?=\/)|README\.md$/.exec(path)?.[0] ?? []),
  ];
  const isAffected = (file: string): boolean => {
    if (changed.includes(file) || rebuilt.has(folderOf(file))) return true;
    const code = checkout.read(file).replace(/^\s*(\/\/|\/?\*).*/gm, '');
    return words.some((word) => code.includes(word));
  };
  return tests.filter(
    (test) => folders.has(folderOf(test)) || withHelpers(test, checkout).some(isAffected),
  );
}

/** A mutant is affected by a file that it edits, by its script, by its definition, and by the simulator itself. */
export function affectedMutants(
  mutants: readonly Mutant[],
  changed: readonly string[],
  checkout: Checkout,
): Mutant[] {
  if (changed.some((path) => SEARCH.test(path))) return [...mutants];
  const tables = changed
    .filter((path) => path.startsWith('packages/simulator/mutants/'))
    .map((path) => checkout.read(path));
  return mutants.filter(
    (mutant) =>
      mutant.edits.some(({ file }) => changed.includes(`packages/${file}`)) ||
      tables.some((text) => text.includes(`'${mutant.name}'`)) ||
      (isScripted(mutant) && changed.includes(`packages/simulator/scripts/${mutant.script}.txt`)),
  );
}

/** The names of the changed packages and of all that depend on them, by folder. */
function rebuiltPackages(changed: readonly string[], checkout: Checkout): Map<string, string> {
  const folders = new Set(changed.filter((path) => !NOT_BUILT.test(path)).map(folderOf));
  const manifests = new Map<string, { name: string; dependencies?: Record<string, string> }>(
    checkout.packages.map((one) => [one, JSON.parse(checkout.read(`${one}/package.json`))]),
  );
  const rebuilt = new Map<string, string>();
  // A Set also visits what is added meanwhile.
  for (const folder of folders) {
    const name = manifests.get(folder)?.name;
    if (name === undefined) continue;
    rebuilt.set(folder, name);
    for (const [other, { dependencies = {} }] of manifests) {
      if (name in dependencies) folders.add(other);
    }
  }
  return rebuilt;
}

/** A test, and the modules that it reaches by relative paths. The walk ends at the sources of a package. */
function withHelpers(test: string, checkout: Checkout): string[] {
  const files = new Set([test]);
  for (const file of files) {
    if (file !== test && file.includes('/src/')) continue;
    for (const [, path] of checkout.read(file).matchAll(/'(\.\.?\/[\w./-]+\.(?:ts|mjs))'/g)) {
      files.add(posix.join(posix.dirname(file), path));
    }
  }
  return [...files];
}

function folderOf(path: string): string {
  return path.split('/', 2).join('/');
}
