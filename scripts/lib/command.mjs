// How a program is started on each platform. On Windows, npm, pnpm and the tools in node_modules/.bin are batch files, which only cmd.exe
// runs. The launchers need this before any library is installed.

import { existsSync } from 'node:fs';
import { delimiter, isAbsolute, join } from 'node:path';

/**
 * The file of a program that is given by its name, or by its absolute path without an extension.
 *
 * @param {string} name
 * @param {string} [path] as the variable PATH
 * @param {string} [platform]
 */
export function findProgram(name, path = process.env.PATH ?? '', platform = process.platform) {
  const stems = isAbsolute(name) ? [name] : path.split(delimiter).map((one) => join(one, name));
  const endings = platform === 'win32' ? ['.exe', '.cmd'] : [''];
  return stems.flatMap((stem) => endings.map((ending) => stem + ending)).find(existsSync);
}

/**
 * What `spawn` needs to start a program.
 *
 * @param {string} name
 * @param {readonly string[]} args
 * @param {string} [path]
 * @param {string} [platform]
 */
export function commandFor(name, args, path = process.env.PATH, platform = process.platform) {
  const file = platform === 'win32' ? findProgram(name, path, platform) : undefined;
  if (!file?.endsWith('.cmd')) return { file: name, args, shell: false };
  return { file: [file, ...args].map(quote).join(' '), args: [], shell: true };
}

/** @param {string} word */
function quote(word) {
  if (/["%\r\n]/.test(word)) throw new Error(`cmd.exe would change the argument ${word}`);
  // A backslash would escape the closing quote.
  return `"${word.replace(/\\+$/, '$&$&')}"`;
}
