// What operators may do to a shard with durable writes: CLUSTER DURABLE, and the other orders that would break the promise.

import type { OperatorCommand } from '@slotmesh/cluster-core';
import type { DurableOrder } from '@slotmesh/commands';
import { SlotSet } from '@slotmesh/crc16-slots';
import {
  type Durability,
  type DurabilityFacts,
  KEEPER_COUNT,
  type Member,
  type ShardRecord,
} from '@slotmesh/durability';
import { NO_NODE, StatusBit } from '@slotmesh/topology';
import type { DurableParts } from './parts.ts';
import { brokenSetting } from './settings.ts';

const SLOTS_STAY =
  'With durable writes, slots only change their owner by CLUSTER MIGRATESLOTS. Use that, or CLUSTER DURABLE OFF first';
const SLOTS_RECORDED =
  "A shard with durable writes has these slots. Move them by CLUSTER MIGRATESLOTS, or run 'slotmesh recover' if that shard is lost";

export interface OrderParts extends DurableParts {
  readonly machine: Durability;
  readonly facts: DurabilityFacts;
}

/** Why this node refuses an order of CLUSTER DURABLE, without an error code; null if it takes it. */
export function orderRefusal(parts: OrderParts, order: DurableOrder): string | null {
  const { machine, cluster, server } = parts;
  if (cluster.saveError !== null) {
    return `Durable writes need the cluster configuration file, which cannot be saved: ${cluster.saveError}`;
  }
  const isSwitch = order === 'on' || (order === 'off' && !machine.holdsReplies);
  if (isSwitch && !cluster.topology.isVoter(cluster.topology.self)) {
    return 'Durable writes are switched at a primary with slots';
  }
  if (order === 'on') return machine.record === null ? startRefusal(parts) : null;
  if (order === 'off') {
    if (machine.record?.move || machine.moves?.isIdle === false)
      return 'Durable writes cannot be turned off until a move of slots has ended';
    return machine.record === null || machine.isLeading
      ? null
      : 'Durable writes cannot be turned off, because this primary does not lead its shard. See CLUSTER DURABLE STATUS';
  }
  if (machine.record === null) return 'Durable writes are off in this shard';
  // A leader whose keepers are lost can change its record in no other way.
  const leads = machine.isLeading && !machine.isDown && machine.proposal === null;
  if ((leads && reachesKeepers(parts)) || followsLeader(parts)) {
    return 'Durable writes have no loss to accept, because this shard has a leader';
  }
  const setting = brokenSetting(server.config);
  return setting === null ? null : `Durable writes ${setting}`;
}

function reachesKeepers({ machine, facts }: OrderParts): boolean {
  const keepers = machine.record?.keepers ?? [];
  const reachable = [facts.self().node, ...facts.reachableNodes()];
  return keepers.filter((node) => reachable.includes(node)).length * 2 > keepers.length;
}

/** The records of shards that own none of their slots in gossip. A node without slots may not know the cluster yet, so it finds none. */
export function ownerlessRecords({ machine, cluster }: OrderParts): ShardRecord[] {
  const { topology } = cluster;
  if (!topology.isVoter(topology.self)) return [];
  const hasOwner = (slots: SlotSet): boolean => {
    for (const slot of slots) if (topology.ownerOf(slot) !== NO_NODE) return true;
    return false;
  };
  return machine.liveRecords.filter(
    (record) =>
      (record.slots.count > 0 || record.move !== null) && !hasOwner(machine.slotsOf(record)),
  );
}

/** The records of shards that the cluster has forgotten. */
export function orphanedRecords(parts: OrderParts): ShardRecord[] {
  const isForgotten = ({ node }: Member): boolean => parts.cluster.topology.find(node) === NO_NODE;
  return ownerlessRecords(parts).filter(({ members }) => members.every(isForgotten));
}

/** Why this primary cannot turn the mode on; null if it can. */
export function startRefusal({ cluster, server, facts }: OrderParts): string | null {
  const setting = brokenSetting(server.config);
  if (setting !== null) return `Durable writes ${setting}`;
  const { migratingSlots, importingSlots } = cluster.topology;
  const movingCount = migratingSlots.size + importingSlots.size + server.exports.slots.count;
  if (movingCount > 0 || server.processor.moves.shardImports.list().length > 0) {
    return 'Durable writes cannot start while slots are moving';
  }
  const reachable = facts.reachableNodes();
  const missing = facts.shardNodes().find((node) => !reachable.includes(node));
  if (missing !== undefined) {
    return `Durable writes need every node of the shard, but ${missing} is unreachable or does not run slotmesh`;
  }
  return reachable.length + 1 >= KEEPER_COUNT
    ? null
    : `Durable writes need ${KEEPER_COUNT} reachable nodes that run slotmesh, to keep the shard's record`;
}

/** Why an operator may not give or take these slots here; null if that is allowed. */
function moveRefusal(machine: Durability, slots: SlotSet): string | null {
  const isBound = machine.liveRecords.some((record) => record.slots.intersects(slots));
  return isBound || machine.record !== null ? SLOTS_STAY : null;
}

/** Whether a record has one of these slots, or may get it by a move. */
function isRecorded(machine: Durability, slots: SlotSet): boolean {
  return machine.liveRecords.some(
    (record) => machine.slotsOf(record).intersects(slots) || record.move?.slots.intersects(slots),
  );
}

