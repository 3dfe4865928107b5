/** Why CONFIG SET changed nothing. `reason` is worded as the real server does, e.g. `argument must be 'yes' or 'no'`. */
export type ConfigSetOutcome =
  | { readonly kind: 'ok' }
  | { readonly kind: 'unknown'; readonly name: string }
  | { readonly kind: 'failed'; readonly name: string; readonly reason: string };
