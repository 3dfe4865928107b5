// Which tier of tests a command line of `npm test` means.

import { availableParallelism } from 'node:os';
import { parseCLI } from 'vitest/node';

/** The projects that an option runs beside the failover tests. */
const BESIDE_FAILOVERS = new Map([
  ['--long', ['--project=long']],
  ['--all', ['--project=long', '--project=quick']],
]);

/**
 * The arguments of each vitest process. The failover tests run one after the other and mostly wait, so a process of their own runs them
 * beside the others.
 *
 * @param {readonly string[]} args
 * @returns {(readonly string[])[]}
 */
export function runsFor(args) {
  const projects = BESIDE_FAILOVERS.get(args[0]);
  if (projects === undefined) return [withTier(args)];
  if (args.length > 1) return [[...projects, '--project=failover', ...args.slice(1)]];
  // Half of the long tests wait for other processes, and leave their core idle.
  return [[...projects, `--maxWorkers=${availableParallelism() + 1}`], ['--project=failover']];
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
