import { encodeCommand } from '@slotmesh/resp';

/** Asks a node whether it is a single shard. No client has sent it, so it is in neither the latencies nor the slow log. */
export const MODE_QUESTION: Uint8Array = encodeCommand(['INFO', 'slotmesh']);
