// Builds the simulator and everything that it imports, unless nothing has changed, and gives modules of that build. Threads need
// it, because they cannot load our TypeScript. All other tests use the sources, whose compiled code they share.

import { spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const home = fileURLToPath(new URL('../../', import.meta.url));
const typescript = dirname(createRequire(import.meta.url).resolve('typescript/package.json'));
const { status, stdout } = spawnSync(
  process.execPath,
  [join(typescript, 'bin', 'tsc'), '-b', join(home, 'src', 'cli')],
  { encoding: 'utf8' },
);
if (status !== 0) throw new Error(`the simulator cannot be built:\n${stdout}`);

/** A module of the built simulator, such as `cli/pool`. */
export function built<Module>(path: string): Promise<Module> {
  return import(new URL(`../../dist/${path}.js`, import.meta.url).href);
}
