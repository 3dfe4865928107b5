// For the other packages of slotmesh. This entry may change in any release.

export { slotsInFlight } from '../coordinator/atomic-dialects.ts';
export { addressText, ClusterAccess, type Command } from '../coordinator/cluster-access.ts';
export { type LoadedExtension, loadedExtensionsOf } from '../coordinator/extensions.ts';
export {
  compareLibraries,
  LIST_LIBRARIES,
  type Libraries,
  librariesOf,
} from '../coordinator/libraries.ts';
export { moveAll } from '../coordinator/moves.ts';
export { repairCluster, viewsWithAllKeys } from '../coordinator/repair.ts';
export { databasesOf, isFailure } from '../coordinator/replies.ts';
export { errorOf } from '../coordinator/reply-errors.ts';
export { type MigrationParts, pollDelayMs, retry } from '../coordinator/retry.ts';
export { isFullCache, requireRoom } from '../coordinator/room.ts';
export { Run } from '../coordinator/run.ts';
export {
  canFollow,
  formatOf,
  readsKeysOf,
  type ServerKind,
  serverKindOf,
} from '../coordinator/server-kind.ts';
export { readSlotLoads } from '../coordinator/slot-loads.ts';
export {
  formatImportRecord,
  hasReached,
  IMPORT_EXTENSION,
  IMPORT_FAILED,
  IMPORT_POSITION,
  type ImportPart,
  type ImportPosition,
  type ImportRecord,
  parseImportRecord,
} from '../import/record.ts';
export {
  CLOCK_JUMP_MS_MIN,
  formatNoteSlots,
  formatRewindSource,
  NOTE_MARKS,
  POSITION_TAG_DIGITS,
  parseNoteSlots,
  type RewindSource,
  rewindOf,
  timeOfMark,
} from '../import/rewind-words.ts';
export { indexChangeOf } from '../import/search-commands.ts';
export { entryIn, isReached, ownEntryOf } from '../plan/cluster-view.ts';
export { groupSteps, withoutKeys } from '../plan/fix.ts';
export { briefly, count } from '../plan/wording.ts';
