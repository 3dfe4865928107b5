// A current redis-py, for the test of docs/clients.md. Debian's is too old for those settings, so it comes from conda-forge with a Python.

import { join } from 'node:path';
import { type CondaProgram, condaFolderOf, ensureCondaPrograms } from './conda.ts';

const folder = condaFolderOf('redis-py-7.4');

/** Its `command` is the Python that has it. */
export const REDIS_PY: CondaProgram = {
  name: 'redis-py',
  folder,
  package: 'redis-py=7.4',
  command: join(folder, 'bin', 'python'),
};

/** Installs it if it is missing. Returns null when it is there, otherwise one line that says why it is not. */
export function ensureRedisPy(say: (line: string) => void): string | null {
  return ensureCondaPrograms(say, [REDIS_PY], 'is missing');
}
