// Which extension a module's value belongs to. A server or a tool names it when a node lacks it.

import type { RdbModule } from '../value.ts';
import { moduleParts } from './decode-module.ts';

/** With the name of an extension, the first part of its values. */
export const EXTENSION_MARK = 'slotmesh:';
const MARK_BYTES_MAX = 80;

/** No module has this name. Its data mark a file of an unfinished import, which only a cluster node of slotmesh may load. */
export const IMPORT_MARK = 'importing';

/** By the name of the type. These have the formats of Redis's modules, and so no mark. */
export const KNOWN_EXTENSIONS: ReadonlyMap<string, string> = new Map([
  ['ReJSON-RL', 'ReJSON'],
  ['MBbloom--', 'bf'],
]);

/** Undefined for a value of any other module. */
export function extensionNameOf(stored: RdbModule): string | undefined {
  const [first] = moduleParts(stored);
  const isShort = typeof first === 'object' && first.length <= MARK_BYTES_MAX;
  const text = isShort ? String.fromCharCode(...first) : '';
  return (
    new RegExp(`^${EXTENSION_MARK}([\\w-]+)$`).exec(text)?.[1] ?? KNOWN_EXTENSIONS.get(stored.name)
  );
}
