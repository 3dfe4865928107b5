// For the other packages of slotmesh. This entry may change in any release.

export { type ClientFields, type ClientFilter, readClientFilters } from '../client-filters.ts';
export { sortPatternsOf } from '../sort-patterns.ts';
