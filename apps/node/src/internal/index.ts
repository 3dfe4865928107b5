// For the other programs of slotmesh. This entry may change in any release.

export { BACKUP_FILE, BACKUP_MARK, checkBackup, markAsDatabase } from '../folder-marks.ts';
