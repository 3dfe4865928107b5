// Conventions that nodes and their tools have to agree on. They are here because every one of them depends on this package.

import { SLOT_COUNT } from './key-slot.ts';
import type { SlotRange } from './slot-set.ts';

/** The port of the cluster bus is this far above the port for clients, unless another is given. */
export const BUS_PORT_OFFSET = 10_000;

/** The slots of primary `index` of `count` in a new cluster: as even as can be, in order. */
export function slotShare(index: number, count: number): SlotRange {
  const start = Math.round((index * SLOT_COUNT) / count);
  return { start, end: Math.round(((index + 1) * SLOT_COUNT) / count) - 1 };
}

/**
 * Valkey 9.1 takes the internal secret that Redis 8 sends on the bus for that node's IP address, and prints it with whatever
 * follows it in memory, line ends too.
 */
const GARBLED_HOST =
  /^([0-9a-f]{40} )[0-9a-f]{40}(?![\w-]*(?:\.[\w-]+)+:\d+@).*?(?=:\d+@\d+[ ,])/gms;

/** A reply to CLUSTER NODES in which each such host is empty, which means unknown. */
export function withoutGarbledHosts(reply: string): string {
  return reply.replace(GARBLED_HOST, '$1');
}
