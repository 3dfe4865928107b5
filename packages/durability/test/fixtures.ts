// Records and facts with defaults. A node's name is one letter, and is its data id too.

import { SlotSet } from '@slotmesh/crc16-slots';
import type {
  DurabilityFacts,
  ElectionFacts,
  Member,
  Register,
  ShardRecord,
} from '../src/index.ts';

export const OPTIONS = Object.freeze({ memberTimeoutMs: 1000, downAfterMs: 3000, replicasMin: 0 });
const SLOTS = SlotSet.parse('0-9');

type Lists = 'members' | 'keepers' | 'formerKeepers';
/** A list of nodes is a string of their names. */
export type RecordParts = Partial<Omit<ShardRecord, Lists> & Record<Lists, string>>;

export function memberOf(node: string): Member {
  return { node, dataId: node };
}

/** By default `a` leads the shard `s` in term 1, and `a`, `b` and `c` are members and keepers. */
export function recordOf(parts: RecordParts = {}): ShardRecord {
  const { shard = 's', members = 'abc', keepers = 'abc', formerKeepers = '' } = parts;
  return {
    shard,
    lineage: shard,
    generation: 1,
    slots: SLOTS,
    slotEpoch: 0,
    move: null,
    term: 1,
    version: 0,
    leader: 'a',
    phase: 'on',
    ...parts,
    members: [...members].map(memberOf),
    keepers: [...keepers],
    formerKeepers: [...formerKeepers],
  };
}

export function registerOf(chosen: ShardRecord, parts: Partial<Register> = {}): Register {
  const { accepted = chosen } = parts;
  return { chosen, accepted, promisedTerm: accepted.term, promisedTo: accepted.leader, ...parts };
}

export function factsOf(node: string, parts: Partial<DurabilityFacts> = {}): DurabilityFacts {
  return {
    self: () => memberOf(node),
    slots: () => SLOTS,
    isPrimary: () => node === 'a',
    mayLead: () => true,
    mayAcknowledge: () => true,
    isPrimaryFailing: () => false,
    offset: () => 0,
    markOffset: () => 0,
    isStreamHeld: () => false,
    replicas: () => [],
    shardNodes: () => [],
    isOfShard: () => true,
    reachableNodes: () => [],
    isGone: () => false,
    ...parts,
  };
}

export function electionFactsOf(parts: Partial<ElectionFacts> = {}): ElectionFacts {
  return {
    primary: () => 'a',
    lossOf: () => null,
    mayStand: () => true,
    isDiskFailing: () => false,
    ...parts,
  };
}
