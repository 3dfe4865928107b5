import type { GossipFacts, GossipOptions } from './state/contract.ts';

/** The defaults of redis.conf, with the write lease. */
export const gossipDefaults: GossipOptions = Object.freeze({
  nodeTimeoutMs: 15_000,
  replicaNoFailover: false,
  blacklistTtlS: 60,
  lease: true,
  stallGuard: true,
  allowReplicaMigration: true,
  announce: { host: '', port: 0, altPort: 0, busPort: 0, hostname: '', nodename: '' },
});

export const NO_KEYS: GossipFacts = { keyCountInSlot: () => 0, replicationOffset: () => 0 };
