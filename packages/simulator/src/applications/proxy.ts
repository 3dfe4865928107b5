// The proxy of a run, and the connections that it and the applications have opened.

import { MemoryProxy, type VirtualSocket } from '@slotmesh/memory-host';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { Place } from '../world/contract.ts';
import { NodeProcess } from '../world/node-host.ts';

export const PROXY: Place = { host: '10.201.0.1', port: 7777 };

export function startProxy(
  world: ClusterWorld,
  settings: { readonly retrySeconds: number; readonly connections: number },
): void {
  const proxy = new MemoryProxy({
    time: world.time,
    network: world.network.sockets,
    random: world.dice('proxy'),
    machine: 'proxy',
    address: PROXY.host,
    port: PROXY.port,
    settings: {
      ...settings,
      cluster: world.nodes.map(({ place }) => place),
      nodeTimeoutSeconds: Math.ceil(world.options.cluster.nodeTimeoutMs / 1000),
    },
    log: (line) => world.note('proxy', line),
  });
  proxy.start();
}

/** The connections that an application or the proxy has opened. */
export function clientConnections({ network }: ClusterWorld): VirtualSocket[] {
  return [...network.sockets.sockets].filter(
    (end) => end.isOpener && !(end.process instanceof NodeProcess),
  );
}

/** As TCP does after a while: ends the connections to a machine that had no power, also those that never opened. */
export function keepAlive(world: ClusterWorld): void {
  for (const end of clientConnections(world)) {
    const isNeverOpened = end.peer.handler === null;
    if (end.peer.process.isOver || isNeverOpened) world.network.sockets.break(end, [end]);
  }
}
