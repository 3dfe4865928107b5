// Which tier of tests a command line of `npm test` means.

import { parseCLI } from 'vitest/node';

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
