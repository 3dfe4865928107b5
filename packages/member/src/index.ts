/**
 * `joinCluster` starts a `Member`. Members share the 16,384 hash slots of Redis Cluster, and `keySlot` gives the slot of a key.
 *
 * | name | what it does |
 * |---|---|
 * | `owns`, `epochOf`, `slots` | what this member owns at this instant, under a lease; the epoch is a fencing token |
 * | `members`, `ownerOf` | the cluster, as this member last learned it |
 * | `publish` | sends a message to all members, or to one |
 * | `request` | asks the owner of a key, which answers with its option `onRequest` |
 * | `ready`, `leave`, `close` | wait until an older member may stop; hand everything over and stop; stop at once |
 * | events | `join`, `suspect`, `alive`, `fail`, `leave`, `slots`, `message`, `warning` |
 *
 * @packageDocumentation
 */

export { keySlot } from '@slotmesh/crc16-slots';
export type { SlotStore } from '@slotmesh/slot-store';
export type { Merge } from './data/offers.ts';
export { MemberError } from './errors.ts';
export { joinCluster } from './node/join.ts';
export type { Member, MemberEvents } from './node/member.ts';
export type { MemberOptions, MemberRequest } from './node/options.ts';
export type { MemberInfo, SlotsChange } from './view.ts';
