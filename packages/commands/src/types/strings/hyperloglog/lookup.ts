// Opens the HyperLogLogs of keys.

import { DamagedHyperLogLogError, type HyperLogLog } from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import type { DataContext } from '../../../data/context.ts';
import { WRONG_TYPE } from '../../../data/errors.ts';

const NO_HYPERLOGLOG = 'WRONGTYPE Key is not a valid HyperLogLog string value.';
const DAMAGED = 'INVALIDOBJ Corrupted HLL object detected';

/** The value that was found last as a HyperLogLog. Null if it is none: the client has got the error then. */
export function openFound(context: DataContext): HyperLogLog | null {
  const { database, collections } = context;
  const { hyperLogLog } = collections;
  if (database.foundKind !== ValueKind.string) context.error(WRONG_TYPE);
  else if (hyperLogLog.open(database.foundCell)) return hyperLogLog;
  else context.error(NO_HYPERLOGLOG);
  return null;
}

/** Runs `use`, and answers with an error if a HyperLogLog turns out to be damaged. */
export function guarded(context: DataContext, use: () => void): void {
  try {
    use();
  } catch (error) {
    answerDamage(context, error);
  }
}

/** Answers with an error if that is what was thrown. Throws everything else. */
export function answerDamage(context: DataContext, thrown: unknown): void {
  if (!(thrown instanceof DamagedHyperLogLogError)) throw thrown;
  context.error(DAMAGED);
}
