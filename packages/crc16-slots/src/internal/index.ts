// For the other packages of slotmesh. This entry may change in any release.

export { checkBytes, wrongType } from '../argument-types.ts';
export { slotShare } from '../slot-share.ts';
