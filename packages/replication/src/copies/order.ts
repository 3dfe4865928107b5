// Which of two copies of a shard should lead. One that has all writes of the other is better. If each has writes of its own, the later
// primary's count, as the later term does in Raft. So a primary stamps the id of each history that it begins:
//
//   13 random digits   8 of the shard id   8 for the config epoch   11 random ones

import { type CopyPosition, compareCopies, historyOfLastWrite } from './position.ts';

const SHARD_AT = 13;
const DIGITS = 8;
const EPOCH_AT = SHARD_AT + DIGITS;
const UNNAMED = '0'.repeat(2 * DIGITS);

/** The id of a history that a primary of this shard begins. */
export function stampedId(randomId: string, shardId: string, configEpoch: number): string {
  if (shardId === '') return randomId;
  const epoch = Math.min(configEpoch, 16 ** DIGITS - 1).toString(16);
  const stamp = shardId.slice(0, DIGITS) + epoch.padStart(DIGITS, '0');
  return randomId.slice(0, SHARD_AT) + stamp + randomId.slice(EPOCH_AT + DIGITS);
}

/** The id for data whose file names no history, such as a repaired one. They rank below every history of the shard. */
export function unnamedId(randomId: string): string {
  return stampedId(randomId, UNNAMED, 0);
}

/** Whether a primary of this shard has begun the history. */
export function isOfShard(id: string, shardId: string): boolean {
  return id.slice(SHARD_AT, EPOCH_AT) === shardId.slice(0, DIGITS);
}

/** Whether a primary of any shard has stamped the history. The random id of another server hardly ever has an epoch that has existed. */
export function isStamped(id: string, currentEpoch: number): boolean {
  const epoch = Number.parseInt(id.slice(EPOCH_AT, EPOCH_AT + DIGITS), 16);
  return epoch <= Math.min(currentEpoch, 0xffff) && !id.startsWith(UNNAMED, SHARD_AT);
}

/** Positive if `copy` is better, negative if `other` is, and 0 if neither is. Null if the positions do not show it. */
export function orderCopies(
  copy: CopyPosition,
  other: CopyPosition,
  shardId: string,
): number | null {
  const { relation, fork } = compareCopies(copy, other);
  if (relation === 'same') return 0;
  if (relation !== 'diverged') {
    // The data of another shard can be ahead too: of an empty copy, or of a file with which both shards have begun.
    const [ahead, sign] = relation === 'ahead' ? [copy, 1] : [other, -1];
    return isOfShard(ahead.id, shardId) || historyOfLastWrite(ahead) === fork?.id ? sign : null;
  }
  const sign = Math.sign(epochOf(copy, shardId) - epochOf(other, shardId));
  return sign || (fork === null ? null : 0);
}

/** The epoch of the last write. NaN for the data of another shard, or of another kind of server. */
function epochOf(copy: CopyPosition, shardId: string): number {
  const id = historyOfLastWrite(copy);
  if (id.startsWith(UNNAMED, SHARD_AT)) return -1;
  if (isOfShard(id, shardId)) return Number.parseInt(id.slice(EPOCH_AT, EPOCH_AT + DIGITS), 16);
  return Number.NaN;
}
