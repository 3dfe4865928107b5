// The cluster bus of a server: its limits by the configuration, and its output at the end of a turn.

import { BUS_CODEC, ClusterBus, type ClusterInput } from '@slotmesh/cluster-core';
import type { ClusterCore, Probe } from '@slotmesh/cluster-core/internal';
import type { LinkId } from '@slotmesh/topology';
import type { Config } from '../config/config.ts';
import type { Clocks } from '../runtime/clocks.ts';
import type { Connection, Host, Log } from '../runtime/host.ts';
import type { Instruments } from '../runtime/instruments.ts';
import { OutputQueue } from '../runtime/output-queue.ts';
import type { Turn } from '../runtime/turn.ts';

/** An attempt to open a link lasts at least this long, however short the node timeout is. */
const CONNECT_TIMEOUT_MS_MIN = 1000;
/**
 * The part of `maxclients` that inbound links of unknown senders may take. It has to suffice for all members of a large cluster at
 * once, and must leave descriptors for clients.
 */
const STRANGERS_SHARE = 0.25;

interface NodeBusParts {
  readonly host: Host;
  readonly config: Config;
  readonly log: Log;
  readonly clocks: Clocks;
  readonly turn: Turn;
  readonly instruments: Instruments;
}

interface Rules {
  readonly core: ClusterCore;
  input(input: ClusterInput): void;
  ping(link: LinkId): Probe;
}

export function openBus(
  { host, config, log, clocks, turn, instruments }: NodeBusParts,
  { core, input, ping }: Rules,
): ClusterBus<Connection> {
  return new ClusterBus({
    ...{ host, log, input, ping },
    output: (connection, joinsMessages) => new OutputQueue(turn, connection, joinsMessages),
    codec: instruments.busCodec ?? BUS_CODEC,
    nowMs: () => clocks.clusterNow(),
    dropped: ({ kind }) => core.stats.countReceived(kind),
    sendBufferMax: () => config.number('cluster-link-sendbuf-limit'),
    // Gossip gives up earlier, unless the member has been silent for long.
    connectTimeoutMs: () =>
      Math.max(2 * config.number('cluster-node-timeout'), CONNECT_TIMEOUT_MS_MIN),
    isMember: (link) => core.isLinkOfMember(link),
    strangersMax: () => Math.max(1, Math.floor(config.number('maxclients') * STRANGERS_SHARE)),
  });
}
