// For the other packages of slotmesh. This entry may change in any release.

export { requirementText } from '@slotmesh/rdb/internal';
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
} from '../admin/cluster-record.ts';
export { extensionsOf } from '../admin/extensions.ts';
export { type Setting, storesSettings } from '../admin/settings.ts';
export { crossingsOf, crossingsText } from '../admin/single-shard.ts';
export { isSingleShard } from '../admin/survey.ts';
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
} from '../automation/census.ts';
export { decideAsBlank, found, recordsOf } from '../automation/founding.ts';
export { type Round, Steward, type StewardOptions } from '../automation/steward.ts';
export { type KeyCommand, KeyCommands } from '../backup/key-commands.ts';
export { MANIFEST_FILE, readManifest } from '../backup/manifest.ts';
export { RdbCensus } from '../backup/rdb-census.ts';
export { verifyBackup } from '../backup/restore.ts';
export { LIST_RUNS, RESTORE_SCOPE, runsOf } from '../backup/run-mark.ts';
export { isToolKey, KEEP_PREFIX, POSITION_KEY } from '../backup/staging.ts';
export { SyncAnswer } from '../backup/sync-answer.ts';
export type { Access } from '../connections/link.ts';
export { TaskRunner } from '../connections/task-runner.ts';
export { type ExtensionVersion, extensionVersionsOf } from '../health/extension-health.ts';
export { lostWritesNotes } from '../health/lost-writes.ts';
export { isAboutPreset } from '../health/preset-health.ts';
export { setupNotes } from '../health/setup-notes.ts';
export { ImportError, Stopped } from '../import/errors.ts';
export { type FileKey, fileKeys } from '../import/file-keys.ts';
export { Import } from '../import/import.ts';
export type { ImportPlan, ImportResult } from '../import/job.ts';
export type {
  ImportAccess,
  ImportCommand,
  ImportFile,
  ImportHost,
  ImportOutput,
  OpenFiles,
  Wire,
} from '../import/ports.ts';
export { StopSignal, type Task } from '../import/tasks.ts';
export { ValueDigest } from '../import/value-digest.ts';
export { isPosition } from '../rewind/point.ts';
export type { LoggedData, RewindCommand, RewindHost, Scratch } from '../rewind/ports.ts';
export { Rewind, type RewindPlan, type RewindResult } from '../rewind/rewind.ts';
