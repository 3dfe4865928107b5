/**
 * Everything that `RequestRouter` uses is also there on its own.
 *
 * ## The table of slots
 *
 * - `SlotTable` has one `ClusterNode` object per address, so you can keep connections in a `Map` by node. `update` returns the
 *   nodes that have left.
 * - MOVED changes one slot at once. ASK changes nothing: it is for one command.
 * - `SlotRefresher` decides when to ask which nodes for CLUSTER SLOTS or CLUSTER SHARDS. It asks three at a time and waits for
 *   two, and asks more while answers are missing. Refreshes that follow each other have growing distances, up to a second.
 * - Give it each node's reply to CLUSTER NODES too. Then the owner with the highest config epoch wins a slot, however many
 *   stale nodes name another. Without that reply the majority wins.
 * - `readerOf` chooses the node for a read: the primary, a replica, all nodes in turn, or the nearest. Send READONLY on
 *   connections to replicas. Set `isReachable` of a node to false while it does not answer, and give its round-trip times to
 *   `measured` if you want the nearest.
 *
 * | endpoint of a node | host |
 * |---|---|
 * | an address | that address |
 * | null or empty | the host of the connection |
 * | `?`, a missing hostname | the IP address from the metadata. In a MOVED error there is none: refresh the table |
 *
 * ## Errors and retries
 *
 * - `refusalOf` recognizes MOVED, ASK, TRYAGAIN, CLUSTERDOWN, LOADING, MASTERDOWN, READONLY and UNBLOCKED in the bytes of a
 *   reply. Such a command was not executed, so it may be sent again.
 * - `RetryPolicy` says when. Two redirections are followed at once. All other delays start at 10 ms and double up to 1 s, for
 *   20 s after the first refusal.
 * - A script can return any error, also MOVED. To learn whether it has run, send it between MULTI and EXEC. If EXEC returns an
 *   array, give its element to `executed`, which never retries. Give other errors to `replied`. If you give it the error of a
 *   bare script, the script may run again.
 * - Send a command that blocks with `sendBatch` and `blocking`. It is encoded anew for each attempt, so that its timeout and
 *   `$` keep their meaning. After it has waited in a node, its 20 s start again.
 * - After a broken connection only reads are repeated (`isRepeatable`). A write may have been executed. Even a plain SET could
 *   replace a newer value of another client.
 * - A read that may have stopped its node is not repeated either, because it would stop the successor too. See `Hazard`, and
 *   report the requests of a node that has fallen silent with `hasStalled`.
 *
 * ## Keys
 *
 * `SlotFinder` knows the commands of Redis 7.0. For modules and newer servers, give it the reply to COMMAND (`learn`). The slot
 * is `ASK_SERVER` if only the server can find the keys. Then send `encodeGetKeys(args)` to any node, and read the reply with
 * `readKeysSlot`.
 *
 * ## Commands with keys in several slots
 *
 * `splitCommand` makes one command per slot of MGET, MSET, DEL, UNLINK, EXISTS and TOUCH. `ReplyMerger` makes one reply of
 * their replies, without decoding them. The parts are executed at different times, so other clients can see some of them done
 * and others not.
 *
 * - If a part fails, the client gets its error. For a write the error also says for how many keys it succeeded: `OOM ... (MSET
 *   was split by slot and succeeded for 3 of 5 keys)`.
 * - All other commands, and writes that you do not want to split, get `crossSlotError`: it names the keys and their slots.
 *
 * ## Order
 *
 * `RequestRouter` gives these guarantees to each client:
 *
 * - Each command gets one reply, in the order of the commands.
 * - Commands for one slot are executed in their order. They are sent without waiting for replies, but never on two connections
 *   at once. While a slot is redirected, refreshed or retried, later commands for it wait. Other slots go on.
 * - No write is executed twice.
 *
 * Sometimes a guarantee costs an error:
 *
 * | what happens | the client gets |
 * |---|---|
 * | the connection breaks after a write was sent | `ERR connection to the node lost, the command may have been executed` |
 * | the connection breaks after a read was sent that may have stopped the node | the same error, with that reason |
 * | a node refuses a command, and executes a later one for the same slot that was already on its way | `TRYAGAIN` for the first one, which was not executed |
 * | the connection breaks after a read and a later write for the same slot were sent | `TRYAGAIN` for the read, because it could see the write |
 * | the cluster does not recover in time | the last error of the node, or `CLUSTERDOWN` instead of a redirection |
 *
 * The second case is rare. It needs a node that becomes ready in that moment, or a migrating slot and a command with several
 * keys.
 *
 * What the caller does:
 *
 * - Commands without a slot, such as PING or DBSIZE, get a place among the replies with `client.reserve()`.
 * - If only the server can find the keys of a command, later commands of this client have to wait for its answer.
 * - A transaction can be sent as a whole, from MULTI to EXEC, with `sendBatch`.
 * - WATCH and blocking commands need a connection of their own. Wait until `client.unanswered` is 0 before you change to it.
 * - Stop reading from a client with many `unanswered` commands. Nothing else limits them.
 * - If a client has disconnected, set `client.hasLeft` and ignore its replies. Its commands are still executed, as in Redis,
 *   unless they have to wait for a retry.
 *
 * ## Replies that are passed on
 *
 * `RawReplies` cuts a stream into replies without decoding them. The first byte tells whether a reply is an error (`-`) or a
 * push (`>`).
 *
 * @packageDocumentation
 */

export { crossSlotError } from './commands/cross-slot-error.ts';
export { ReplyMerger } from './commands/reply-merger.ts';
export {
  ASK_SERVER,
  encodeGetKeys,
  NO_KEYS,
  type Route,
  readKeysSlot,
  SEVERAL_SLOTS,
  SlotFinder,
} from './commands/slot-finder.ts';
export {
  type CommandPart,
  type Merging,
  type SplitCommand,
  splitCommand,
} from './commands/split-command.ts';
export { RouterError, type RouterErrorCode } from './errors.ts';
export type {
  Obstacle,
  RequestBatch,
  RoutedRequest,
  RouterEffects,
  RouterOptions,
} from './order/contract.ts';
export { type Blocking, RoutedClient } from './order/lane.ts';
export { ReplyPlace, type WriteReply } from './order/reply-queue.ts';
export { RequestRouter } from './order/request-router.ts';
export type { Hazard } from './redirections/hazard.ts';
export {
  type Redirection,
  type Refusal,
  readRedirection,
  refusalOf,
} from './redirections/refusal.ts';
export {
  isRepeatable,
  type RetryOptions,
  RetryPolicy,
  type RetryReason,
} from './redirections/retry-policy.ts';
export { RawReplies } from './replies/raw-replies.ts';
export { ClusterNode } from './slots/cluster-node.ts';
export {
  type ClusterView,
  type NodeAddress,
  type NodeView,
  readClusterView,
  type SlotsView,
  type ViewSource,
} from './slots/cluster-view.ts';
export { type ReadPolicy, readerOf, Shard } from './slots/shard.ts';
export {
  type RefresherEffect,
  type RefresherInput,
  type RefresherOptions,
  SlotRefresher,
} from './slots/slot-refresher.ts';
export { SlotTable } from './slots/slot-table.ts';
