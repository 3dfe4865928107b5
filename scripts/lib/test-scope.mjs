// Which files a command line of `npm test` means inside a package, and whether they need the build.

import { existsSync, readdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import { parseCLI } from 'vitest/node';
import { Failure, root } from './run.mjs';

/** The tests below `packages` that load built files. All others read the sources. */
const NEED_BUILD = [
  'packages/io/test/file-lock.test.ts',
  'packages/io/test/lock-proofs.test.ts',
  'packages/member/test/bench.test.ts',
  'packages/member/test/examples.test.ts',
  'packages/migration/test/entries.test.ts',
  'packages/playground/test/bench.test.ts',
  'packages/playground/test/browser/',
  'packages/rdb/test/example.test.ts',
  'packages/simulator/',
];

/**
 * False if the arguments choose only tests that read the sources.
 * @param {readonly string[]} args
 */
export function needsBuild(args) {
  /** @param {string} filter */
  const readsSources = (filter) =>
    filter.startsWith('packages/') &&
    !NEED_BUILD.some((path) => path.startsWith(filter) || filter.startsWith(path));
  const filters = filtersOf(args).map(normalize);
  return filters.length === 0 || !filters.every(readsSources);
}

/**
 * Limits the arguments to one package. Vitest runs the union of its filters, so each is replaced by the package's files that match it.
 *
 * @param {string} directory such as `packages/resp`
 * @param {readonly string[]} args
 */
export function withinPackage(directory, args) {
  const filters = filtersOf(args);
  // `--long` and `--all` have to stay first, and an option at the end could take the path for its value.
  if (filters.length === 0) return args.toSpliced(hasTier(args) ? 1 : 0, 0, `${directory}/`);
  const files = ['src', 'test']
    .map((folder) => `${directory}/${folder}`)
    .filter((folder) => existsSync(join(root, folder)))
    .flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true }).map((file) => `${folder}/${file}`),
    )
    .filter((file) => file.endsWith('.test.ts'))
    .map(normalize);
  return args.flatMap((word, i) => {
    // The same word may also be the value of an option, as in `vote -t vote`.
    if (!filters.includes(word) || !filtersOf(args.with(i, '*')).includes('*')) return word;
    const matches = files.filter((file) => file.includes(normalize(word)));
    if (matches.length === 0) throw new Failure(`no test file of ${directory} matches '${word}'`);
    return matches;
  });
}

/** @param {readonly string[]} args */
function hasTier([first]) {
  return first === '--long' || first === '--all';
}

/** @param {readonly string[]} args */
function filtersOf(args) {
  const words = hasTier(args) ? args.slice(1) : args;
  return parseCLI(['vitest', 'run', ...words], { allowUnknownOptions: true }).filter;
}

/** @param {string} path */
function normalize(path) {
  return posix.normalize(path.replaceAll('\\', '/'));
}
