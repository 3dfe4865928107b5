// A connection to the proxy whose login is held to S8 and S14.

import { Line, type LineEvents } from '../../applications/line.ts';
import { clientSockets, PROXY } from '../../applications/proxy.ts';
import type { ClusterWorld } from '../../world/cluster-world.ts';
import type { Place } from '../../world/contract.ts';
import { passwordOf } from '../../world/directives.ts';
import type { Outages } from './outages.ts';

/** The client leaves if its login fails. */
export function logIn(
  world: ClusterWorld,
  outages: Outages,
  slot: number,
  { proxy = PROXY, ...events }: LineEvents & { readonly proxy?: Place } = {},
): Line {
  const line = new Line((handler) => clientSockets(world)(proxy, handler), events);
  const sentMs = world.nowMs;
  line.send([['AUTH', passwordOf(world.options) ?? '']], (replies) => {
    outages.judgeWait(slot, sentMs, () => 'AUTH', replies);
    if (replies?.[0] !== 'OK') outages.leave(line);
  });
  return line;
}
