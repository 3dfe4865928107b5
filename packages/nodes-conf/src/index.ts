/**
 * To save a table, write the text to a temporary file, sync it, rename it, and sync the folder.
 *
 * `parseClusterNodes(reply)` reads the reply to CLUSTER NODES, of any server, into the same nodes.
 *
 * ## What is read
 *
 * Everything that Redis 3 to 8 and Valkey 7.2 to 9.1 write: hostnames, `name=value` labels (`shard-id`, `nodename`, `tcp-port`,
 * `tls-port`, `client-ipv4`, `client-ipv6`, `client-tcp-port`, `client-tls-port`, `availability-zone`), lines without a bus
 * port (it is then the port + 10000), open slots, pairs on the `vars` line that are unknown (skipped). A line of a node in
 * handshake is skipped. A label, a flag or a state that is not known is refused, as by the servers themselves. `lastVoteEpoch`
 * is null where the file does not say in which epoch the node voted last: such a node must not vote until it is safe again.
 *
 * `toTopology` starts times at `nowMs`, reads a replica's config epoch as 0, and takes the largest epoch in the file for the
 * current one if that is smaller, as Redis does. `fromTopology` leaves out nodes in handshake.
 *
 * ## What is written
 *
 * `dialect` names the oldest server that must be able to read the file; the default, `redis7.0`, is read by all of them.
 *
 * | `dialect` | labels on a node's own line |
 * |---|---|
 * | `redis7.0` | the hostname |
 * | `redis7.2` (Redis 8, Valkey 8.0 too) | and `shard-id`, `nodename`, `tcp-port`, `tls-port` |
 * | `valkey8.1` | and `client-ipv4`, `client-ipv6` |
 * | `valkey9.0` | and `client-tcp-port`, `client-tls-port` |
 * | `valkey9.1` | and `availability-zone` |
 *
 * Redis 7.0 would take a label for a part of the hostname, and later servers end at a label that they do not know. So what the
 * dialect does not know, or could not read for its characters, goes into a pair of the `vars` line, which every server skips
 * with a line in its log: `slotmesh-nodes <id>,shard-id=...;<id>,...`, percent-encoded, or `-`. Nothing is lost in any dialect,
 * and Redis 7.0.15 loads all that the default writes. When such a server saves the file again, both pairs are gone, and with
 * them the labels that it does not know.
 *
 * The pair `slotmesh-reset 1` (`wasReset`) marks a node that has had neither slots nor a primary since CLUSTER RESET. At its
 * start it does not take the slots of the keys in its RDB file.
 *
 * The pair `slotmesh-handovers <target id>,0-99,200;...` (`handovers`) names slots that the target of an atomic migration may
 * have taken. After a start the node serves them only when that is settled.
 *
 * The pair `slotmesh-durable` (`durable`) has the records of shards with durable writes, and this node's promises as their keeper.
 * `slotmesh-data-ids` (`laterDataIds`) has the data ids that the node has drawn since the one in that pair.
 *
 * The pair `slotmesh-cluster` (`cluster`) has the id and the wanted shape of a cluster that runs itself.
 * The pair `slotmesh-single-shard` (`singleShard`) counts the switches of that mode.
 * The pair `slotmesh-former-addresses` (`formerAddresses`) says where the node looks for members without an address.
 *
 * ## What is noticed
 *
 * With the pair `crc64 <16 digits>` at its end, a file is believed only if that is the CRC64 (Jones, as in RDB files) of all
 * its other bytes: every truncation, every flipped bit, every byte lost or doubled is refused. A file that has `slotmesh-nodes`
 * and lacks the checksum is refused as well, so that damage to the pair itself does not pass for a peer's file.
 *
 * Servers write no checksum. In their files every truncation is noticed too, even one that takes a single byte: the last line
 * must be `vars`, nothing may follow it, and it must end with its line feed. What cannot be noticed without the checksum is an
 * alteration that leaves a file in order: a digit changed in a slot number, an epoch, a port or a time, a lost line of a node
 * that nothing else in the file refers to, a whole file that is older or another node's. What leaves it out of order is
 * refused: fewer than eight fields, bad ids, addresses, flags or numbers (2^53 - 1 is the largest), a slot with two owners, a
 * replica with slots, a replica or an open slot of a node that is not there, cycles of replicas, no `myself` or two, one node
 * twice, an empty file. `NodesConfError` has `code`, `line` and `reason`.
 *
 * `parseEditedNodesConf` is for a server's start. It also accepts a file that an operator has edited, if that is complete and in order.
 *
 * @packageDocumentation
 */

export { parseClusterNodes } from './cluster-nodes.ts';
export { type EditedNodesConf, parseEditedNodesConf } from './edited.ts';
export { NodesConfError, type NodesConfErrorCode } from './errors.ts';
export { type FormatOptions, formatNodesConf } from './format.ts';
export {
  type NodesConfJson,
  type NodesConfNodeJson,
  nodesConfFromJson,
  nodesConfToJson,
} from './json.ts';
export type { NodesConfDialect } from './labels.ts';
export {
  NODES_CONF_BYTES_MAX,
  type NodesConf,
  type NodesConfNode,
  type OpenSlot,
} from './nodes-conf.ts';
export { parseNodesConf } from './parse.ts';
export {
  type FromTopologyOptions,
  fromTopology,
  type ToTopologyOptions,
  toTopology,
} from './topology.ts';
