// What the sessions of a proxy share.

import type { ReplyWriter } from '@slotmesh/resp';
import type { Client, ProxyFacts } from '../commands/rule.ts';
import type { RuleTable } from '../commands/rule-table.ts';
import type { SlotLocks } from '../cross-slot/slot-locks.ts';
import type { Cluster } from '../nodes/cluster.ts';
import type { PendingSubscriptions } from '../pubsub/pending-subscriptions.ts';
import type { Beats } from '../runtime/beats.ts';
import type { Log } from '../runtime/host.ts';
import type { Turn } from '../runtime/turn.ts';
import type { ModeWatch } from '../single-shard/mode-watch.ts';
import type { PrefixedKeys } from '../single-shard/prefixed-keys.ts';
import type { RequestMemory } from './request-window.ts';

export interface SessionHost extends ProxyFacts {
  readonly turn: Turn;
  readonly beats: Beats;
  readonly log: Log;
  readonly cluster: Cluster;
  readonly modes: ModeWatch;
  readonly prefixedKeys: PrefixedKeys;
  readonly requestMemory: RequestMemory;
  readonly locks: SlotLocks;
  readonly pendingSubscriptions: PendingSubscriptions;
  readonly rules: RuleTable;
  /** See `link-choice.ts`. */
  readonly writeTimes: Float64Array;
  /** Empty between two commands. */
  readonly writer: ReplyWriter;
  /** The connection of a client is closed. */
  left(client: Client): void;
}
