// `removeLeftovers`, with its older form, which takes a file system.

import { readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { FileError } from '../errors.ts';
import type { FileSystem } from '../file-system.ts';
import { removeLeftovers as removeNow } from '../temporary-files.ts';

/**
 * Deletes the temporary files beside `path` whose processes are gone, and returns their names. Call it before anything is written, because
 * files with the id of this process are deleted too. Throws a {@link FileError}.
 */
export function removeLeftovers(path: string): string[];
/** @deprecated Leave out `fileSystem`; the result is no promise then. */
export function removeLeftovers(path: string, fileSystem: FileSystem): Promise<string[]>;
export function removeLeftovers(
  path: string,
  fileSystem?: FileSystem,
): string[] | Promise<string[]> {
  return fileSystem === undefined ? removeNow(path) : removeFrom(fileSystem, path);
}

async function removeFrom(fileSystem: FileSystem, path: string): Promise<string[]> {
  const directory = dirname(path);
  try {
    const entries = await (fileSystem.list?.(directory) ?? readdir(directory));
    const leftovers = entries.filter(
      (one) => /^(.*)\.tmp-\d+-\d+$/.exec(one)?.[1] === basename(path),
    );
    for (const entry of leftovers) await fileSystem.unlink(join(directory, entry));
    return leftovers;
  } catch (error) {
    throw new FileError('clean up', path, error);
  }
}
