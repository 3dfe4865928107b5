// The layout of a consumer group: a record, in words from the beginning of the block. The groups of a stream are the leaves of a tree,
// ordered by name. Its first leaf is a record without references, which stands for no group.
//
//   2      references to the trees of the group, in the order of `GroupTree`
//   6      their depths
//   10     number of pending entries
//   11     number of consumers
//   12     number that the next consumer gets
//   13     last delivered id
//   17     number of entries that the group has read, -1 = unknown: the low half first
//   19     memory of the trees for pending entries, and of those for consumers, in units of 8 bytes
//   21     length of the name, and the name

import { HEADER_WORDS } from '../block-layout.ts';

/**
 * - `pending`: entries that were delivered and not acknowledged, by id. The value is the number of the consumer, the time of the last delivery,
 *   and the number of deliveries.
 * - `owned`: the same entries by the number of the consumer and id.
 * - `consumers`: by name. The value is the number of the consumer, when it was last seen, and when it was last active.
 * - `names`: the names of the consumers by number.
 */
export const GroupTree = { pending: 0, owned: 1, consumers: 2, names: 3 } as const;
export const GROUP_TREES = 4;

export const REFERENCES_WORD: number = HEADER_WORDS;
export const DEPTHS_WORD: number = REFERENCES_WORD + GROUP_TREES;
export const PENDING_COUNT_WORD: number = DEPTHS_WORD + GROUP_TREES;
export const CONSUMER_COUNT_WORD: number = PENDING_COUNT_WORD + 1;
export const NEXT_NUMBER_WORD: number = CONSUMER_COUNT_WORD + 1;
export const GROUP_LAST_ID_WORD: number = NEXT_NUMBER_WORD + 1;
export const ENTRIES_READ_WORD: number = GROUP_LAST_ID_WORD + 4;
export const PENDING_MEMORY_WORD: number = ENTRIES_READ_WORD + 2;
export const CONSUMER_MEMORY_WORD: number = PENDING_MEMORY_WORD + 1;
export const NAME_LENGTH_WORD: number = CONSUMER_MEMORY_WORD + 1;
/** Where the name begins, in bytes. */
export const NAME_BYTE: number = (NAME_LENGTH_WORD + 1) * 4;
