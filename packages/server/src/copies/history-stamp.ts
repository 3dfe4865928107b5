// Replication ids that can be ordered. A plain id only says whether two copies have the same history. So a node that starts from a
// backup of last week could not see that its replica's data are newer, if any restart or failover lies between them.
//
// A primary of a cluster therefore stamps each history that it begins. The id is in every data file and in every PSYNC, also of Redis
// and Valkey, so the stamp needs no format of its own. The 40 hex digits are:
//
//   13 random   8 of the shard id   8 for the config epoch   11 for the time in milliseconds
//
// Like the terms of Raft, the epoch orders the histories of different primaries. The time orders those of one primary.

const RANDOM_DIGITS = 13;
const SHARD_DIGITS = 8;
const EPOCH_DIGITS = 8;
const TIME_DIGITS = 11;
const RANK_AT = RANDOM_DIGITS + SHARD_DIGITS;

export interface Stamp {
  readonly shardId: string;
  readonly configEpoch: number;
  readonly wallMs: number;
}

function hex(value: number, digits: number): string {
  const bounded = Math.min(Math.max(0, Math.floor(value)), 16 ** digits - 1);
  return bounded.toString(16).padStart(digits, '0');
}

function timeOf(id: string): number {
  return Number.parseInt(id.slice(-TIME_DIGITS), 16);
}

/** `formerId` names the history that the new one continues. The new one is later, even if the clock was set back. */
export function stampedId(randomId: string, stamp: Stamp, formerId: string | null): string {
  const { shardId, configEpoch, wallMs } = stamp;
  if (shardId === '') return randomId;
  const isStamped = formerId !== null && isOfShard(formerId, shardId);
  const formerMs = isStamped ? timeOf(formerId) : -1;
  return [
    randomId.slice(0, RANDOM_DIGITS),
    shardId.slice(0, SHARD_DIGITS),
    hex(configEpoch, EPOCH_DIGITS),
    hex(Math.max(wallMs, formerMs + 1), TIME_DIGITS),
  ].join('');
}

/** Whether a primary of this shard has stamped the id. */
export function isOfShard(id: string, shardId: string): boolean {
  return id.slice(RANDOM_DIGITS, RANK_AT) === shardId.slice(0, SHARD_DIGITS);
}

/** False unless both ids have the stamp of the shard. */
export function isLater(id: string, thanId: string, shardId: string): boolean {
  const areStamped = isOfShard(id, shardId) && isOfShard(thanId, shardId);
  return areStamped && id.slice(RANK_AT) > thanId.slice(RANK_AT);
}

/** The id must have a stamp. */
export function epochOf(id: string): number {
  return Number.parseInt(id.slice(RANK_AT, RANK_AT + EPOCH_DIGITS), 16);
}

/** The id must have a stamp. */
export function beganBefore(id: string, wallMs: number): boolean {
  return timeOf(id) < wallMs;
}
