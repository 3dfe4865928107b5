// A password from a file or a variable of the environment, which the process list does not show.

import { statSync } from 'node:fs';
import { decodeText } from '@slotmesh/conf-file';
import { readSmallFile } from '@slotmesh/io';
import { DirectiveError, errorText } from '@slotmesh/server';

const FILE_BYTES_MAX = 64 * 1024;
/** What other bytes become in a file's text, and in a variable. */
const NOT_UTF8 = /[\p{Cs}\ufffd]/u;

/** A missing or empty password is refused, because it would leave the server open. @throws DirectiveError */
export function readPassword(from: 'file' | 'variable', name: string): string {
  const text = from === 'file' ? readFile(name) : process.env[name];
  if (typeof text !== 'string')
    throw new DirectiveError('the environment has no variable of that name');
  if (NOT_UTF8.test(text)) throw new DirectiveError(`the ${from} is not text: save it as UTF-8`);
  // A variable may have been filled from a file.
  const lines = text.split(/^\ufeff|[\r\n]+/).filter((line) => line.trim() !== '');
  if (lines.length === 1) return lines[0];
  throw new DirectiveError(`the ${from} must have one line with the password`);
}

export function isRegularFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

function readFile(path: string): string {
  try {
    return decodeText(readSmallFile(path, FILE_BYTES_MAX));
  } catch (error) {
    throw new DirectiveError(`can't read the password file: ${errorText(error)}`);
  }
}
