// For the other packages of slotmesh. This entry may change in any release.

export { crc32 } from '../crc32.ts';
export { reportOn } from '../folder/file-report.ts';
export { type Generation, generationsOf, Timeline } from '../folder/timeline.ts';
export { LastChanges } from '../last-changes.ts';
export { HISTORY_PREFIX, parseSeal, type Seal } from '../seal.ts';
export { isOpenAfter } from '../transactions.ts';
