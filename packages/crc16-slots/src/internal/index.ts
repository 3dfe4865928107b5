// For the other packages of slotmesh. This entry may change in any release.

export { BUS_PORT_OFFSET, slotShare } from '../conventions.ts';
