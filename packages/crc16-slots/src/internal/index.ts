// For the other packages of slotmesh. This entry may change in any release.

export { checkBytes, wrongType } from '../argument-types.ts';
export { BUS_PORT_OFFSET, slotShare, withoutGarbledHosts } from '../conventions.ts';
export { type OptionRules, option, readOptions } from '../options.ts';
export { CROWDING, crowdingOf, type Place, sharesMachine, sharesZone } from '../placement.ts';