/** Slots that no record has and no node owns promise nothing, so a leader may take them into its record. */
function additionRefusal({ machine, cluster }: OrderParts, slots: SlotSet): string | null {
  if (isRecorded(machine, slots)) return SLOTS_RECORDED;
  if (machine.record === null) return moveRefusal(machine, slots);
  const owned = [...slots].find((slot) => cluster.topology.ownerOf(slot) !== NO_NODE);
  if (owned !== undefined) return `Slot ${owned} is already busy`;
  return machine.moves?.mayAdopt
    ? null
    : 'Durable writes take slots only at a leader that is not moving any. See CLUSTER DURABLE STATUS';
}

/** A node in the mode may clear its table of an owner that has failed or given the slots up, if no record has them. */
function deletionRefusal(
  { machine, cluster: { topology } }: OrderParts,
  slots: SlotSet,
): string | null {
  const isStale = (slot: number): boolean => {
    const owner = topology.ownerOf(slot);
    if (owner === NO_NODE || owner === topology.self) return false;
    return (
      topology.relinquishedSlots.has(slot) || topology.isPfail(owner) || topology.isFail(owner)
    );
  };
  const isAllowed =
    machine.record !== null && !isRecorded(machine, slots) && [...slots].every(isStale);
  return isAllowed ? null : moveRefusal(machine, slots);
}

/** Why the mode forbids another CLUSTER subcommand; null if it does not. */
export function commandRefusal(parts: OrderParts, command: OperatorCommand): string | null {
  const { machine } = parts;
  switch (command.kind) {
    case 'addSlots':
      return additionRefusal(parts, SlotSet.from(command.slots));
    case 'delSlots':
      return deletionRefusal(parts, SlotSet.from(command.slots));
    case 'flushSlots':
      return moveRefusal(machine, SlotSet.EMPTY);
    case 'takeSlots':
      return moveRefusal(machine, command.slots);
    case 'setSlot':
      return command.mode === 'follow' || command.state === 'stable' || isBystander(parts, command)
        ? null
        : moveRefusal(machine, SlotSet.of(command.slot));
    case 'failover':
      if (awaitsRecord(parts)) {
        return 'The primary has durable writes, and this replica has not received the record of its shard yet. Fail over to another replica';
      }
      return machine.role === 'outsider' && !machine.holdsReplies
        ? 'This replica may lack acknowledged writes, and its shard has durable writes. See CLUSTER DURABLE STATUS'
        : null;
    case 'forget':
      return forgetRefusal(parts, command.id);
    default:
      // The other shard of the move would wait for a record that no node follows.
      if (command.kind === 'replicate' && machine.holdsReplies && machine.record?.move) {
        return 'This primary has to end a move of slots with durable writes first. See CLUSTER DURABLE STATUS';
      }
      return leavesShard(parts, command) ? leaveRefusal(parts) : null;
  }
}

/** A new node learns of the mode from its primary's first answer. It gets the record only when the others have connected to it. */
function awaitsRecord({ machine, facts, cluster: { topology } }: OrderParts): boolean {
  const primary = topology.primaryOf(topology.self);
  if (primary === NO_NODE || !topology.hasStatus(primary, StatusBit.durableWrites)) return false;
  // A record that has ended counts too, because the primary may have died before its next message.
  const records = [...machine.registers.values()].map(({ chosen }) => chosen);
  return machine.record === null && !records.some(({ slots }) => slots.intersects(facts.slots()));
}

/** Tools tell every primary the new owner of a slot that has moved between two other shards. */
function isBystander(
  { machine, facts }: OrderParts,
  { slot, state, id }: Extract<OperatorCommand, { kind: 'setSlot' }>,
): boolean {
  const isBound = machine.liveRecords.some((record) => record.slots.has(slot));
  return state === 'node' && id !== facts.self().node && !isBound;
}

/** Whether the command takes this node's data out of its shard. */
export function leavesShard(
  { machine, cluster, facts }: OrderParts,
  command: OperatorCommand,
): boolean {
  const { record } = machine;
  const { topology } = cluster;
  if (record === null) return false;
  if (command.kind === 'reset') return true;
  if (command.kind === 'detach') return topology.isReplica(topology.self);
  if (command.kind !== 'replicate') return false;
  const primary = topology.find(command.id);
  if (primary === NO_NODE || (!topology.isVoter(primary) && facts.isOfShard(command.id)))
    return false;
  return !topology.slotsOf(primary).intersects(machine.slotsOf(record));
}

/** The link to a primary whose machine is lost stays up until `repl-timeout`. */
function followsLeader({ server, facts }: OrderParts): boolean {
  return server.replication.isLinkUp && !facts.isPrimaryFailing();
}

/** A leader has everything that its replicas have. */
function leaveRefusal(parts: OrderParts): string | null {
  // A cluster that is being founded has taken no write.
  if (parts.cluster.automation?.isFounding) return null;
  if (parts.machine.role === 'outsider' || followsLeader(parts)) return null;
  return 'This node may have the last copy of acknowledged writes. Wait until it follows a primary, or turn durable writes off';
}

function forgetRefusal({ machine, cluster }: OrderParts, id: string): string | null {
  const keepers = machine.holdsReplies ? (machine.record?.keepers ?? []) : [];
  const left = keepers.filter((node) => node !== id && cluster.topology.find(node) !== NO_NODE);
  if (!keepers.includes(id) || left.length * 2 > keepers.length) return null;
  return `Node ${id} keeps the record of this shard's durable writes, and no majority would be left without it`;
}
