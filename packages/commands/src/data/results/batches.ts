// A change of many elements reaches replicas as several commands, so that none exceeds their limits.

import type { CommandBuffer } from '../../bytes/command-buffer.ts';

const ARGUMENTS_MAX = 1024;
const BYTES_MAX: number = 32 * 1024;

/** The key does not count, or a long key would be repeated for each element. */
export function isBatchFull({ count, length, ends }: CommandBuffer): boolean {
  return count >= ARGUMENTS_MAX || length - ends[1] >= BYTES_MAX;
}
