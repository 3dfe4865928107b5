// The record of a shard: which nodes have every acknowledged write, and which nodes store that fact.

import type { SlotSet } from '@slotmesh/crc16-slots';

/** One copy of a shard's data. A node that has lost or replaced its data has another data id, so it is another member. */
export interface Member {
  readonly node: string;
  readonly dataId: string;
  /** Only where a node describes itself: the ids that its data had before. It may lead under them, but confirms nothing under them. */
  readonly formerIds?: readonly string[];
}

/** `starting`: not all nodes of the shard know the record yet, so nothing is promised and any primary may lead. */
export type Phase = 'starting' | 'on' | 'off';

/** One of the two shards of a move, as it was when the move was agreed. */
export interface Party {
  readonly lineage: string;
  readonly generation: number;
  readonly slotEpoch: number;
}

/** In the target's record: it has the keys, and waits for the source's decision. In the source's: the slots are given. See moves.ts. */
export interface Move {
  readonly id: string;
  readonly slots: SlotSet;
  readonly source: Party;
  readonly target: Party;
}

/** A record is chosen when a quorum of its keepers has saved it. Records of one shard are ordered by term, then by version. */
export interface ShardRecord {
  /** Random. It names the shard from one operator's command to the next. */
  readonly shard: string;
  /** It outlasts those commands. Of two records with one lineage, the greater generation replaces the other. */
  readonly lineage: string;
  readonly generation: number;
  /** A slot of several records belongs to the one with the greatest slot epoch, then generation. */
  readonly slots: SlotSet;
  /** It rises when a move ends. */
  readonly slotEpoch: number;
  readonly move: Move | null;
  /** Each term has one leader. */
  readonly term: number;
  readonly version: number;
  readonly leader: string;
  readonly phase: Phase;
  /** The leader and the replicas that it waits for. */
  readonly members: readonly Member[];
  /** Node ids. */
  readonly keepers: readonly string[];
  /** Empty unless the keepers are changing. A quorum then needs a majority of these as well (joint consensus). */
  readonly formerKeepers: readonly string[];
}

export function isNewer(record: ShardRecord, than: ShardRecord): boolean {
  return record.term === than.term ? record.version > than.version : record.term > than.term;
}

export function isSameMember(a: Member, b: Member): boolean {
  return a.node === b.node && a.dataId === b.dataId;
}

export function hasMember({ members }: ShardRecord, member: Member): boolean {
  return members.some(
    (one) =>
      isSameMember(one, member) ||
      (one.node === member.node && member.formerIds?.includes(one.dataId)),
  );
}

/** A copy as a record lists it. */
export function entryOf({ node, dataId }: Member): Member {
  return { node, dataId };
}

/** Whether the record allows this copy of the data to lead. */
export function qualifies(record: ShardRecord, member: Member): boolean {
  return record.phase === 'starting' || hasMember(record, member);
}

export function keepersOf({ keepers, formerKeepers }: ShardRecord): string[] {
  return [...new Set([...keepers, ...formerKeepers])];
}

/** Whether every quorum of the record has one of these nodes. Of an even number of keepers, half are enough. */
export function meetsEveryQuorum(record: ShardRecord, isOne: (node: string) => boolean): boolean {
  const hasHalf = (nodes: readonly string[]): boolean =>
    nodes.filter(isOne).length * 2 >= nodes.length;
  return hasHalf(record.keepers) && hasHalf(record.formerKeepers);
}

/** The quorums of two consecutive records always share a node. */
export function hasQuorum(record: ShardRecord, agrees: (node: string) => boolean): boolean {
  const hasMajority = (nodes: readonly string[]): boolean =>
    nodes.filter(agrees).length * 2 > nodes.length;
  const { keepers, formerKeepers } = record;
  return hasMajority(keepers) && (formerKeepers.length === 0 || hasMajority(formerKeepers));
}
