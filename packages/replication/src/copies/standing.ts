// Whether a primary steps down for a replica's copy. No file can prove that it is complete, because a backup looks like a crash. So data
// from files are in doubt until they have been synchronized, written to or vouched for. This only decides which copy is served: the
// node that gives up its copy saves the writes in either case.

import { orderCopies } from './order.ts';
import { type CopyPosition, compareCopies } from './position.ts';

/**
 * - `loaded`: the data come from this node's files.
 * - `elected`: the same, and the node has been promoted since.
 * - `restored`: they come from another RDB file than that of the last clean stop.
 * - `chosen`: an operator wants them, and the node has not served them yet.
 * - `settled`: they count, whatever other nodes have.
 */
export type Standing = 'loaded' | 'elected' | 'restored' | 'chosen' | 'settled';

/**
 * - `serving`: the node is a primary that answers clients.
 * - `promised`: without a write, it has said something that holds only for copies that continue its stream.
 * - `overruled`: by a forced failover, or ACCEPT-LOSS.
 */
export type StandingEvent =
  | 'synchronized'
  | 'promoted'
  | 'serving'
  | 'written'
  | 'promised'
  | 'overruled';

const IN_DOUBT = {
  synchronized: 'settled',
  written: 'settled',
  promoted: 'elected',
  overruled: 'chosen',
} as const;

/** Other events change nothing. */
const NEXT: Record<Standing, Partial<Record<StandingEvent, Standing>>> = {
  loaded: { ...IN_DOUBT, promised: 'settled' },
  elected: { ...IN_DOUBT, promised: 'settled' },
  restored: { ...IN_DOUBT, serving: 'settled' },
  chosen: { synchronized: 'settled', written: 'settled', serving: 'settled' },
  settled: {},
};

/** `recordsChoice`: the operator's choice has to count as a write, so that it holds after restarts and failovers. */
export function stepStanding(
  standing: Standing,
  event: StandingEvent,
): { readonly standing: Standing; readonly recordsChoice: boolean } {
  const next = NEXT[standing][event] ?? standing;
  return { standing: next, recordsChoice: event === 'serving' && next !== standing };
}

/** Whether a primary with the copy `own` steps down for `offered`. Null: the offsets decide. */
export function yieldsToCopy(
  standing: Standing,
  own: CopyPosition,
  offered: CopyPosition,
  shardId: string,
): boolean | null {
  if (standing === 'chosen' || standing === 'settled') return false;
  // The election has decided between diverged copies.
  if (standing === 'elected' && compareCopies(offered, own).relation !== 'ahead') return false;
  const order = orderCopies(offered, own, shardId);
  return order === null ? null : order > 0;
}
