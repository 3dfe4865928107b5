/**
 * The rules by which a shard of a Redis Cluster loses no acknowledged write, and its primary answers no stale read. They follow
 * PacificA and Vertical Paxos: the primary waits for all members, and a majority of three keepers agrees on who the members are.
 * An elected replica serves clients only if the shard's record lists it as a member. Safety needs no clock.
 *
 * What the caller has to do:
 *
 * 1. **Data id.** Draw a new one whenever the data may lose something that this node has acknowledged: at a start, and before a full
 *    synchronization.
 * 2. **Replies.** While `holdsReplies` is true, append a mark to the replication stream after each batch of commands, reads included.
 *    Send their replies when `safeOffset` has reached that mark. At `abandon`, close their connections instead.
 * 3. **Acknowledgements.** A replica adds its data id and the term of its `record` to each. A primary sends none.
 * 4. **Synchronization.** A replica takes data only from a node that leads its shard with a term of at least `termMin`.
 * 5. **Elections.** A replica whose `role` is `outsider` does not stand, and a primary with that role steps down.
 *    With `electionFacts` the keepers elect a successor too: promote the replica at `succeed`.
 * 6. **The disk.** Save `registers` together with the node's id. A node that loses them has to take a new id.
 * 7. **Slots.** Hold back commands on the `withheld` slots. Delete keys only as a leader, and only outside its record and `moves.note`.
 *
 * @module
 */

export type {
  DurabilityEffect,
  DurabilityFacts,
  DurabilityInput,
  DurabilityMessage,
  DurabilityOptions,
  DurableRole,
  ElectionFacts,
  Loss,
  Place,
  Register,
  Stall,
} from './contract.ts';
export { Durability, type DurabilityParts } from './durability.ts';
export {
  formatMessage,
  formatParty,
  formatRegister,
  parseMessage,
  parseParty,
  parseRegister,
} from './formats.ts';
export { KEEPER_COUNT } from './limits.ts';
export type { Moves } from './moves.ts';
export type { Member, Move, Party, Phase, ShardRecord } from './record.ts';
