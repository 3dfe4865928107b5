// Which replica of a failed primary asks for votes first, and when: the election strategies of Redis
// and of Valkey 9. In both, the replica with the most data has the best rank.

import type { Random } from '@slotmesh/machine';
import { NO_NODE, type NodeIndex, StatusBit, type Topology } from '@slotmesh/topology';
import type {
  Candidate,
  ElectionPolicy,
  ElectionStrategy,
  FailoverOptions,
  Rank,
} from './contract.ts';
import { ELECTION_DELAY_MS, ELECTION_JITTER_MS, RANK_DELAY_MS, SIBLING_GAP_MS } from './limits.ts';

/** With equal offsets the smaller id has the shorter delay. A rank only gets worse. */
const redis: Required<ElectionPolicy> = {
  asksEarly: false,
  rank(candidate) {
    const ahead = siblings(candidate.topology).filter((node) => leadOf(node, candidate) > 0);
    return { own: ahead.length, shard: 0 };
  },
  delayMs({ topology }, rank, random) {
    return ELECTION_DELAY_MS + jitterMs(topology, random) + rank.own * RANK_DELAY_MS;
  },
  shiftMs: (_candidate, before, after) => Math.max(after.own - before.own, 0) * RANK_DELAY_MS,
};

/** With equal offsets the smaller id goes first. The best replica does not wait once its rank is certain. */
const valkey9: Required<ElectionPolicy> = {
  asksEarly: true,
  rank(candidate, nowMs) {
    const { topology, options } = candidate;
    const ownId = topology.idOf(topology.self);
    const ahead = siblings(topology).filter((node) => {
      const lead = leadOf(node, candidate);
      return lead > 0 || (lead === 0 && topology.idOf(node) < ownId);
    });
    return { own: ahead.length, shard: failedPrimariesBefore(topology, options, nowMs) };
  },
  delayMs({ topology, options, offset }, rank, random) {
    const isBest = offset !== 0 && rank.own === 0 && rank.shard === 0;
    if (isBest && allSiblingsSeeFailure(topology)) return 0;
    const unitMs = valkeyUnitMs(options);
    // A replica without data should go last.
    const emptyMs = offset === 0 ? ELECTION_DELAY_MS : 0;
    return unitMs + random.below(Math.max(unitMs, 1)) + valkeyRankMs(options, rank) + emptyMs;
  },
  shiftMs: ({ options }, before, after) =>
    valkeyRankMs(options, after) - valkeyRankMs(options, before),
};

/** The strategies that `electionStrategy` names. A strategy of your own may build on them. */
export const electionPresets: Readonly<Record<ElectionStrategy, Required<ElectionPolicy>>> =
  Object.freeze({ redis: Object.freeze(redis), valkey9: Object.freeze(valkey9) });

/** The strategy that these options choose. */
export function policyOf(options: FailoverOptions): ElectionPolicy {
  return options.electionPolicy ?? electionPresets[options.electionStrategy];
}

/** The rank of this replica. `offset`: its own replication offset. */
export function rankOf(
  topology: Topology,
  options: FailoverOptions,
  offset: number,
  nowMs: number,
): Rank {
  return policyOf(options).rank({ topology, options, offset }, nowMs);
}

/** How long a replica with this rank waits. Random, so each call gives another value. */
export function electionDelayMs(
  topology: Topology,
  options: FailoverOptions,
  offset: number,
  rank: Rank,
  random: Random,
): number {
  return policyOf(options).delayMs({ topology, options, offset }, rank, random);
}

/** Positive if a sibling goes first. Of two equal copies that is the one with the longer stream, which the other can continue. */
function leadOf(sibling: NodeIndex, { topology, offset, compareCopy }: Candidate): number {
  return compareCopy?.(sibling) || topology.offsetOf(sibling) - offset;
}

/** The other replicas of this replica's primary that may be elected. */
function siblings(topology: Topology): NodeIndex[] {
  const { self } = topology;
  return topology
    .replicasOf(topology.primaryOf(self))
    .filter((node) => node !== self && !topology.hasStatus(node, StatusBit.noFailover));
}

/**
 * The random part of Redis's delay. Each replica of a shard draws from a part of its own, in the order of the ids. In Redis two of them
 * can ask at the same moment, and voters that are split between them elect neither for two node timeouts.
 */
function jitterMs(topology: Topology, random: Random): number {
  const ownId = topology.idOf(topology.self);
  const others = siblings(topology);
  const place = others.filter((node) => topology.idOf(node) < ownId).length;
  const count = others.length + 1;
  const gapMs = Math.min(SIBLING_GAP_MS, Math.floor(ELECTION_JITTER_MS / count));
  const partMs = Math.floor((ELECTION_JITTER_MS - others.length * gapMs) / count);
  return place * (partMs + gapMs) + random.below(Math.max(partMs, 1));
}

/**
 * Valkey 9: if several primaries fail at once, their shards go one after the other, by shard id.
 */
function failedPrimariesBefore(
  topology: Topology,
  options: FailoverOptions,
  nowMs: number,
): number {
  const ownPrimary = topology.primaryOf(topology.self);
  const ownShard = topology.shardIdOf(ownPrimary);
  // With a factor of 0 data is never too old, so every shard keeps its place. (In Valkey every
  // shard loses it.)
  const validityMs = options.nodeTimeoutMs * options.replicaValidityFactor;
  const oldestMs = nowMs - (validityMs === 0 ? Number.POSITIVE_INFINITY : validityMs);
  let before = 0;
  for (const node of topology.nodes()) {
    if (node === ownPrimary || !topology.isVoter(node) || !topology.isFail(node)) continue;
    if (topology.failTimeMs(node) < oldestMs || topology.shardIdOf(node) >= ownShard) continue;
    if (hasReplica(topology, node)) before++;
  }
  return before;
}

function hasReplica(topology: Topology, primary: NodeIndex): boolean {
  for (const node of topology.nodes()) if (topology.primaryOf(node) === primary) return true;
  return false;
}

function valkeyRankMs(options: FailoverOptions, rank: Rank): number {
  return valkeyUnitMs(options) * (2 * rank.own + rank.shard);
}

function valkeyUnitMs({ nodeTimeoutMs }: FailoverOptions): number {
  return Math.floor(Math.min(nodeTimeoutMs / 30, 500));
}

/**
 * Whether all other replicas see that the primary failed. Then their offsets are final, and known
 * here.
 */
function allSiblingsSeeFailure(topology: Topology): boolean {
  if (topology.primaryOf(topology.self) === NO_NODE) return false;
  return siblings(topology).every((node) => topology.hasStatus(node, StatusBit.myPrimaryFail));
}
