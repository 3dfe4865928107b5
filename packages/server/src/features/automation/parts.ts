// The parts of a server that its automation uses.

import type { CommandProcessor } from '@slotmesh/commands/internal';
import type { Keyspace } from '@slotmesh/keyspace';
import type { ClusterNode } from '../../cluster/cluster-node.ts';
import type { TableFile } from '../../cluster/table-file.ts';
import type { Config } from '../../config/config.ts';
import type { NodeReplication } from '../../replication/node-replication.ts';
import type { Guard } from '../../runtime/guard.ts';
import type { Host, Log } from '../../runtime/host.ts';
import type { LinkSecurity } from '../../security/link-security.ts';

export interface AutomationParts {
  readonly host: Host;
  readonly log: Log;
  readonly file: TableFile;
  readonly cluster: ClusterNode;
  readonly server: {
    readonly state: string;
    readonly notReadyReason: string | null;
    readonly config: Config;
    readonly guard: Guard;
    readonly keyspace: Keyspace;
    readonly processor: CommandProcessor;
    readonly replication: NodeReplication;
    readonly security: LinkSecurity;
  };
}
