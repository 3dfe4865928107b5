import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/**
 * The bundle that an I/O thread runs. This file is two folders below the package, as a source, as a module, and inside the program's bundle.
 * Not a constant and not `new URL`: the bundlers of programs that import this package would fail on either.
 */
export function ioThreadProgram(): string {
  return join(dirname(fileURLToPath(import.meta.url)), '../../dist/program/io-thread.js');
}
