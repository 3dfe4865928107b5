/**
 * ## Balance
 *
 * | strategy | what is balanced |
 * |---|---|
 * | `even` | the number of slots; every primary gets the same |
 * | `weighted` | the number of slots, by the weights |
 * | `adaptive` (default) | the load, by the weights: keys, bytes, operations per second, or a sum of them. A metric counts from one key, 1 KiB, or 1/16 operation per second and slot on average. If none does, the same as `weighted` |
 *
 * - Weight 0 empties a node. New nodes receive slots, unless `useEmptyPrimaries` is false.
 * - A plan can be abandoned after any step: no step makes the balance worse. `slotsMax` and `bytesMax` make it shorter.
 * - A plan moves little. In 300 random clusters with few slots, plans moved at most 10 % more load than an exact solver needs
 *   for the same spread. The same is true for 100 random clusters with all slots, compared with the load that is on the wrong
 *   nodes.
 * - `RebalanceTrigger` decides when an automatic plan is due, with two limits and a least time between plans.
 *
 * ## Repair
 *
 * `planFix` gives every slot one owner and moves the keys of all other nodes there. It never deletes a key. If a primary does
 * not answer and may have keys of a slot, the slot is reported in `problems` and left alone. The tests carry out the plans on
 * redis-server 7.0, next to `redis-cli --cluster fix`. The two decide differently here:
 *
 * | situation | `planFix` | redis-cli 7.0.15 |
 * |---|---|---|
 * | an interrupted migration, with keys on both nodes | finishes it | moves all keys to the node with most of them |
 * | a node imports a slot that its owner is not giving away, and has most keys | the owner keeps the slot | the importing node gets it |
 * | migrating to one node, importing on another | the owner keeps the slot | the importing node gets it |
 * | several owners | the greatest config epoch, then most keys | most keys |
 * | no owner and no keys | the nodes with the fewest slots | random nodes |
 * | a primary does not answer | repairs the slots that it cannot have | repairs nothing |
 *
 * ## Carrying out a plan
 *
 * The methods of `MigrationCoordinator` are generators. They yield commands for nodes, and you answer with the replies. So any
 * client can be used, and tests need no cluster. `migrateSlots` does this with ioredis or node-redis, and `NodeConnections` of
 * `@slotmesh/cluster` for any task. A call names the node that it is meant for, and `PeerIdentity` checks that a connection leads to it.
 *
 * - `move` takes the steps of `planRebalance`, or your own. `fix` carries out `planFix`. `readViews` and `readLoads` read what
 *   the plans need.
 * - **Two ways.** Slots move atomically between two nodes of slotmesh, of Valkey 9 or of Redis 8.4, in groups of about 500,000
 *   keys, and otherwise key by key. The target first gets the function libraries that it lacks. The rest of this list is about
 *   keys: an atomic migration that is stopped or fails leaves its slots at the source.
 * - **Continuing.** Nothing has to be saved. The open slots of the cluster tell where a migration has stopped, and each `move`
 *   or `fix` first finishes or closes them.
 * - **Stopping.** After `cancel()` or the time limit, slots without keys on the target go back to the source, and the others
 *   are finished.
 * - **Going back.** An open slot returns to its source with all its keys if a step names the source as `to`, or if the target
 *   cannot take the keys.
 * - **Memory.** `move` first checks that each target has room, and `keysEvicted` of the result counts what the targets have evicted.
 * - **Errors that pass**, such as CLUSTERDOWN, timeouts and failovers, are tried again for `patienceMs`, with the replica that
 *   has replaced a node. All other errors are thrown as `MigrationError`, with a `code`, a message that says what to do, and
 *   `openSlots`. Clients can use open slots.
 * - **Replies** may be those of ioredis or node-redis, and a rejection may be passed as its call's reply. Let the client return
 *   bytes, because keys can be binary. A reply that does not fit its command counts as no reply.
 * - **A key on both nodes** (BUSYKEY) moves if the values are the same. If not, the migration fails with `KEY_CONFLICT`, unless
 *   you set `replaceKeys`. After a MIGRATE that timed out, the source's value is the newer one, and replaces the other.
 * - Run one migration per cluster at a time. A second one would finish the open slots of the first.
 *
 * ## Slots that move as a whole
 *
 * `SlotExport` is the source's side of CLUSTER MIGRATESLOTS. The source serves the slots until the end, and from then on the
 * target does: clients see one MOVED, and never ASK.
 *
 * 1. All keys are copied, in batches that the target confirms. A key that changes afterwards is sent again, as it is then. So
 *    many changes of one key are one entry.
 * 2. Large values (collections over 64 KiB, strings over 256 KiB) come last, one after the other: as commands that add a few
 *    elements or a piece each, and then every command that has changed the value since, as replicas get them. So neither node
 *    stalls for longer if a value is larger. A batch with one large element travels in parts.
 * 3. When few keys are left, commands that write to the slots wait. The rest is sent.
 * 4. The target takes the slots with a new config epoch. The source lets the clients go on when the cluster tells it so.
 *
 * | what happens | what follows |
 * |---|---|
 * | the connection breaks | the next one continues. Batches have numbers, and the target leaves out those that it has had |
 * | the target starts again without its data | everything is sent again |
 * | clients write faster than the target takes the changes | writes wait until the first copy has advanced, or until the slots have moved |
 * | a command writes what it has read from other keys to a large value, such as SUNIONSTORE | the value is sent again, and the changes of the other keys as commands from then on. If that goes on, writes wait |
 * | more than 128 MiB of changes of large values wait to be sent | these values are sent again |
 * | the target is out of memory | it evicts keys of its own, or the migration fails |
 * | the target lacks a database that has keys of the slots | the migration fails |
 * | source and target lose each other in the last step | writes to the slots wait until the source hears, from any node, who has them |
 * | the target fails in the last step | the source keeps the slots, with a config epoch that a late claim of the target cannot beat |
 * | the source is replaced by a replica | the target deletes what it has received |
 *
 * A large stream keeps its entries, groups and pending entries, with the times of delivery.
 * Consumers count as seen when they arrive.
 *
 * Keys that have come to the target do not expire there before it takes the slots: the source decides.
 *
 * `KeyBatchWriter` and `KeyBatchReader` are the form in which keys travel.
 *
 * ## Transfer
 *
 * `KeyTransfer` is the source's side of one MIGRATE, without a connection: it gives the bytes to send (AUTH, SELECT, then one
 * RESTORE for each key), takes the target's replies, and says which keys the target has stored. The source may delete those and
 * no others. No key is sent before the target has accepted the credentials.
 *
 * ```ts
 * import assert from 'node:assert/strict';
 * import { KeyTransfer, NEW_CONNECTION } from '@slotmesh/slot-migration';
 *
 * const transfer = new KeyTransfer(
 *   { credentials: [], database: 0, keyCount: 2, restoreCommand: (i) => ['RESTORE', `key ${i}`, '0', 'payload'] },
 *   NEW_CONNECTION,
 * );
 * assert.equal(transfer.next()?.length, 88);
 * transfer.receive(new TextEncoder().encode('+OK\r\n-BUSYKEY Target key name already exists.\r\n'));
 * assert.ok(transfer.isOver);
 * assert.deepEqual(transfer.isStored, [true, false]);
 * ```
 *
 * @packageDocumentation
 */

