// Redis 8 tells its replicas to delete the keys of slots with commands of its own: `TRIMSLOTS RANGES count first last ...` after an atomic
// migration, and `SFLUSH first last ... [SYNC | ASYNC]`. A replica runs them as CLUSTER FLUSHSLOT for each slot.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { Arguments } from '@slotmesh/resp';
import { integerOf, isWord } from '../bytes/bytes.ts';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import { slotAt } from '../data/argument-readers.ts';

/** The commands to run in place of `args`, each valid until the next. Null if it is neither command, or has an unknown form. */
export function slotFlushesOf(args: Arguments): Iterable<Arguments> | null {
  const slots = flushedSlots(args);
  return slots === null ? null : flushes(slots);
}

function flushedSlots(args: Arguments): SlotSet | null {
  const { count } = args;
  if (count < 3) return null;
  if (isWord(args, 0, 'TRIMSLOTS')) {
    const isWhole = isWord(args, 1, 'RANGES') && integerOf(args, 2) === (count - 3) / 2;
    return isWhole ? rangesIn(args, 3, count) : null;
  }
  if (!isWord(args, 0, 'SFLUSH')) return null;
  const hasMode = isWord(args, count - 1, 'SYNC') || isWord(args, count - 1, 'ASYNC');
  return rangesIn(args, 1, hasMode ? count - 1 : count);
}

/** The pairs of slots in the arguments `[from, to)`. */
function rangesIn(args: Arguments, from: number, to: number): SlotSet | null {
  if ((to - from) % 2 !== 0) return null;
  const ranges = [];
  for (let i = from; i < to; i += 2) {
    const [start, end] = [slotAt(args, i), slotAt(args, i + 1)];
    if (start < 0 || end < start) return null;
    ranges.push({ start, end });
  }
  return SlotSet.fromRanges(ranges);
}

function* flushes(slots: SlotSet): Generator<Arguments> {
  const command = new CommandBuffer();
  for (const slot of slots) yield command.begin('CLUSTER').word('FLUSHSLOT').integer(slot);
}
