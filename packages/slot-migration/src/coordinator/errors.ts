// Every way in which a migration can fail.

import { SlotSet } from '@slotmesh/crc16-slots';
import { recognizeCopies } from '@slotmesh/resp/internal';

/** Why a migration has failed. The codes are stable, for use by programs. */
export type MigrationErrorCode =
  /** A node does not answer, and no replica has taken its place. */
  | 'NODE_UNREACHABLE'
  /** The source cannot connect to the target, or the target has not answered the source in time. */
  | 'TARGET_UNREACHABLE'
  /** A node refuses commands because the cluster is down. */
  | 'CLUSTER_DOWN'
  /** A node is loading data, runs a script, or waits for its replicas. */
  | 'NODE_BUSY'
  /** A node has another role or other slots than expected, for example during a failover. */
  | 'TOPOLOGY_CHANGED'
  /** A node refuses the credentials of the caller's connection, or needs some. */
  | 'ACCESS_DENIED'
  /** The target refuses the credentials that MIGRATE uses, or needs some. */
  | 'TARGET_ACCESS_DENIED'
  /** The target's `maxmemory` has no room for the keys. */
  | 'TARGET_OUT_OF_MEMORY'
  /** The target cannot read the data of the source, because its version is older. */
  | 'INCOMPATIBLE_DATA'
  /** Source and target have the same key with different values. */
  | 'KEY_CONFLICT'
  /** A node has restarted or failed over during the migration, and slots have fewer keys than before. */
  | 'KEYS_LOST'
  /** A slot of the plan belongs to a node that is not part of its step. */
  | 'PLAN_OUTDATED'
  /** `planFix` cannot repair a slot without the risk of losing data, because a primary does not answer. */
  | 'NOT_REPAIRABLE'
  /** The node is not part of a cluster. */
  | 'NOT_A_CLUSTER'
  /** A node has replied with any other error. */
  | 'COMMAND_REFUSED';

/** Errors that often pass by themselves. The coordinator tries again for a while before it reports them. */
const PASSING: ReadonlySet<MigrationErrorCode> = new Set([
  'NODE_UNREACHABLE',
  'TARGET_UNREACHABLE',
  'CLUSTER_DOWN',
  'NODE_BUSY',
  'TOPOLOGY_CHANGED',
]);

/** A migration has failed. The message says what has happened and what to do. */
export class MigrationError extends Error {
  static {
    recognizeCopies(MigrationError, 'MigrationError');
  }

  override readonly name = 'MigrationError';
  readonly code: MigrationErrorCode;
  /**
   * The slots that are still open, as far as the nodes answer. Clients can use them, because both nodes redirect to each other. The next run of any
   * migration first finishes them, or takes them back to their source.
   */
  readonly openSlots: SlotSet;

  constructor(code: MigrationErrorCode, message: string, openSlots: SlotSet = SlotSet.EMPTY) {
    super(message);
    this.code = code;
    this.openSlots = openSlots;
  }

  /** Whether the same command may succeed later. */
  get isPassing(): boolean {
    return PASSING.has(this.code);
  }
}
