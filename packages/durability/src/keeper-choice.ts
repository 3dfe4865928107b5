// Which nodes store a shard's record. The shard needs a majority of them, so no two should be lost together.

import { crowdingOf } from '@slotmesh/topology/internal';
import type { DurabilityFacts, Place } from './contract.ts';
import { KEEPER_COUNT } from './limits.ts';
import type { Member } from './record.ts';

const NOWHERE: Place = { host: '', zone: '' };

interface Candidate {
  readonly node: string;
  readonly place: Place;
  /** Decides between equally good places. */
  readonly burden: number;
}

/**
 * The keepers that a shard should have: its leader, and nodes on other machines and in other zones. Among equally good places, members
 * come first, because the shard then needs no other machine to fail over. The least burdened nodes come next, and of those the present
 * keepers, so a keeper is only replaced by a better one. A keeper that is gone stays until another node can take its place.
 */
export function chooseKeepers(
  facts: DurabilityFacts,
  members: readonly Member[],
  present: readonly string[],
): string[] {
  const reachable = facts.reachableNodes();
  const alive = present.filter((node) => !facts.isGone(node));
  const memberNodes = members.map(({ node }) => node);
  const placeOf = (node: string): Place => facts.placeOf?.(node) ?? NOWHERE;
  const burdenOf = (node: string): number =>
    memberNodes.includes(node) ? -1 : (facts.burdenOf?.(node, present.includes(node)) ?? 0);
  const candidates = [...alive, ...reachable].map(
    (node): Candidate => ({ node, place: placeOf(node), burden: burdenOf(node) }),
  );
  const keepers = [facts.self().node];
  while (keepers.length < KEEPER_COUNT) {
    const next =
      bestOf(candidates, keepers, keepers.map(placeOf)) ??
      present.find((node) => !keepers.includes(node));
    if (next === undefined) break;
    keepers.push(next);
  }
  return keepers;
}

/** The first of the least burdened candidates among those that share the fewest machines and zones with the keepers. */
function bestOf(
  candidates: readonly Candidate[],
  keepers: readonly string[],
  taken: readonly Place[],
): string | undefined {
  let best: Candidate | undefined;
  let least = Number.POSITIVE_INFINITY;
  for (const candidate of candidates) {
    if (keepers.includes(candidate.node)) continue;
    const crowding = crowdingOf(candidate.place, taken);
    if (best !== undefined && (crowding - least || candidate.burden - best.burden) >= 0) continue;
    best = candidate;
    least = crowding;
  }
  return best?.node;
}
