// The state of durable writes in words: CLUSTER DURABLE STATUS, INFO SLOTMESH, errors and the log. docs/durable-writes.md explains the fields.

import type { Durability, Loss, ShardRecord, Stall } from '@slotmesh/durability';
import type { InfoField } from '@slotmesh/metrics';
import type { Config } from '../../config/config.ts';
import type { Acknowledges } from './data-identity.ts';
import type { DiskHealth } from './disk-health.ts';
import type { MemberWaits } from './member-waits.ts';
import type { ReadLease } from './read-lease.ts';
import { brokenSetting } from './settings.ts';

interface ShardState {
  readonly machine: Durability;
  readonly nodeId: string;
  readonly acknowledges: Acknowledges;
  readonly waits: MemberWaits;
  readonly lease: ReadLease;
  readonly disk: DiskHealth;
  readonly droppedCount: number;
}

const CAUSES: Readonly<Record<Stall['cause'], (nodes: string) => string>> = {
  member: (nodes) => `Waiting for the acknowledgement of ${nodes}`,
  keepers: (nodes) =>
    `Waiting for a majority of the keepers${nodes && `, no answer from ${nodes}`}`,
  lease: () => 'This primary has not heard a majority of the primaries',
  'min-replicas': (nodes) =>
    `Fewer replicas are in sync than min-replicas-to-write${nodes && `, waiting for ${nodes}`}`,
  'not-member': (nodes) =>
    `This node may lack acknowledged writes. They were last on ${nodes}. If no such node returns with its data, 'slotmesh recover' or CLUSTER DURABLE ACCEPT-LOSS continues without them`,
  slots: () => 'This primary has slots of another shard with durable writes',
  starting: (nodes) => `Waiting for the shard to join${nodes && `: ${nodes}`}`,
};

const UNSAVED_ID = 'Waiting for the append-only file and the cluster configuration file';

/** Why replies wait, or why this replica is no member: one word and a sentence. */
export function stallOf(shard: ShardState, config: Config): [cause: string, reason: string] {
  const { stall, role } = shard.machine;
  const trouble = shard.disk.trouble ?? (shard.acknowledges === 'nothing' ? UNSAVED_ID : null);
  if (stall?.cause !== 'not-member' && trouble !== null) return ['disk', trouble];
  if (stall?.cause === 'not-member' && config.isOn('slotmesh-disposable')) {
    const reason = `The data were last on ${stall.nodes}. This cache starts empty when all of them are back without the data, or after 'slotmesh recover'`;
    return [stall.cause, reason];
  }
  if (stall?.cause === 'keepers' && stall.nodes.join() === shard.nodeId)
    return [stall.cause, 'Waiting until this node, as a keeper, has saved its nodes.conf'];
  if (stall !== null) return [stall.cause, CAUSES[stall.cause](stall.nodes.join(','))];
  if (role !== 'outsider') return ['none', ''];
  const setting = brokenSetting(config);
  if (setting !== null) return ['setting', `Durable writes ${setting}`];
  const members = shard.machine.record?.members.map(({ node }) => node);
  return ['not-member', `This replica is not in sync. The members are ${members}`];
}

export function statusFields(shard: ShardState, config: Config): InfoField[] {
  const { record, role, isDown } = shard.machine;
  if (record === null) return [['durable_mode', 'off']];
  const [cause, reason] = stallOf(shard, config);
  return [
    ['durable_mode', record.phase],
    ['durable_role', role ?? ''],
    ['durable_term', record.term],
    ['durable_version', record.version],
    ['durable_members', record.members.map(({ node }) => node).join(',')],
    ['durable_member_count', record.members.length],
    ['durable_keepers', record.keepers.join(',')],
    ['durable_slots', String(shard.machine.slotsOf(record)).replaceAll(' ', ',')],
    ['durable_moving_slots', record.move?.slots.toString().replaceAll(' ', ',') ?? ''],
    ['durable_survives_crash', Number(shard.acknowledges === 'synced')],
    ['durable_waiting_replies', shard.waits.size],
    ['durable_leased_replies', shard.lease.replyCount],
    ['durable_down', Number(isDown)],
    ['durable_stall', cause],
    ['durable_stall_reason', reason],
    ['durable_closed_connections', shard.waits.closedCount],
    ['durable_members_dropped', shard.droppedCount],
  ];
}

/** Also where the mode is off: such a record keeps every primary from taking its slots. */
export function ownerlessField(records: readonly ShardRecord[]): InfoField[] {
  const shards = records.map(({ members }) => members.map(({ node }) => node).join(','));
  return shards.length === 0 ? [] : [['durable_ownerless_shards', shards.join(';')]];
}

/** The nodes that are members of the first record and not of the second. */
export function membersOnlyIn(record: ShardRecord, other: ShardRecord): string[] {
  return record.members
    .filter(({ node }) => !other.members.some((member) => member.node === node))
    .map(({ node }) => node);
}

function wordMove({ move, slots, lineage }: ShardRecord, previous: ShardRecord): string[] {
  if (move !== null && previous.move === null) {
    const state = move.source.lineage === lineage ? 'are given to another shard' : 'have arrived';
    return [`the keys of the slots ${move.slots} ${state}`];
  }
  if (move !== null || previous.move === null) return [];
  const owner = slots.includes(previous.move.slots) ? 'this shard' : 'another shard';
  return [`the slots ${previous.move.slots} belong to ${owner}`];
}

const LOSSES: Readonly<Record<Loss, string>> = {
  refused: 'refuses connections',
  silent: 'does not answer',
  resigned: 'cannot serve',
};

/** What a replica logs when it takes over. */
export function wordElection(cause: Loss): string {
  return `the keepers have elected this node, because its primary ${LOSSES[cause]}`;
}

/** What a leader logs about a record that it has had chosen. */
export function wordChange(record: ShardRecord, previous: ShardRecord | null): string[] {
  if (previous === null) return [`this node leads the shard in term ${record.term}`];
  const hasNewKeepers = previous.formerKeepers.length > 0 && record.formerKeepers.length === 0;
  return [
    ...membersOnlyIn(previous, record).map((node) => `${node} is no member any more`),
    ...membersOnlyIn(record, previous).map((node) => `${node} is a member`),
    ...(hasNewKeepers ? [`the keepers are ${record.keepers.join(', ')}`] : []),
    ...wordMove(record, previous),
    ...(record.phase === previous.phase ? [] : [`the mode is ${record.phase}`]),
  ];
}
