// The commands' interface to a node with `--join`. The server calls `processor.stateChanged()` when `isFounding` has changed.

import type { OperatorCommand, OperatorOutcome } from '@slotmesh/cluster-core';
import type { InfoField } from '@slotmesh/metrics';
import type { Session } from '../sessions/session.ts';

/** What commands ask a node that runs with `--join`. */
export interface AutomationPort {
  /** The cluster may still be given up, so commands on data are refused. */
  readonly isFounding: boolean;
  /** The node cannot know yet whether it will be in a single shard, or have durable writes. @internal */
  readonly awaitsShape?: boolean;
  /** The node serves no key, and its cluster may be a single shard. So the owner of the slots judges a command across slots. @internal */
  readonly defersCrossing?: boolean;
  /** CLUSTER AUTOMATION, with the words after that. */
  command(session: Session, words: readonly string[]): OperatorOutcome;
  /** Whether a steward or a founder has opened this connection. */
  isOfSteward(session: Session): boolean;
  /** The error for an order on such a connection that is outdated, or could lose data. Null for any other client. */
  refusal(session: Session, command?: OperatorCommand): string | null;
  fields(): InfoField[];
}
