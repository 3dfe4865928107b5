// For the other packages of slotmesh. This entry may change in any release.

export { BUS_PORT_OFFSET } from '../addresses.ts';
export { CROWDING, crowdingOf, type Place, sharesMachine, sharesZone } from '../placement.ts';
