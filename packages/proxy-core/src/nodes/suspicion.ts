// Which requests of a silent link may have stopped its node.

import type { Hazard } from '@slotmesh/router';
import type { Suspicion } from '@slotmesh/router/internal';
import type { NodeState } from './node-health.ts';

export interface Suspect {
  /** `none` for a request that was not sent. */
  readonly hazard: Hazard;
  readonly runsScript: boolean;
  /** Whether the node has named it as the script that ran for too long. Null if the node names none, as Redis and Valkey do. */
  readonly isOverdue: boolean | null;
}

const RANK: Readonly<Record<Hazard, number>> = { none: 0, slow: 1, stall: 2, crash: 2 };

/** `requests` are all that have no reply, in the order in which they were sent. */
export function suspicionsOf(requests: readonly Suspect[], state: NodeState): Suspicion[] {
  const counts = [0, 0, 0];
  for (const { hazard } of requests) counts[RANK[hazard]]++;
  return requests.map(({ hazard, runsScript, isOverdue }, i) => {
    if (isOverdue) return 'proven';
    if (state === 'answering' || hazard === 'none') return 'none';
    // A busy node answers each command before the script, and refuses those on other links.
    if (state === 'busy') return i === 0 && runsScript && isOverdue === null ? 'proven' : 'none';
    const rivals = hazard === 'slow' ? counts[1] + counts[2] : counts[2];
    return rivals > 1 ? 'shared' : 'sole';
  });
}
