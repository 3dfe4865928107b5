// For the other packages of slotmesh: the root exports these names with adapters for earlier releases. This entry may change in any release.

export type { ReplicationEffect, ReplicationInput } from '../contract.ts';
export { Replication } from '../replication.ts';
