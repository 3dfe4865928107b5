// For the other packages of slotmesh: the root exports these names with adapters for earlier releases. This entry may change in any release.

export { type Answering, decideAnswering } from '../authority.ts';
export { FAILOVER_RULES, withDefaultFacts } from '../defaults.ts';
export { Failover } from '../failover.ts';
