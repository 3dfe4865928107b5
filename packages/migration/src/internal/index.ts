// For the other packages of slotmesh. This entry may change in any release.

export { requirementText } from '@slotmesh/rdb/internal';
export type { Access } from '../connections/link.ts';
export { TaskRunner } from '../connections/task-runner.ts';
export { addressText } from '../coordinator/cluster-access.ts';
export { extensionsOf } from '../coordinator/extensions.ts';
export {
  compareLibraries,
  LIST_LIBRARIES,
  type Libraries,
  librariesOf,
} from '../coordinator/libraries.ts';
export { databasesOf, keyCountOf } from '../coordinator/replies.ts';
export { type FileKey, fileKeys } from '../import/file-keys.ts';
export {
  formatImportRecord,
  IMPORT_EXTENSION,
  IMPORT_FAILED,
  IMPORT_POSITION,
  type ImportPart,
  type ImportPosition,
  type ImportRecord,
  parseImportRecord,
} from '../import/record.ts';
export { ValueDigest } from '../import/value-digest.ts';
export { crossingsOf, crossingsText } from '../operator/admin/single-shard.ts';
export { isSingleShard } from '../operator/admin/survey.ts';
export {
  type Caller,
  type Census,
  type Contact,
  type Hello,
  type HelloReply,
  parseHello,
  type Seed,
  sharesList,
  takeCensus,
} from '../operator/automation/census.ts';
export { decideAsBlank, found, recordsOf } from '../operator/automation/founding.ts';
export {
  automationOrder,
  type ClusterRecord,
  formatRecord,
  isNewer,
  newRecord,
  parseRecord,
  REPLICAS_MAX,
  type Shape,
  shapeProblem,
} from '../operator/automation/record.ts';
export { type Round, Steward, type StewardOptions } from '../operator/automation/steward.ts';
export { type KeyCommand, KeyCommands } from '../operator/backup/key-commands.ts';
export { RdbCensus } from '../operator/backup/rdb-census.ts';
export { SyncAnswer } from '../operator/backup/sync-answer.ts';
export { type ExtensionVersion, extensionVersionsOf } from '../operator/health/extension-health.ts';
export { lostWritesNotes } from '../operator/health/lost-writes.ts';
