import { type OptionRules, option, readOptions } from '@slotmesh/machine/internal';
import { NO_LABELS } from '@slotmesh/topology';
import type { Announcement, GossipFacts, GossipOptions } from './state/contract.ts';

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

const CLIENT_RULES: OptionRules<NonNullable<Announcement['forClients']>> = {
  clientIpv4: option.text,
  clientIpv6: option.text,
  availabilityZone: option.text,
  machine: option.text,
  clientPort: option.amount,
  clientTlsPort: option.amount,
};

const ANNOUNCE_RULES: OptionRules<Announcement> = {
  host: option.text,
  hostname: option.text,
  nodename: option.text,
  port: option.amount,
  altPort: option.amount,
  busPort: option.amount,
  forClients: option.nested(CLIENT_RULES, NO_LABELS),
};

/** What each option may be. */
export const GOSSIP_RULES: OptionRules<GossipOptions> = {
  nodeTimeoutMs: option.amount,
  blacklistTtlS: option.amount,
  pingIntervalMs: option.amount,
  gossipPercent: option.amount,
  replicaNoFailover: option.flag,
  lease: option.flag,
  stallGuard: option.flag,
  allowReplicaMigration: option.flag,
  shortMessages: option.flag,
  noReconnection: option.flag,
  noRandomPing: option.flag,
  clusterId: option.text,
  announce: option.nested(ANNOUNCE_RULES, gossipDefaults.announce),
};

/** Adds the defaults. @throws TypeError that names a wrong option */
export function gossipOptionsOf(given: Partial<GossipOptions> | undefined): GossipOptions {
  return readOptions(GOSSIP_RULES, given, gossipDefaults);
}
