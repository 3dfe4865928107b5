// Starts the process of a worker from the program of this package.

import { type ChildProcess, fork } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { WorkerError } from './worker-group.ts';

/** The argument that makes the program a worker. */
export const WORKER_ARGUMENT = '--worker';

/** Looked for once, so that replacing a worker never throws. */
let program: string | null = null;

/** Throws a WorkerError in a bundle that runs without this package. */
export function forkWorker(): ChildProcess {
  program ??= findProgram();
  if (program === null) {
    throw new WorkerError(
      'workers need the program slotmesh-proxy, which a bundle does not have: leave the package out of the bundle, or set workers to 1',
    );
  }
  // Binary values stay binary with this serialization.
  return fork(program, [WORKER_ARGUMENT], { serialization: 'advanced' });
}

/** Without `new URL`, whose target bundlers would copy. A bundle in CommonJS has no `import.meta.url`. */
function findProgram(): string | null {
  const url: string | undefined = import.meta.url;
  if (!url?.startsWith('file:')) return null;
  const path = join(dirname(fileURLToPath(url)), '../../bin/slotmesh-proxy');
  return existsSync(path) ? path : null;
}
