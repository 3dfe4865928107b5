import { Cluster, Redis } from 'ioredis';

export const direct = (nodes) =>
  new Cluster(nodes, {
    retryDelayOnFailover: 0, // never resend a command whose connection broke
    slotsRefreshInterval: 1000, // notice that a silent primary was replaced
    slotsRefreshTimeout: 500, // ask the next node if this one is silent
    enableReadyCheck: false, // that check can end all retries while the cluster is down
    redisOptions: { disconnectTimeout: 100 }, // fail the commands at a replaced primary
  });

export const throughProxy = ({ host, port }) =>
  new Redis(port, host, {
    maxRetriesPerRequest: 0, // never resend a command whose connection broke
    socketTimeout: 30_000, // leave a silent proxy
  });
