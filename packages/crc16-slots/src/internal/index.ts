// For the other packages of slotmesh. This entry may change in any release.

export { checkBytes, wrongType } from '../argument-types.ts';
export { BUS_PORT_OFFSET, slotShare } from '../conventions.ts';
export { CROWDING, crowdingOf, type Place, sharesMachine, sharesZone } from '../placement.ts';
