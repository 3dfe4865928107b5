/** Which dialog to show. */
export type DialogRequest =
  | { readonly kind: 'node' | 'failover'; readonly node: string }
  | { readonly kind: 'rebalance' | 'pause' | 'resume' | 'cancel' };
