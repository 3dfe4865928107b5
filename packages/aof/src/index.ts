export { BASE_FIELDS, beginsWithRdb } from './base.ts';
export { AofCheck, type AofVerdict, type Flaw, type FlawKind } from './check.ts';
export { crc32 } from './crc32.ts';
export { AofError, type AofErrorCode } from './errors.ts';
export { checkFolder, type FolderReport, type TimeSpan } from './folder/check-folder.ts';
export type { AofFiles, FileProblem, FileReport } from './folder/file-report.ts';
export {
  planRestore,
  type RestoreOptions,
  type RestorePlan,
  type RestoreRefusal,
} from './folder/plan-restore.ts';
export { type AofFile, formatManifest, type Manifest, parseManifest } from './manifest.ts';
export { AofReader } from './reader.ts';
export { type AofHistory, parseSeal, type Seal } from './seal.ts';
export { AofWriter, type AofWriterOptions, type SealFacts } from './writer.ts';
