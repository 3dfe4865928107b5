// Which extension a module's value belongs to. A server or a tool names it when a node lacks it.

import type { RdbModule } from '../value.ts';
import { moduleParts } from './decode-module.ts';

/** With the name of an extension, the first part of its values. */
export const EXTENSION_MARK = 'slotmesh:';
const MARK_BYTES_MAX = 80;
/** In place of the version of a marked value that has not arrived completely. */
export const PARTIAL_VERSION = 1023;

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

/** The name of a type with a version, such as `tally-typ@2`. Nodes list these names among their extensions. */
export function versionedName(type: string, version: number): string {
  return version === 0 ? type : `${type}@${version}`;
}

/** The names of all versions that a type reads. */
export function versionedNames(type: string, version: number): string[] {
  return Array.from({ length: version }, (_, i) => versionedName(type, i + 1));
}

/** What a node needs for a value, as far as the value says: its extension, and the version of its type. */
export function requirementsOf(stored: RdbModule): string[] {
  const { name, encodingVersion: version } = stored;
  const extension = extensionNameOf(stored);
  if (extension === undefined) return [];
  const hasVersion = !KNOWN_EXTENSIONS.has(name) && version > 0 && version < PARTIAL_VERSION;
  return hasVersion ? [extension, versionedName(name, version)] : [extension];
}

/** For messages. */
export function requirementText(name: string): string {
  const [type, version] = name.split('@');
  return version === undefined ? `the extension ${name}` : `the type ${type} in version ${version}`;
}
