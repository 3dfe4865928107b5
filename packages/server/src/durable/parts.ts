// What durable writes need of their server.

import type { ClusterNode } from '../cluster/cluster-node.ts';
import type { ReplyBarrier } from '../durability/reply-barrier.ts';
import type { Host, Log } from '../host.ts';
import type { AppendOnly } from '../persistence/aof/append-only.ts';
import type { ServerParts } from '../server-parts.ts';

export interface DurableParts {
  readonly server: ServerParts;
  readonly cluster: ClusterNode;
  readonly host: Host;
  readonly log: Log;
  readonly barrier: ReplyBarrier;
  readonly appendOnly: AppendOnly;
}
