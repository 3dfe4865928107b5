import type { DurabilityFacts } from './contract.ts';
import { KEEPER_COUNT } from './limits.ts';
import type { Member } from './record.ts';

/**
 * The keepers that a shard should have. Members come first: then the shard needs no other machine to fail over. A present keeper
 * stays unless a member displaces it, or it is gone and another node can take its place.
 */
export function chooseKeepers(
  facts: DurabilityFacts,
  members: readonly Member[],
  present: readonly string[],
): string[] {
  const reachable = facts.reachableNodes();
  const alive = present.filter((node) => !facts.isGone(node));
  const memberNodes = members.map(({ node }) => node);
  const ranked = [
    facts.self().node,
    ...memberNodes.filter((node) => alive.includes(node)),
    ...memberNodes.filter((node) => reachable.includes(node)),
    ...alive,
    ...reachable,
    ...present,
  ];
  return [...new Set(ranked)].slice(0, KEEPER_COUNT);
}
