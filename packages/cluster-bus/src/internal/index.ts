// For the other packages of slotmesh. This entry may change in any release.

export { mayBeShort, ShortEncoder, type ShortMessage } from '../short/short-encoder.ts';
