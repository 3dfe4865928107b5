// What a plan minimizes: the load that moves, plus a price for the imbalance that remains.
//
// The price is the sum of the squares of all distances to the targets. It is chosen so that a slot moves only if the
// distance between its two nodes shrinks by `worth`, a fraction of their target. Because the price depends on the spread
// alone, the cheapest plan also moves the least load among all plans that reach its spread.

/** The price of a node that is `surplus` above its target, or below it if negative. `scale` is its target. */
export function imbalanceCost(surplus: number, scale: number, worth: number): number {
  return surplus ** 2 / (2 * worth * scale);
}

/**
 * The least that a node can cost in the end, including half of the load that moves to or from it. The other half counts
 * for the other node.
 */
export function leastCost(surplus: number, scale: number, worth: number): number {
  const distance = Math.abs(surplus);
  // Closer to the target than this, moving costs more than it saves.
  const closest = (worth * scale) / 2;
  if (distance <= closest) return imbalanceCost(surplus, scale, worth);
  return (distance - closest) / 2 + imbalanceCost(closest, scale, worth);
}
