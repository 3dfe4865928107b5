// The directives that the cluster's rules follow, in the terms of the rules.

import type { ClusterOptions, ElectionStrategy } from '@slotmesh/cluster-core';
import { BUS_PORT_OFFSET } from '@slotmesh/topology/internal';
import type { Config } from '../config/config.ts';
import { announcedPorts, firstPort } from '../security/node-ports.ts';

export function busPortOf(config: Config): number {
  return config.number('cluster-port') || firstPort(config) + BUS_PORT_OFFSET;
}

/** What the cluster's rules are told of the configuration. */
export function clusterOptions(config: Config): ClusterOptions {
  const machine = config.text('cluster-announce-machine');
  return {
    nodeTimeoutMs: config.number('cluster-node-timeout'),
    requireFullCoverage: config.isOn('cluster-require-full-coverage'),
    allowReadsWhenDown: config.isOn('cluster-allow-reads-when-down'),
    allowPubsubShardWhenDown: config.isOn('cluster-allow-pubsubshard-when-down'),
    replicaNoFailover: config.isOn('cluster-replica-no-failover'),
    blacklistTtlS: config.number('cluster-blacklist-ttl'),
    lease: config.isOn('cluster-write-lease'),
    stallGuard: config.isOn('slotmesh-stall-guard'),
    writableDelayMs: config.number('slotmesh-writable-delay-ms'),
    rejoinDelayMsMin: config.number('slotmesh-rejoin-delay-min-ms'),
    rejoinDelayMsMax: config.number('slotmesh-rejoin-delay-max-ms'),
    recoverySilence: config.isOn('slotmesh-recovery-silence'),
    replicaValidityFactor: config.number('cluster-replica-validity-factor'),
    allowReplicaMigration: config.isOn('cluster-allow-replica-migration'),
    migrationBarrier: config.number('cluster-migration-barrier'),
    replPingPeriodMs: config.number('repl-ping-replica-period') * 1000,
    manualFailoverTimeoutMs: config.number('cluster-manual-failover-timeout'),
    electionStrategy: config.text('slotmesh-election-strategy') as ElectionStrategy,
    pingIntervalMs: config.number('cluster-ping-interval'),
    gossipPercent: config.number('cluster-message-gossip-perc'),
    shortMessages: config.isOn('slotmesh-short-messages'),
    announce: {
      host: config.text('cluster-announce-ip'),
      ...announcedPorts(config),
      busPort: config.number('cluster-announce-bus-port') || busPortOf(config),
      hostname: config.text('cluster-announce-hostname'),
      nodename: config.text('cluster-announce-human-nodename'),
      forClients: {
        clientIpv4: config.text('cluster-announce-client-ipv4'),
        clientIpv6: config.text('cluster-announce-client-ipv6'),
        clientPort: config.number('cluster-announce-client-port'),
        clientTlsPort: config.number('cluster-announce-client-tls-port'),
        availabilityZone: config.text('availability-zone'),
        ...(machine !== '' && { machine }),
      },
    },
  };
}
