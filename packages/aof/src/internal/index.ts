// For the other packages of slotmesh. This entry may change in any release.

export { Timeline } from '../folder/timeline.ts';
export { LastChanges } from '../last-changes.ts';
