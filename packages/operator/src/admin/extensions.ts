import { versionedNames } from '@slotmesh/rdb/internal';
import type { ClusterReply } from '@slotmesh/slot-migration';
import { loadedExtensionsOf } from '@slotmesh/slot-migration/internal';

/** The names in a reply to INFO, and `TYPE@VERSION` for each version that their types read. */
export function extensionsOf(info: ClusterReply): string[] {
  return loadedExtensionsOf(info).flatMap(({ name, types }) => [
    name,
    ...types.flatMap((type) => versionedNames(type.name, type.version)),
  ]);
}