export type { RedisClient } from './async/client-libraries.ts';
export { type MigrateSlotsOptions, migrateSlots } from './async/migrate-slots.ts';
export {
  KeyBatchError,
  KeyBatchReader,
  type KeyBatchVisitor,
  KeyBatchWriter,
} from './atomic/key-batch.ts';
export { SlotExport } from './atomic/slot-export.ts';
export type {
  SaveState,
  SlotCommit,
  SlotExportCluster,
  SlotExportOptions,
  SlotExportState,
  SlotSource,
} from './atomic/slot-export-contract.ts';
export { MigrationCoordinator } from './coordinator/coordinator.ts';
export { MigrationError, type MigrationErrorCode } from './coordinator/errors.ts';
export type { CoordinatorOptions } from './coordinator/limits.ts';
export { PeerIdentity } from './coordinator/peer-identity.ts';
export type { MigrationProgress } from './coordinator/progress.ts';
export { openSlotsOf } from './coordinator/repair.ts';
export { keyCountOf } from './coordinator/replies.ts';
export type { MigrationResult } from './coordinator/run.ts';
export type { SlotMove } from './coordinator/slot-move.ts';
export {
  type ClusterAnswer,
  type ClusterReply,
  type ClusterRequest,
  type ClusterTask,
  type NodeAddress,
  type NodeCall,
  NoReply,
} from './coordinator/task.ts';
export type { Balance, NodeShare } from './plan/balance.ts';
export { type ClusterView, clusterViewOf, type KnownNode } from './plan/cluster-view.ts';
export { PlanError, type PlanErrorCode } from './plan/errors.ts';
export {
  type FixOptions,
  type FixPlan,
  type FixProblem,
  type FixProblemCode,
  planFix,
  slotsToCount,
} from './plan/fix.ts';
export type { FixAction, FixCommand, FixKeyMove, FixStep } from './plan/fix-steps.ts';
export {
  measureBalance,
  type Primary,
  planRebalance,
  type RebalanceInput,
  type RebalanceOptions,
} from './plan/rebalance.ts';
export type { RebalancePlan, RebalanceStep } from './plan/rebalance-plan.ts';
export { RebalanceTrigger, type RebalanceTriggerOptions } from './plan/rebalance-trigger.ts';
export {
  LOAD_MINIMUM,
  type RebalanceStrategy,
  type SlotColumn,
  type SlotMetric,
} from './plan/slot-load.ts';
export {
  KeyTransfer,
  NEW_CONNECTION,
  type TargetState,
  type TransferRequest,
} from './transfer/key-transfer.ts';
