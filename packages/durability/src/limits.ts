/** A majority of three survives one failure. More keepers would only be needed for two failures within a few seconds. */
export const KEEPER_COUNT = 3;
/** Requests without an answer are repeated after this time, and a deposed leader waits for as long before it tries again. */
export const RETRY_MS = 200;
/** A leader sends a mark this often, so that it notices a dead member before a client does. Records spread at the same pace. */
export const PROBE_MS = 1000;
/** A message of an election counts for this long. Its sender repeats it every {@link RETRY_MS}, at a tick. */
export const OPINION_MS = 700;
/** A member that the keepers back leaves this much time to each member that has more data, or may have. */
export const RANK_MS = 1000;
/** Records of other shards that a node passes on at a time. Without a limit, a large cluster would send a cubic number at its start. */
export const TOLD_RECORDS_MAX = 8;
/** A new leader needs three saves of its keepers. If they take longer than this many `downAfterMs`, the keepers do not work. */
export const FIRST_WAIT_FACTOR = 4;
/** A leader answers reads alone for this long after it has asked its members. */
export const READ_LEASE_MS = 90;
/** A member that has granted that does not lead for this long. The difference covers clocks whose rates differ by 4 %. */
export const PROMISE_MS = 100;
