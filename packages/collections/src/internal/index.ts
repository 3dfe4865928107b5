// For the other packages of slotmesh. This entry may change in any release.

export { type Compare, indexes, indexesByKey, sortedIndexes } from '../index-order.ts';
export type { MemberSource } from '../member-source.ts';
export type { MemberTable } from '../sorted-sets/member-table.ts';
export { simpleDecimal } from '../sorted-sets/score-element.ts';
