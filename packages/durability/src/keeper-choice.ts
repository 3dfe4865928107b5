// Which nodes store a shard's record. The shard needs a majority of them, so no two should be lost together.

import type { DurabilityFacts, Place } from './contract.ts';
import { KEEPER_COUNT } from './limits.ts';
import type { Member } from './record.ts';

/** One keeper on the same host is worse than all others in the same zone. */
const CROWDING = { host: KEEPER_COUNT, zone: 1 } as const;

/**
 * The keepers that a shard should have: its leader, and nodes on other hosts and in other zones. Among equally good places, members
 * come first, because the shard then needs no other machine to fail over. Present keepers come next, so a keeper is only replaced
 * by a better one. A keeper that is gone stays until another node can take its place.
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
    ...memberNodes.filter((node) => alive.includes(node)),
    ...memberNodes.filter((node) => reachable.includes(node)),
    ...alive,
    ...reachable,
  ];
  const keepers = [facts.self().node];
  while (keepers.length < KEEPER_COUNT) {
    const next =
      leastCrowded(facts, ranked, keepers) ?? present.find((node) => !keepers.includes(node));
    if (next === undefined) break;
    keepers.push(next);
  }
  return keepers;
}

/** The first of the candidates that share the fewest hosts and zones with the keepers. */
function leastCrowded(
  facts: DurabilityFacts,
  candidates: readonly string[],
  keepers: readonly string[],
): string | undefined {
  const taken = keepers.map((node) => facts.placeOf?.(node));
  let best: string | undefined;
  let least = Number.POSITIVE_INFINITY;
  for (const node of candidates) {
    if (keepers.includes(node)) continue;
    const place = facts.placeOf?.(node);
    const crowding = taken.reduce((sum, other) => sum + crowdingOf(place, other), 0);
    if (crowding === 0) return node;
    if (crowding >= least) continue;
    best = node;
    least = crowding;
  }
  return best;
}

function crowdingOf(a: Place | undefined, b: Place | undefined): number {
  if (a === undefined || b === undefined) return 0;
  const host = a.host !== '' && a.host === b.host ? CROWDING.host : 0;
  return host + (a.zone !== '' && a.zone === b.zone ? CROWDING.zone : 0);
}
