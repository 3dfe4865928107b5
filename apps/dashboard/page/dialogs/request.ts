import type { Action } from '@slotmesh/observer';

/** Which dialog to show. */
export type DialogRequest =
  | { readonly kind: 'node' | 'failover'; readonly node: string }
  | { readonly kind: 'rebalance' }
  | Extract<Action, { kind: 'pause' | 'resume' | 'cancel' }>;
