// For the other packages of slotmesh. This entry may change in any release.

export { ALL_WRITES_OPTION } from '../all-writes-option.ts';
export {
  BLOCKING_NAMES,
  type CommandWords,
  canBlock,
  remainingTimeout,
  streamOptionsOf,
} from '../blocking.ts';
export { type ClientFields, type ClientFilter, readClientFilters } from '../client-filters.ts';
export { disclosureOf, isHarmless } from '../harmless.ts';
export {
  isReceiptNote,
  linkCommandName,
  RECEIPT_NOTE_HEAD,
  RECEIPTS_CLOSED,
  RECEIPTS_COMMAND,
} from '../receipt-words.ts';
export { sortPatternsOf } from '../sort-patterns.ts';
export { isTimeNote, TIME_NOTE_HEAD } from '../time-note.ts';
export { isUpstashName, UPSTASH_NAME_ENDING } from '../upstash-name.ts';
