// Reads keys of the source with their expiry times. Redis 6.2 knows only the time that is left, and replicates only that.

import type { Reply } from '@slotmesh/resp';
import { listOf, textOf } from '@slotmesh/resp/internal';
import type { Command } from '@slotmesh/slot-migration/internal';
import { isSameValue, type KeyState } from '../key-states.ts';
import { isRedis6, type SourcePrimary } from '../source/source.ts';

/** The cluster runs such a relative expiry a little later than the source did. */
const RELATIVE_SLACK_MS = 100;
const NO_KEY = -2;

export interface SourceKey {
  readonly exists: boolean;
  /** That of DUMP, if it was asked for. */
  readonly payload: Uint8Array | null;
  /** As PEXPIRETIME answers. */
  readonly expiry: string;
  /** How far an equal expiry time may be from it. */
  readonly slackMs: number;
}

export interface KeyQuestion {
  readonly commands: readonly Command[];
  keysIn(replies: readonly Reply[]): SourceKey[];
}

export function keyQuestion(
  primary: SourcePrimary,
  keys: readonly Uint8Array[],
  withValues: boolean,
): KeyQuestion {
  const isRelative = isRedis6(primary);
  const clock = isRelative ? [['TIME']] : [];
  const commands: Command[] = withValues ? keys.map((key) => ['DUMP', key]) : [];
  const first = commands.push(...clock);
  commands.push(...keys.map((key) => [isRelative ? 'PTTL' : 'PEXPIRETIME', key]), ...clock);
  const keysIn = (replies: readonly Reply[]): SourceKey[] => {
    const [fromMs, toMs] = isRelative
      ? [replies[first - 1], replies[replies.length - 1]].map(timeOf)
      : [0, 0];
    return keys.map((_, i) => {
      const payload = withValues ? (replies[i] as Uint8Array | null) : null;
      const time = replies[first + i] as number | bigint;
      const isLeft = isRelative && time >= 0;
      return {
        exists: time !== NO_KEY && (payload !== null || !withValues),
        payload,
        expiry: String(isLeft ? BigInt(time) + BigInt(toMs) : time),
        slackMs: isLeft ? toMs - fromMs + RELATIVE_SLACK_MS : 0,
      };
    });
  };
  return { commands, keysIn };
}

function timeOf(reply: Reply): number {
  const [seconds, micros] = listOf(reply).map((one) => Number(textOf(one)));
  return 1000 * seconds + Math.floor(micros / 1000);
}

export const OTHER_VALUE = 'has another value';
export const OTHER_EXPIRY = 'has another expiry time';

/** Null if the two are equal, as far as they were read. */
export function differenceOf(wanted: SourceKey, found: KeyState): string | null {
  const isPresent = Number(found.expiry) !== NO_KEY;
  if (!wanted.exists) return isPresent ? 'is only in the cluster' : null;
  if (!isPresent) return 'is missing';
  if (wanted.payload !== null && !isSameValue(wanted.payload, found.payload!)) return OTHER_VALUE;
  return Math.abs(Number(wanted.expiry) - Number(found.expiry)) > wanted.slackMs
    ? OTHER_EXPIRY
    : null;
}

/** The commands that make the cluster's key equal. Null if they need the value, which was not read. */
export function repairOf(key: Uint8Array, wanted: SourceKey, problem: string): Command[] | null {
  if (!wanted.exists) return [['DEL', key]];
  const expire = wanted.expiry === '-1' ? ['PERSIST', key] : ['PEXPIREAT', key, wanted.expiry];
  if (problem === OTHER_EXPIRY) return [expire];
  return wanted.payload && [['RESTORE', key, '0', wanted.payload, 'REPLACE'], expire];
}
