// Which tier of tests a command line of `npm test` means.

import { availableParallelism } from 'node:os';
import { parseCLI } from 'vitest/node';

/** The projects that an option runs beside the project `long`. */
const BESIDE_LONG = new Map([
  ['--long', ['--project=failover']],
  ['--all', ['--project=failover', '--project=quick']],
]);

/**
 * The arguments of each vitest process. The failover tests run one after the other and mostly wait, so a process of their own runs them
 * beside the first long tests, which compute. The quick tests follow them, and use the cores while the later long tests wait.
 *
 * @param {readonly string[]} args
 * @returns {(readonly string[])[]}
 */
export function runsFor(args) {
  const projects = BESIDE_LONG.get(args[0]);
  if (projects === undefined) return [withTier(args)];
  if (args.length > 1) return [['--project=long', ...projects, ...args.slice(1)]];
  // Half of the long tests wait for other processes, and leave their core idle.
  return [['--project=long', `--maxWorkers=${availableParallelism() + 2}`], projects];
}

/**
 * The arguments for vitest: the quick tier, unless they name files or a tier.
 *
 * @param {readonly string[]} args
 */
export function withTier(args) {
  const { filter, options } = parseCLI(['vitest', 'run', ...args], { allowUnknownOptions: true });
  const hasChosen = filter.length > 0 || options.project !== undefined;
  return hasChosen ? args : ['--project=quick', ...args];
}
