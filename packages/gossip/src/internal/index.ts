// For the other packages of slotmesh: the root exports these names with adapters for earlier releases. This entry may change in any release.

export { GOSSIP_RULES } from '../defaults.ts';
export { Gossip } from '../gossip.ts';
export { othersAnsweredMs } from '../lease/majority.ts';
export type { Probe } from '../links/probe.ts';
export { Agreement } from '../state/agreements.ts';
