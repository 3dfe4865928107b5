// For the other packages of slotmesh: the root exports these names with adapters for earlier releases. This entry may change in any release.

export type { ReplicationEffect, ReplicationInput } from '../contract.ts';
export type { GivenUp, WriteSaver } from '../copies/given-up.ts';
export { isOfShard, isStamped, orderCopies, stampedId } from '../copies/order.ts';
export {
  type CopyPosition,
  compareCopies,
  formatPosition,
  hasWritesBeyond,
  historyOfLastWrite,
  lineAfter,
  parsePosition,
  positionAt,
} from '../copies/position.ts';
export {
  type Standing,
  type StandingEvent,
  stepStanding,
  yieldsToCopy,
} from '../copies/standing.ts';
export { changesData, isNoteOfSlots, isWrite } from '../copies/writes.ts';
export { announcedPosition } from '../handshake.ts';
export { Replication } from '../replication.ts';
