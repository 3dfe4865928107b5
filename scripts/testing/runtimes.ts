// Bun, Deno and Yarn, for the tests that run or install the packages with them. They come from npm, into a folder of this repository.

import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Machine, thisMachine } from './install-programs.ts';

const FOLDER = fileURLToPath(new URL('../../node_modules/.cache/runtimes', import.meta.url));
/** The version of each program. Its package has the same name. */
const RUNTIMES = new Map([
  ['bun', '1.5.0'],
  ['deno', '2.9.6'],
  ['yarn', '1.22.22'],
]);

/** Appends the folder of the installed runtimes to a PATH, so that the machine's own come first. */
export function withRuntimes(path: string | undefined): string {
  return [path, join(FOLDER, 'node_modules', '.bin')].filter(Boolean).join(delimiter);
}

/** Installs those that are not on PATH. Returns null when all are there, otherwise one line that says why they are not. */
export function ensureRuntimes(
  say: (line: string) => void,
  machine: Machine = thisMachine,
): string | null {
  const missing = [...RUNTIMES].filter(([name]) => machine.run(name, ['--version']).status !== 0);
  if (missing.length === 0) return null;
  const names = missing.map(([name]) => name).join(' and ');
  say(`installing ${names} with npm`);
  const packages = missing.map(([name, version]) => `${name}@${version}`);
  const { status, output } = machine.run('npm', ['install', '--prefix', FOLDER, ...packages]);
  if (status === 0) return null;
  return `${names} cannot be installed: ${output.trim().split('\n')[0] || `exit code ${status}`}`;
}
