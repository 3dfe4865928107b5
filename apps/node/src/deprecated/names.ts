// Older names and forms of what this package exports.

import { StartError } from '@slotmesh/server';
import type { Config } from '../config/config.ts';
import { loadConfigText as loadText } from '../config/config-file.ts';

/** @deprecated Use `StartError`, which is the same class. */
export const NodeStartError: typeof StartError = StartError;
/** @deprecated Use `StartError`. */
export type NodeStartError = StartError;

/** Takes every line of `text` into `config`. Throws a `ConfigFileError` or a `ConfigReadError`. */
export function loadConfigText(config: Config, text: string): void;
/** @deprecated Leave out `depth`: the depth of `include` is counted from `text`. */
export function loadConfigText(config: Config, text: string, depth: number | undefined): void;
export function loadConfigText(config: Config, text: string): void {
  loadText(config, text);
}
