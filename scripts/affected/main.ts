// The program behind `npm run test:affected`.

import { existsSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { MUTANTS } from '../../packages/simulator/mutants/index.ts';
import { capture, Failure, launch, root, run } from '../lib/run.mjs';
import { packageDirectories } from '../lib/workspace.mjs';
import { affectedMutants, affectedTests, type Checkout } from './selection.ts';

const USAGE = `Usage: npm run test:affected -- [--since COMMIT] [--only KIND] [--list] [FILE...]

Runs the long tests and the mutants that the changed files affect, uncommitted ones included.
  --since COMMIT  compares with the common ancestor of this commit and HEAD (default main)
  --only KIND     tests or mutants
  --list          prints the selection, and runs nothing
  FILE...         takes these files as the change; paths are from the root`;

const OPTIONS = {
  since: { type: 'string', default: 'main' },
  only: { type: 'string' },
  list: { type: 'boolean' },
  help: { type: 'boolean' },
} as const;

const checkout: Checkout = {
  packages: packageDirectories(),
  read: (path) => (existsSync(join(root, path)) ? readFileSync(join(root, path), 'utf8') : ''),
};

await launch(async () => {
  const { values, positionals } = readOptions();
  if (values.help) {
    console.log(USAGE);
    return 0;
  }
  if (![undefined, 'tests', 'mutants'].includes(values.only)) {
    throw new Failure(`--only takes tests or mutants, not '${values.only}'`, 2);
  }
  const changed = await (positionals.length > 0 ? named(positionals) : changedSince(values.since));
  const tests =
    values.only === 'mutants' ? [] : affectedTests(await longTests(), changed, checkout);
  const mutants =
    values.only === 'tests'
      ? []
      : affectedMutants(MUTANTS, changed, checkout).map(({ name }) => name);
  console.log(
    `changed files: ${changed.length}, long test files: ${tests.length}, mutants: ${mutants.length}`,
  );
  if (values.list) {
    for (const name of [...tests, ...mutants]) console.log(name);
    return 0;
  }
  const passes = async (...args: string[]): Promise<boolean> =>
    (await run(process.execPath, args)).code === 0;
  const results = [
    tests.length === 0 || (await passes('scripts/test.mjs', ...tests)),
    mutants.length === 0 || (await passes('scripts/simulate.mjs', '--mutants', ...mutants)),
  ];
  return results.every(Boolean) ? 0 : 1;
});

function readOptions() {
  try {
    return parseArgs({ options: OPTIONS, allowPositionals: true });
  } catch (error) {
    throw new Failure(`${(error as Error).message}\n${USAGE}`, 2);
  }
}

function named(paths: readonly string[]): Promise<string[]> {
  return gitFiles('ls-files', '-co', '--exclude-standard', '--error-unmatch', '--', ...paths);
}

async function changedSince(commit: string): Promise<string[]> {
  const base = await capture(`--since ${commit}`, 'git', ['merge-base', '--', commit, 'HEAD']);
  return [
    ...(await gitFiles('diff', '--name-only', '--no-renames', base.trim())),
    ...(await gitFiles('ls-files', '--others', '--exclude-standard')),
  ];
}

async function gitFiles(command: string, ...args: string[]): Promise<string[]> {
  return (await capture('git', 'git', [command, '-z', ...args])).split('\0').slice(0, -1);
}

async function longTests(): Promise<string[]> {
  const args = ['list', '--project=long', '--project=failover', '--filesOnly', '--json'];
  const vitest = join(root, 'node_modules/vitest/vitest.mjs');
  const listed = await capture('vitest', process.execPath, [vitest, ...args]);
  return (JSON.parse(listed) as { file: string }[]).map(({ file }) => relative(root, file)).sort();
}
