// For the other packages of slotmesh. This entry may change in any release.

export { splitAddresses } from '../address-list.ts';
export { omissionOf } from '../aof-neighbours.ts';
export {
  DEFAULT_FOLDER,
  DEFAULT_STEM,
  type Location,
  locate,
  PART,
  Source,
  SourceError,
} from '../aof-source.ts';
export { BackupDirectory } from '../backup-directory.ts';
export { accessTo, TIME } from '../import/wires.ts';
export { answeringAddress, confirm, report } from '../main.ts';
export { credentialsOf } from '../options.ts';
export { JsonOutput, TextOutput, type ToolOutput } from '../output.ts';
