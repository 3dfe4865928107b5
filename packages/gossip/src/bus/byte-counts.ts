// Hot path (per message). The bytes on the cluster bus, for CLUSTER INFO.

import type { BusMessage } from '@slotmesh/cluster-bus';

class Traffic {
  sent = 0;
  received = 0;
}

export class ByteCounts {
  readonly all: Traffic = new Traffic();
  readonly pubsub: Traffic = new Traffic();
  readonly module: Traffic = new Traffic();

  /** The counters that a message has besides {@link all}; null for most kinds. */
  of({ kind }: BusMessage): Traffic | null {
    if (kind === 'publish' || kind === 'publishShard') return this.pubsub;
    return kind === 'module' ? this.module : null;
  }
}
