// An entry of the library's bundle, so that the package has no further copy of the server: see rolldown.config.mjs.

export { replayData } from '@slotmesh/memory-host/internal';
// The bundle has cluster mode only together with this entry.
export { startCluster } from '../testing/index.ts';
