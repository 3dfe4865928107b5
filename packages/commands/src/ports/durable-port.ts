// The commands' interface to durable writes. The server calls `processor.stateChanged()` when `holdsReplies` or `isDown` has changed.

import type { SlotSet } from '@slotmesh/crc16-slots';
import type { InfoField } from '@slotmesh/metrics';

/** CLUSTER DURABLE ON, OFF and ACCEPT-LOSS. */
export type DurableOrder = 'on' | 'off' | 'acceptLoss';

/** What commands need of a shard whose acknowledged writes survive any failover. */
export interface DurablePort {
  /** This node is a primary in that mode. The host holds replies until the shard's members have `Session.awaitedOffset`. */
  readonly holdsReplies: boolean;
  /** Its replies cannot become safe for now, so commands on data are refused. */
  readonly isDown: boolean;
  /** Why replies wait, as a sentence without a full stop. */
  readonly stallReason: string;
  /** Returns why the order is refused, without an error code; null if it is taken. */
  order(order: DurableOrder): string | null;
  /** Why this node may neither give nor take these slots, without an error code; null if it may. */
  moveRefusal(slots: SlotSet): string | null;
  /** Only `durable_mode` while the mode is off. */
  fields(): InfoField[];
}
