// All that the server knows about particular client libraries: what makes each of them ask another node for the slots.
//
// ioredis needs no row. After CLUSTERDOWN it asks a random node of its last CLUSTER SLOTS, so that reply names the failed replicas too.

import type { Session } from '@slotmesh/commands';

interface Library {
  /** Of CLIENT SETINFO. Frameworks append their own name in brackets. */
  readonly name: RegExp;
  readonly versionMin?: number;
}

const REDIS_PY: Library = { name: /^(redis|valkey)-py/ };
const NODE_REDIS: Library = { name: /^node-redis/ };

const HABITS = {
  /** It asks its first node again, and the next one only after an error. Before version 5 it does not name itself. */
  takesFirstAnswer: REDIS_PY,
  /** It asks when a command loses its connection. */
  asksAfterDisconnect: REDIS_PY,
  /** No other error makes it ask. */
  asksAfterMoved: NODE_REDIS,
  /** It asks after five seconds of them. Earlier versions would hang without a connection, instead of reporting the error. */
  asksAfterFailedHandshakes: { ...NODE_REDIS, versionMin: 6 },
};

export function hasHabit(session: Session, habit: keyof typeof HABITS): boolean {
  const { name, versionMin }: Library = HABITS[habit];
  if (!name.test(session.libraryName)) return false;
  return versionMin === undefined || Number.parseInt(session.libraryVersion, 10) >= versionMin;
}
