// V8 usually collects garbage in small steps. But if its buffers grow by half of the heap's limit between two collections, it stops the
// process for a whole one, which takes 15 to 40 ms. It also counts a buffer that is only reserved, as most of a new region is.

const MIB: number = 1024 * 1024;
/** The size of the arena's largest regions. */
const LARGE_BYTES: number = 1024 * MIB;
/** Each region takes a mapping, of which a process has a limited number. */
const SMALL_BYTES: number = 32 * MIB;

/** The limit for the keyspace's regions, if it needs one. The memory budget is at most half of the heap's limit. */
export function regionBytesWithin(budgetBytes: number | undefined): number | undefined {
  if (budgetBytes === undefined || budgetBytes > LARGE_BYTES) return undefined;
  return Math.max(SMALL_BYTES, Math.floor(budgetBytes / 4));
}
