// The auxiliary fields of an RDB file that name atomic migrations to the shard which wrote it. Servers skip fields that they do not know.

import { SLOT_COUNT, SlotSet } from '@slotmesh/crc16-slots';

/** A migration that is under way. */
export interface NamedSlots {
  readonly name: string;
  readonly slots: SlotSet;
}

/** Our field, once per migration: `0-9 20-20:name`. */
const IMPORT_FIELD = 'slotmesh-slot-import';
/** The field of Redis 8, with the text of {@link parseRedisTask}. */
const REDIS_TASK_FIELD = 'cluster-asm-task';

export function importField({ name, slots }: NamedSlots): readonly [name: string, value: string] {
  const ranges = slots.ranges().map(({ start, end }) => `${start}-${end}`);
  return [IMPORT_FIELD, `${ranges.join(' ')}:${name}`];
}

/** The migration that an auxiliary field names; null if it names none. */
export function importOfField(field: string, value: string): NamedSlots | null {
  if (field === REDIS_TASK_FIELD) {
    const task = parseRedisTask(value);
    return task?.isImporting === true ? task : null;
  }
  if (field !== IMPORT_FIELD) return null;
  const [ranges] = value.split(':', 1);
  const slots = parseRanges(ranges);
  return slots === null ? null : { name: value.slice(ranges.length + 1), slots };
}

/** Reads how Redis 8 describes a migration to its replicas: `name:source:target:operation:state:0-9 20-20`. Null for another form. */
export function parseRedisTask(
  text: string,
): (NamedSlots & { readonly isImporting: boolean }) | null {
  const [name, , , operation, state, ranges = ''] = text.split(':');
  const slots = parseRanges(ranges);
  const isOver = state === 'completed' || state === 'failed' || state === 'canceled';
  return slots === null ? null : { name, slots, isImporting: operation === 'import' && !isOver };
}

function parseRanges(text: string): SlotSet | null {
  const ranges = [];
  for (const word of text.split(' ')) {
    const [, start, end] = (/^(\d+)-(\d+)$/.exec(word) ?? []).map(Number);
    if (!(start <= end && end < SLOT_COUNT)) return null;
    ranges.push({ start, end });
  }
  return SlotSet.fromRanges(ranges);
}
