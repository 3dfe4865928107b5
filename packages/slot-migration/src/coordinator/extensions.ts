// A node can take only the values of the extensions and modules that it has.

import { keySlot, type SlotSet } from '@slotmesh/crc16-slots';
import { listOf } from '@slotmesh/resp/internal';
import type { ClusterAccess } from './cluster-access.ts';
import { MigrationError } from './errors.ts';
import { isFailure, textOf } from './replies.ts';
import type { ClusterReply, ClusterTask } from './task.ts';

/** By the name of the type. A test holds it to the table of `rdb`, which would add a megabyte to this package's installation. */
export const KNOWN_EXTENSIONS: ReadonlyMap<string, string> = new Map([
  ['ReJSON-RL', 'ReJSON'],
  ['MBbloom--', 'bf'],
]);

/** An extension or a module of a node. */
export interface LoadedExtension {
  readonly name: string;
  readonly version: number;
  /** Those that have a version. */
  readonly types: readonly { readonly name: string; readonly version: number }[];
}

/** Reads a reply to INFO. */
export function loadedExtensionsOf(info: ClusterReply): LoadedExtension[] {
  // Valkey lists its engine for scripts, which stores no values. Its module for JSON has the format of Redis's.
  return [...textOf(info).matchAll(/^module:name=([^,\s]+)(.*)/gm)]
    .filter(([, name]) => name !== 'lua')
    .map(([, name, rest]) => ({
      name: name === 'json' ? 'ReJSON' : name,
      version: Number(/,ver=(-?\d+)/.exec(rest)?.[1] ?? 0),
      types: Array.from(rest.matchAll(/([\w-]{9})@(\d{1,4})/g), ([, type, version]) => ({
        name: type,
        version: Number(version),
      })),
    }));
}

/**
 * Refuses to move documents or filters to a node that lacks their extension, before a slot is open. It scans the source only for such a
 * target. A node does not list the types of other extensions, so there the target refuses the first value.
 */
export function* requireExtensions(
  cluster: ClusterAccess,
  nodes: readonly string[],
  slots: SlotSet,
  databases: readonly number[],
): ClusterTask<void> {
  const [source, target] = nodes;
  const infos = yield* cluster.exchange(
    nodes.map((node) => ({ node, commands: [['INFO', 'modules']] })),
  );
  if (infos.some(isFailure)) return;
  const [sent, taken] = infos.map((info) => loadedExtensionsOf(info).map(({ name }) => name));
  for (const [type, name] of KNOWN_EXTENSIONS) {
    if (!sent.includes(name) || taken.includes(name)) continue;
    for (const database of databases) {
      const slot = yield* findType(cluster, { source, database, slots, type });
      if (slot === null) continue;
      const message = `slot ${slot} has values of the extension ${name}, which ${cluster.nameOf(target)} lacks. Load it there, or choose another target`;
      throw new MigrationError('INCOMPATIBLE_DATA', message);
    }
  }
}

/** One of the slots that has a value of the type. Null if there is none, or if the user may not scan. */
function* findType(
  cluster: ClusterAccess,
  {
    source,
    database,
    slots,
    type,
  }: { source: string; database: number; slots: SlotSet; type: string },
): ClusterTask<number | null> {
  let cursor = '0';
  try {
    do {
      const [reply] = yield* cluster.commandIn(source, database, [
        ['SCAN', cursor, 'COUNT', '1000', 'TYPE', type],
      ]);
      const [next, keys] = listOf(reply);
      const slot = (listOf(keys) as Uint8Array[])
        .map((key) => keySlot(key))
        .find((one) => slots.has(one));
      if (slot !== undefined) return slot;
      cursor = textOf(next);
    } while (cursor !== '0');
  } catch (error) {
    if (!(error instanceof MigrationError && error.code === 'ACCESS_DENIED')) throw error;
  }
  return null;
}
