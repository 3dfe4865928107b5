// The sizes that bound receipts. docs/internals/receipts.md says what happens beyond each.

const MIB = 1024 * 1024;

/** A longer reply gets no receipt. The limit leaves room for what surrounds a value of 16 MiB. */
export const REPLY_BYTES_MAX: number = 16 * MIB + 4096;
/** The links of a proxy wait while it has not acknowledged this much. The last reply may exceed the bound. */
export const PROXY_BYTES_MAX: number = 4 * MIB;
/** The table has room for two proxies at their bounds, and for more if the node has much memory. */
const TABLE_BYTES_MIN = 48 * MIB;
const TABLE_BYTES_MAX = 128 * MIB;
const TABLE_SHARE_OF_MEMORY = 1 / 8;

/** `maxMemoryBytes` is 0 for a node without a limit. */
export function tableBytesMax(maxMemoryBytes: number): number {
  const share = maxMemoryBytes === 0 ? TABLE_BYTES_MAX : TABLE_SHARE_OF_MEMORY * maxMemoryBytes;
  return Math.min(Math.max(share, TABLE_BYTES_MIN), TABLE_BYTES_MAX);
}
