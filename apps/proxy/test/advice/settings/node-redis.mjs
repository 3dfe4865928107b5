import { createClient, createCluster } from 'redis';

export function direct(nodes) {
  const cluster = createCluster({
    rootNodes: nodes.map((socket) => ({ socket })),
    minimizeConnections: true, // a refresh does not wait for a connection to a dead node
    topologyRefreshOnReconnectionAttemptStrategy: 100, // look for the successor after a crash
    defaults: {
      pingInterval: 500, // socketTimeout would also close an idle connection
      socket: { connectTimeout: 1000, socketTimeout: 1500, reconnectStrategy: 100 },
    },
  });
  // Each write restarts socketTimeout, so a busy client would never notice silence.
  const refresh = setInterval(() => cluster._slots.rediscover().catch(() => {}), 1000);
  return cluster.on('disconnect', () => clearInterval(refresh));
}

export const throughProxy = ({ host, port }) =>
  createClient({
    pingInterval: 10_000,
    socket: { host, port, socketTimeout: 30_000, reconnectStrategy: 100 },
  });
