// Hot path: the consumer in whose name a client reads or claims entries; bench in apps/node/bench/all-commands.

import { type Int64, plus } from '@slotmesh/collections';
import { type DataContext, KeyEventClass } from '../../data/context.ts';
import { streamsOf } from './find-stream.ts';
import { type GroupArguments, propagateConsumer } from './propagate-group.ts';

export const DELIVERY_COUNT_MAX: bigint = 2n ** 63n - 1n;

/**
 * Selects the consumer whose name follows that of the group, and notes that it was seen. Creates it if it does not exist. `isActive`: it gets
 * entries that it has to acknowledge.
 */
export function useConsumer(
  context: DataContext,
  names: GroupArguments,
  isActive: boolean,
  mayCreate = true,
): void {
  const { groups } = streamsOf(context);
  const { nowMs } = context;
  const { args, key, group } = names;
  const start = args.starts[group + 1];
  const end = args.ends[group + 1];
  if (groups.findConsumer(args.buffer, start, end)) {
    const activeAtMs = isActive ? nowMs : groups.activeAtMs;
    if (groups.seenAtMs !== nowMs || groups.activeAtMs !== activeAtMs)
      groups.setSeen(nowMs, activeAtMs);
    return;
  }
  if (!mayCreate) return;
  groups.createConsumer(args.buffer, start, end, nowMs, isActive ? nowMs : undefined);
  context.noted(args, key, KeyEventClass.stream, 'xgroup-createconsumer');
  propagateConsumer(context, names);
}

/** The delivery count after one more delivery. The highest count stays: it marks an entry that cannot be processed. */
export function deliveredAgain(count: Int64): Int64 {
  return count === DELIVERY_COUNT_MAX ? count : plus(count, 1);
}
