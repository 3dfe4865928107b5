/**
 * `step` takes one input. `settle` ends a batch of inputs: it requests the save that the batch needs and announces this node's
 * news. The caller completes the durable saves of a batch before its first send. With `savesInBackground` it sends at once,
 * tells the machine with `saving` and `saved` what is on disk, and holds back only votes and vote requests.
 *
 * ## Differences from Redis 7.0
 *
 * The wire format is the same. The file of each rule explains the race that it prevents.
 *
 * **Membership**
 *
 * | what this package does | why |
 * |---|---|
 * | repeats the MEET or PING of a handshake until it is answered; afterwards each side sends MEET up to five times, until the other one or a node from its gossip shows that it knows it | a connection that breaks in a handshake would leave one side knowing the other, but not the reverse |
 * | repeats a MEET only to a node that has just answered under the expected id, and accepts a MEET only if its sender also answers at its address | a node of another cluster may have the address by now, and the clusters would merge |
 * | adds an unknown node from gossip under the id in the entry, without a handshake (as Redis 6.2 to 8 and Valkey do) | the same |
 * | ignores the MEET of a forgotten node that still knows other nodes; accepts it after a reset, and then ignores bans from other nodes | FORGET holds, and an operator can add the node again |
 * | ends a handshake with a node that was forgotten after the MEET | the node would be back at once |
 * | starts the timeout of a handshake again after a pause of the process | a MEET just before the pause would never be tried |
 * | takes over what a node says about itself in a handshake, even if gossip has already added the node | the node would have no slots until its next message |
 * | gossips about a node without slots only after hearing it, and never sends an empty gossip section by chance | one wrong id in one message spreads to all nodes; a forgotten node would get in again |
 *
 * **Failures and roles**
 *
 * | what this package does | why |
 * |---|---|
 * | adds a node that is reported as failed as pfail; counts only reports of voters, and its own only if it votes | fail needs a majority |
 * | counts the FAIL message of a voter as a failure report | elections require the report of at least one voter |
 * | gossips about failing nodes whose address is unknown | they would never become failed, and their slots would seem to be served |
 * | when a replica's claim would close a cycle, makes the other node a primary in the table | replication stays a tree |
 * | makes the replica with the smallest id a primary if replicas have followed each other for a node timeout | they restarted with old files, and would wait for an operator |
 * | a primary that starts without its data reports itself as failed, serves nothing and votes, until a replica has replaced it | its replicas would discard their data for the empty data set |
 *
 * **Slots and config epochs**
 *
 * | what this package does | why |
 * |---|---|
 * | a primary whose slots are claimed with a greater config epoch takes an even greater one, if it has a majority and the claimant does not know the new owner | a primary that was cut off and replaced would win its slots back, and its successor's writes would be lost |
 * | does not give up its slots for an owner that it has not heard since its start; it waits for a node timeout and serves nothing meanwhile | the sender of the UPDATE may have missed that the owner gave them up, and no node would own them |
 * | takes a config epoch only from messages whose slots it takes as well | the sender's lost slots would be listed under its new epoch |
 * | ignores role and slots in messages that are older than the sender's known config epoch | a node sends on two links, and messages overtake each other |
 * | takes the config epoch of a primary from its new replica; drops the epoch that a node told as a replica when it becomes a primary | an older message would undo the change, or tables would differ forever |
 * | gives the slots of a primary that has become a replica to its successor at once (as Valkey does) | they would have no owner until the successor is heard |
 * | BUMPEPOCH leaves room for other primaries with the same config epoch | they take the next epochs, and would win a moved slot back |
 * | follows the epochs of other nodes by at most 2^24 per second | forged epochs could use up all epochs; so it takes 17 years |
 * | sends an UPDATE about the successor to a node whose gossip still names a failed primary | that node may be cut off from the successor, and would stay down |
 * | answers an outdated vote request with an UPDATE (as Valkey does) | the candidate's primary is dead and cannot tell it |
 * | as the leader of a durable shard, outbids an UPDATE about a node that it does not know | the replicas of a forgotten primary would follow it for ever |
 * | keeps the keys of a primary that lost its last slot until it follows the new owner | the new owner may have the same keys |
 *
 * **Links and addresses**
 *
 * | what this package does | why |
 * |---|---|
 * | believes a member only on links that are known to be its own | any process that reaches the port can use any name |
 * | replaces a link on which an answer is pending for half a node timeout, even if messages arrive on the other link | half-open connections |
 * | sends Valkey's extensions (addresses for clients, the zone) only to Valkey and slotmesh | Redis 8 has another extension with the same number |
 * | keeps the address of a member that answers there; looks for it elsewhere only if it has not answered for a quarter of the node timeout | one forged PING would lead all nodes to a stranger |
 * | marks a node as failing after a node timeout if another node has its address; gossip may tell the new one | it would stay unknown forever |
 * | takes the address of a node that it cannot reach also from gossip that calls the node failed, if the node still answers the sender | primaries that have stepped down and moved would never find each other |
 * | after a start, takes its own host from the first PING of a member, unless it is configured | the files may be on another machine now |
 * | sends no time of a PONG for a node that it has not heard since its start; the receiver then takes no address from the entry | the node's file may have an old address |
 *
 * **With the option `shortMessages`**, between nodes that both have it
 *
 * | what this package does | why |
 * |---|---|
 * | sends a digest of its table, and gossips only while the other node's digest differs | gossip is most of an idle node's traffic |
 * | takes turns with the other node in sending PINGs; a primary asks further voters while it lacks recent answers of a majority | half of the messages |
 * | warns all members of a late answer, and sends failure reports to three voters at once | failures would be found later with fewer messages |
 * | sends published messages with the light header, also to Valkey | 24 bytes instead of 2,264 |
 *
 * **Lease and duplicates**
 *
 * | what this package does | why |
 * |---|---|
 * | voters that do not take turns ping each other every quarter of the node timeout | the write lease depends on the answers |
 * | some answers do not extend the write lease: those that a voter has marked, and those of peers that may have voted in their epoch. A voter marks its answers to a primary that was replaced, or that it has voted against | a primary that was paused would take writes until it hears its successor |
 * | a primary that was elected does not count for leases until the primary that it replaced follows it, or enough other voters know of the election | two parts of a cut network could both have a majority |
 * | a primary that was voted against and not replaced takes a new config epoch (`epochRenewed`) | its lease would stay closed |
 * | of two processes with one node id the one that started later serves nothing and is silent, if a voter confirms the other one's address | both would serve the same slots |
 *
 * @packageDocumentation
 */

export { normalizeIp } from './addresses/ip.ts';
export { ClusterBus } from './bus/bus.ts';
export type { BusConnection, BusHandler, BusHost } from './bus/bus-host.ts';
export { BUS_CODEC, type BusCodec } from './bus/bus-link.ts';
export { gossipDefaults } from './defaults.ts';
export { CLOCK_RATE_SAFETY, PublicGossip as Gossip } from './deprecated/gossip.ts';
export { majorityAnsweredMs } from './lease/majority.ts';
export type { MeetOutcome } from './membership/handshake.ts';
export type { GossipParts } from './state/context.ts';
export type {
  Announcement,
  GossipEffect,
  GossipFacts,
  GossipInput,
  GossipNews,
  GossipNotice,
  GossipOptions,
  ShareEntry,
} from './state/contract.ts';
export { isInbound, type LinkTable } from './state/link-table.ts';
export type {
  CountedType,
  IgnoredReason,
  MessageCount,
  MessageCounts,
} from './state/message-counts.ts';
