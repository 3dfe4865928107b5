// The programs of the other packages.

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

const require = createRequire(import.meta.url);

/** The path of the program that a package has. */
export function programOf(packageName: string): string {
  const manifest = require.resolve(`${packageName}/package.json`);
  const { bin } = JSON.parse(readFileSync(manifest, 'utf8')) as { bin: Record<string, string> };
  return join(dirname(manifest), Object.values(bin)[0]);
}

/**
 * Makes this process look as if a package's program had been started with these arguments. Returns the program's path: it has to be
 * loaded next, and so gets the signals, the input and the exit code of this process.
 */
export function becomeProgram(packageName: string, args: readonly string[]): string {
  const program = programOf(packageName);
  process.argv.splice(1, process.argv.length, program, ...args);
  // Deno cannot import the program itself: in node_modules it takes a file without an extension for CommonJS.
  return join(dirname(program), 'main.js');
}
