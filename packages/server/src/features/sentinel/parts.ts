// What the Sentinel port needs of its server.

import type { CommandProcessor } from '@slotmesh/commands/internal';
import type { Clients } from '../../clients/clients.ts';
import type { ClusterNode } from '../../cluster/cluster-node.ts';
import type { Config } from '../../config/config.ts';
import type { NodeReplication } from '../../replication/node-replication.ts';
import type { Clocks } from '../../runtime/clocks.ts';
import type { Guard } from '../../runtime/guard.ts';
import type { Host, Log } from '../../runtime/host.ts';

export interface SentinelParts {
  readonly server: {
    readonly config: Config;
    readonly clients: Clients;
    readonly clocks: Clocks;
    readonly guard: Guard;
    readonly processor: CommandProcessor;
    readonly replication: NodeReplication;
  };
  readonly cluster: ClusterNode;
  readonly host: Host;
  readonly log: Log;
}
