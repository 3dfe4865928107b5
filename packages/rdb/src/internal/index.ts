// For the other packages of slotmesh. This entry may change in any release.

export { type ModuleValue, moduleId, moduleParts } from '../decoding/decode-module.ts';
export { ModulePart } from '../format.ts';
