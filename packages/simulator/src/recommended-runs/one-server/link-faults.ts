// Faults of the connections between the proxy and the nodes. They leave the proxy in doubt about commands that are in flight.

import type { VirtualSocket } from '@slotmesh/memory-host';
import { clientConnections, isProxyHost } from '../../applications/proxy.ts';
import { type Fault, fault } from '../../faults/fault.ts';
import type { ClusterWorld } from '../../world/cluster-world.ts';
import type { Place, SimNode } from '../../world/contract.ts';

/** The proxies' ends of their open connections. */
function linksOf(world: ClusterWorld): VirtualSocket[] {
  return clientConnections(world).filter(
    ({ localAddress, peer }) => isProxyHost(localAddress) && peer.handler !== null,
  );
}

/** Whether the proxy has a connection to a process that has lost its power. The proxy learns of that only when it writes. */
export function hasDeadLinks(world: ClusterWorld): boolean {
  return linksOf(world).some(({ peer }) => peer.process.isOver);
}

/** Holds all replies to the proxy back. The returned function resets the connections, so those replies never arrive. */
export function loseReplies(world: ClusterWorld): () => void {
  const links = linksOf(world);
  for (const end of links) end.held ??= [];
  return () => {
    for (const end of links) world.network.sockets.break(end, [end, end.peer]);
  };
}

/** Holds all commands of the proxy back. The returned function resets only the proxy's ends, and the commands arrive `lateMs` later. */
function delayCommands(world: ClusterWorld, lateMs: number): () => void {
  const links = linksOf(world);
  for (const { peer } of links) peer.held ??= [];
  return () => {
    for (const end of links) end.arrive({ kind: 'closed' });
    world.after(lateMs, () => {
      for (const { peer } of links) world.network.sockets.releaseEnd(peer);
    });
  };
}

/** Holds back what one proxy sends to a node. It is sent later, or lies in the node's sockets as if it had arrived at once. */
export function holdCommands(
  world: ClusterWorld,
  proxy: Place,
  { place }: SimNode,
): { send(): void; putIntoSockets(): void } {
  const ends = linksOf(world)
    .map(({ peer }) => peer)
    .filter((end) => end.remoteAddress === proxy.host && end.localAddress === place.host);
  for (const end of ends) end.held ??= [];
  return {
    send() {
      for (const end of ends) world.network.sockets.releaseEnd(end);
    },
    putIntoSockets() {
      for (const end of ends) {
        const items = end.held ?? [];
        end.held = null;
        for (const item of items) end.arrive(item);
      }
    },
  };
}

export const PROXY_LINKS: Fault = fault({
  name: 'proxy-links',
  title: "the proxy's connections are reset: replies are lost, or commands arrive after the reset",
  everyMs: { min: 1000, max: 4000 },
  draw: () => ({}),
  strike(world, _options, dice) {
    const forMs = dice.logarithmic(20, 600);
    if (dice.chance(0.5))
      return { what: 'lost replies', forMs, undo: loseReplies(world as ClusterWorld) };
    const undo = delayCommands(world as ClusterWorld, Math.round(dice.logarithmic(5, 1500)));
    return { what: 'late commands', forMs, undo };
  },
});
