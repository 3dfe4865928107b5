// Configuration files on this machine.

import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { type Config, errorText, loadConfigText as loadText } from '@slotmesh/server';
import { expandPath } from './expand-path.ts';

/** A configuration file that cannot be read. */
export class ConfigReadError extends Error {
  override readonly name = 'ConfigReadError';
  readonly code = 'UNREADABLE';
  readonly path: string;

  constructor(path: string, reason: string) {
    super(`can't open config file '${path}': ${reason}`);
    this.path = path;
  }
}

/** The text of a configuration file. Throws a {@link ConfigReadError}, which names the path as it was given. */
export function readConfigFile(path: string, given: string = path): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    throw new ConfigReadError(given, errorText(error));
  }
}

/** Loads every line of `text` into `config`. Throws a ConfigFileError or a {@link ConfigReadError}. */
export function loadConfigText(config: Config, text: string): void {
  loadText(config, text, readIncluded);
}

/** A pattern may match nothing. A plain name must exist, and an error names it as it was given. */
function readIncluded(pattern: string, directory: string): string {
  const path = resolve(directory, pattern);
  const paths = expandPath(path);
  const isPlain = paths.length === 1 && paths[0] === path;
  return paths.map((one) => readConfigFile(one, isPlain ? pattern : one)).join('');
}
