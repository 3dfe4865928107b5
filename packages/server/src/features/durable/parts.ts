// What durable writes need of their server.

import type { CommandProcessor } from '@slotmesh/commands/internal';
import type { Durability } from '@slotmesh/durability';
import type { Keyspace } from '@slotmesh/keyspace';
import type { ClusterNode } from '../../cluster/cluster-node.ts';
import type { TableFile } from '../../cluster/table-file.ts';
import type { Config } from '../../config/config.ts';
import type { SlotExports } from '../../migration/slot-exports.ts';
import type { AppendOnly } from '../../persistence/aof/append-only.ts';
import type { Persistence } from '../../persistence/persistence.ts';
import type { NodeReplication } from '../../replication/node-replication.ts';
import type { ReplyBarrier } from '../../replies/reply-barrier.ts';
import type { Clocks } from '../../runtime/clocks.ts';
import type { Heartbeat } from '../../runtime/heartbeat.ts';
import type { Host, Log } from '../../runtime/host.ts';

/** The owner of the rules. It replaces them at CLUSTER RESET. */
export interface RuleOwner {
  readonly machine: Durability;
  settle(): void;
  beginEmpty(): string | null;
}

export interface DurableParts {
  readonly server: {
    readonly config: Config;
    readonly clocks: Clocks;
    readonly heartbeat: Heartbeat;
    readonly keyspace: Keyspace;
    readonly processor: CommandProcessor;
    readonly persistence: Persistence;
    readonly replication: NodeReplication;
    readonly exports: SlotExports;
    readonly slowScripts: { readonly isOverdue: boolean };
  };
  readonly cluster: ClusterNode;
  /** nodes.conf. */
  readonly file: TableFile;
  readonly host: Host;
  readonly log: Log;
  readonly barrier: ReplyBarrier;
  readonly appendOnly: AppendOnly;
  readonly roles: {
    readonly lostSlots: { settle(): void };
    emptyData(): void;
  };
}
