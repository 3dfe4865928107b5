// A password in a file, as an editor, `echo` or a mounted secret has saved it.

import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { decodeText } from '@slotmesh/conf-file';
import { errorCode } from '@slotmesh/io';
import { OptionError } from './errors.ts';

/** Far above any password. A wrong path may lead to a huge file, or to a device without an end. */
const FILE_BYTES_MAX = 64 * 1024;

const CAUSES: ReadonlyMap<string, string> = new Map([
  ['ENOENT', 'does not exist'],
  ['EACCES', 'is not readable for this user'],
  ['EISDIR', 'is a directory'],
]);

/**
 * The one line of a file in UTF-8 or UTF-16, without a BOM, line ends and blank lines. Spaces and quotes in that line are part of the password.
 * @throws OptionError
 */
export function readPasswordFile(path: string): string {
  const refusal = (problem: string) => new OptionError(`the password file ${path} ${problem}`);
  let bytes: Uint8Array;
  try {
    bytes = readStart(path, FILE_BYTES_MAX + 1);
  } catch (error) {
    // Unless it looks like a path, it may be the password itself.
    if (errorCode(error) === 'ENOENT' && !/^(\.{0,2}\/|\w:\\)/.test(path)) {
      throw new OptionError('the password file does not exist: give its path, not the password');
    }
    throw refusal(CAUSES.get(errorCode(error)) ?? `cannot be read: ${errorCode(error)}`);
  }
  if (bytes.length > FILE_BYTES_MAX) throw refusal('is too large: it must hold the password alone');
  const text = decode(bytes);
  if (text === null) throw refusal('is not text: save it as UTF-8');
  const lines = text.split(/[\r\n]+/).filter((line) => line.trim() !== '');
  if (lines.length === 0) throw refusal('is empty');
  if (lines.length > 1) throw refusal(`has ${lines.length} lines: it must hold the password alone`);
  return lines[0];
}

/** What each pipe has given. It can be read only once. */
const ofPipes = new Map<string, Uint8Array>();

/** Also reads pipes, such as that of `<(command)`. */
function readStart(path: string, bytesMax: number): Uint8Array {
  const known = ofPipes.get(path);
  if (known !== undefined) return known;
  const bytes = new Uint8Array(bytesMax);
  const file = openSync(path, 'r');
  try {
    let length = 0;
    for (let count = 1; count > 0 && length < bytesMax; length += count) {
      count = readSync(file, bytes, length, bytesMax - length, null);
    }
    if (!fstatSync(file).isFile()) ofPipes.set(path, bytes.subarray(0, length));
    return bytes.subarray(0, length);
  } finally {
    closeSync(file);
  }
}

/** As a node reads its own password file. */
function decode(bytes: Uint8Array): string | null {
  const text = decodeText(bytes);
  return /[\0\p{Cs}\ufffd]/u.test(text) ? null : text;
}
