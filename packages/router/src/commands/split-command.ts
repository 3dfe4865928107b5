// Hot path: per command with keys in several slots. Cuts it into one command per slot.

import type { Command } from '@slotmesh/command-table';
import { keySlotOfRange } from '@slotmesh/crc16-slots';
import {
  type Arguments,
  argumentLength,
  arrayHeaderLength,
  writeArgument,
  writeArrayHeader,
} from '@slotmesh/resp';
import type { Route } from './slot-finder.ts';

/** How the replies of the parts become one: the elements in the order of the keys, their sum, or OK. */
export type Merging = 'elements' | 'sum' | 'status';

/** `sharedArguments` follow the keys, and each part gets them. */
type SplitRule = readonly [argumentsPerKey: number, merging: Merging, sharedArguments?: number];

/** The commands that can be split. */
const RULES: ReadonlyMap<string, SplitRule> = new Map<string, SplitRule>([
  ['mget', [1, 'elements']],
  ['mset', [2, 'status']],
  ['del', [1, 'sum']],
  ['unlink', [1, 'sum']],
  ['exists', [1, 'sum']],
  ['touch', [1, 'sum']],
  ['json.mget', [1, 'elements', 1]],
  ['json.mset', [3, 'status']],
]);

/** All copies of the shared arguments may have this size. Otherwise a path of 1 MB would become 16 GB. */
const SHARED_BYTES_MAX = 64 * 1024 * 1024;

/** One of the commands into which a command was split. */
export interface CommandPart {
  /** The slot of its first key. */
  readonly slot: number;
  readonly keyCount: number;
  /** The encoded command is `bytes[start, end)` of the {@link SplitCommand}. */
  readonly start: number;
  readonly end: number;
}

/** A command in parts. */
export interface SplitCommand {
  readonly command: Command;
  readonly merging: Merging;
  /** All parts, encoded. Does not refer to the arguments. */
  readonly bytes: Uint8Array;
  readonly parts: readonly CommandPart[];
  /** For each key, in the order of the command, the index of its part. */
  readonly partOfKey: Int32Array;
}

/**
 * Splits MGET, MSET, DEL, UNLINK, EXISTS, TOUCH, JSON.MGET or JSON.MSET. Null if the command cannot be split: any other one, MSET
 * without the last value, or JSON.MGET if the copies of its path would exceed 64 MiB.
 *
 * Makes one part per slot. For servers that accept several slots in one command, `groupOf` can return the node of a slot:
 * then there is one part per node.
 */
export function splitCommand(
  { command, keys }: Route,
  args: Arguments,
  groupOf: (slot: number) => unknown = (slot) => slot,
): SplitCommand | null {
  const rule = command === null ? undefined : RULES.get(command.fullName);
  if (command === null || rule === undefined || keys.count === 0) return null;
  const [argumentsPerKey, merging, sharedArguments = 0] = rule;
  const sharedAt = args.count - sharedArguments;
  if (keys.count * argumentsPerKey !== sharedAt - 1) return null;

  const { buffer, starts, ends } = args;
  const partOfGroup = new Map<unknown, number>();
  const partOfKey = new Int32Array(keys.count);
  const drafts: { slot: number; keyCount: number; size: number }[] = [];
  for (let key = 0; key < keys.count; key++) {
    const first = keys.positions[key];
    const slot = keySlotOfRange(buffer, starts[first], ends[first]);
    const group = groupOf(slot);
    let part = partOfGroup.get(group);
    if (part === undefined) {
      part = drafts.push({ slot, keyCount: 0, size: 0 }) - 1;
      partOfGroup.set(group, part);
    }
    partOfKey[key] = part;
    drafts[part].keyCount++;
    for (let i = first; i < first + argumentsPerKey; i++) {
      drafts[part].size += argumentLength(ends[i] - starts[i]);
    }
  }

  const nameBytes = argumentLength(ends[0] - starts[0]);
  let sharedBytes = 0;
  for (let i = sharedAt; i < args.count; i++) sharedBytes += argumentLength(ends[i] - starts[i]);
  if (sharedBytes * drafts.length > SHARED_BYTES_MAX) return null;
  const countOf = (keyCount: number) => 1 + keyCount * argumentsPerKey + sharedArguments;
  let size = 0;
  const parts = drafts.map(({ slot, keyCount, size: keyBytes }): CommandPart => {
    const start = size;
    size += arrayHeaderLength(countOf(keyCount)) + nameBytes + keyBytes + sharedBytes;
    return { slot, keyCount, start, end: size };
  });
  const bytes = new Uint8Array(size);
  const written = parts.map(({ start, keyCount }) =>
    writeArgument(bytes, writeArrayHeader(bytes, start, countOf(keyCount)), args, 0),
  );
  for (let key = 0; key < keys.count; key++) {
    const part = partOfKey[key];
    const first = keys.positions[key];
    for (let i = first; i < first + argumentsPerKey; i++) {
      written[part] = writeArgument(bytes, written[part], args, i);
    }
  }
  for (let i = sharedAt; i < args.count; i++) {
    for (const [part, at] of written.entries()) written[part] = writeArgument(bytes, at, args, i);
  }
  return { command, merging, bytes, parts, partOfKey };
}
