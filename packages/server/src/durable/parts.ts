// What durable writes need of their server.

import type { Durability } from '@slotmesh/durability';
import type { ClusterNode } from '../cluster/cluster-node.ts';
import type { AppendOnly } from '../persistence/aof/append-only.ts';
import type { ReplyBarrier } from '../replies/reply-barrier.ts';
import type { RoleChanges } from '../role-changes.ts';
import type { Host, Log } from '../runtime/host.ts';
import type { ServerParts } from '../server-parts.ts';

/** The owner of the rules. It replaces them at CLUSTER RESET. */
export interface RuleOwner {
  readonly machine: Durability;
  settle(): void;
  beginEmpty(): string | null;
}

export interface DurableParts {
  readonly server: ServerParts;
  readonly cluster: ClusterNode;
  readonly host: Host;
  readonly log: Log;
  readonly barrier: ReplyBarrier;
  readonly appendOnly: AppendOnly;
  readonly roles: RoleChanges;
}
