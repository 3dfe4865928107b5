// For the other packages of slotmesh: the root exports these names with adapters for earlier releases. This entry may change in any release.

export type { Probe } from '@slotmesh/gossip/internal';
export { ClusterCore } from '../cluster-core.ts';
