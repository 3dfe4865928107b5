// When a node must not tell a proxy that its shard has no durable writes.

import type { Ports } from '../ports/ports.ts';

/**
 * Whether a node may be about to get durable writes, or may stand at the address of a node that has them. Its lack of receipts and of
 * numbered messages says nothing about the shard then, so the proxy has to ask again.
 */
export function isUndecided({ cluster }: Ports): boolean {
  return cluster?.automation?.awaitsShape === true || cluster?.durable?.mayBeOn === true;
}
