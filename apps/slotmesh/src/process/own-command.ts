// Command lines that the user can paste into another terminal.

import { delimiter, dirname, relative } from 'node:path';

/** How to run this program in the folder `from`. In a clone and in a project it is not on the PATH. */
export function ownCommand(from: string): string {
  const [, program] = process.argv;
  const folder = dirname(program);
  // npm adds this folder to the PATH only for its own scripts.
  if (/node_modules[/\\]\.bin$/.test(folder)) return 'npx slotmesh';
  if (process.env.PATH?.split(delimiter).includes(folder)) return 'slotmesh';
  const path = relative(from, program);
  return `node ${shellWord(path.startsWith('..') ? program : path)}`;
}

/** A path as a command line can have it. */
export function shellWord(path: string): string {
  return /^[\w./\\:-]+$/.test(path) ? path : `'${path.replaceAll("'", `'\\''`)}'`;
}
