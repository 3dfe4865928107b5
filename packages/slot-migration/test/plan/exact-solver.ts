// Finds the least load that must move to reach a balance, by dynamic programming over the loads of all nodes. Only for a
// few slots with small whole numbers as loads.

/** A distribution of load that can be reached. */
export interface Reachable {
  /** The load of each node. */
  readonly loads: readonly number[];
  /** The least load that moves on the way there. */
  readonly moved: number;
}

/** All distributions that can be reached by moving slots in any way. `owners` has the node of each slot. */
export function reachable(
  nodes: number,
  owners: readonly number[],
  load: readonly number[],
): Reachable[] {
  const total = load.reduce((sum, one) => sum + one, 0);
  // The loads of all nodes but the last one are the digits of a number.
  const digit = Array.from({ length: nodes }, (_, i) => (i < nodes - 1 ? (total + 1) ** i : 0));
  let least = new Uint16Array((total + 1) ** (nodes - 1)).fill(UNREACHABLE);
  least[0] = 0;
  for (let slot = 0; slot < load.length; slot++) {
    const next = new Uint16Array(least.length).fill(UNREACHABLE);
    for (let state = 0; state < least.length; state++) {
      if (least[state] === UNREACHABLE) continue;
      for (let node = 0; node < nodes; node++) {
        const then = state + digit[node] * load[slot];
        const moved = least[state] + (node === owners[slot] ? 0 : load[slot]);
        if (moved < next[then]) next[then] = moved;
      }
    }
    least = next;
  }
  const found: Reachable[] = [];
  for (let state = 0; state < least.length; state++) {
    if (least[state] === UNREACHABLE) continue;
    const loads = digit.slice(0, -1).map((one) => Math.floor(state / one) % (total + 1));
    loads.push(total - loads.reduce((sum, one) => sum + one, 0));
    found.push({ loads, moved: least[state] });
  }
  return found;
}

const UNREACHABLE = 0xffff;
