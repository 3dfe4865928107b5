// Bugs that the search has to find. Each quotes the source, so a change of that line needs a change here.

import type { Name } from './node.ts';
import type { Edit } from './open-copy.ts';
import type { SCENARIOS } from './scenarios.ts';

interface PlantedBug extends Edit {
  readonly scenario: keyof typeof SCENARIOS;
  /** The bug needs no event of this node, and the search is shorter without them. */
  readonly without?: Name;
  readonly violation: 'two leaders' | 'forked chain' | 'lost write' | 'stale read';
}

export const PLANTED_BUGS: Readonly<Record<string, PlantedBug>> = {
  'a keeper promises one term twice': {
    file: 'registers.ts',
    find: 'term <= known.promisedTerm',
    replace: 'term < known.promisedTerm',
    scenario: 'the cluster promotes two members',
    violation: 'two leaders',
  },
  'a keeper answers before its save has ended': {
    file: 'registers.ts',
    find: 'beginSave(): void {',
    replace: 'beginSave(): void { this.saved = this.all;',
    scenario: 'a keeper crashes between a drop and an election',
    violation: 'forked chain',
  },
  'a candidate ignores newer proposals': {
    file: 'campaign.ts',
    find: '!isNewer(answer.accepted, record)',
    replace: 'true',
    scenario: 'two leaders drop each other',
    violation: 'forked chain',
  },
  'half of the keepers are a quorum': {
    file: 'record.ts',
    find: '* 2 > nodes.length',
    replace: '* 2 >= nodes.length',
    scenario: 'one of two keepers has a proposal alone',
    violation: 'forked chain',
  },
  'the keepers change without a joint quorum': {
    file: 'leader.ts',
    find: 'formerKeepers: record.keepers',
    replace: 'formerKeepers: []',
    scenario: 'the only keeper crashes while it adds two others',
    violation: 'forked chain',
  },
  'a leader stops waiting for a member before the drop is chosen': {
    file: 'leader.ts',
    find: '[...chosen, ...this.#replicasOf(record)]',
    replace: 'this.#replicasOf(record)',
    scenario: 'two leaders drop each other',
    violation: 'lost write',
  },
  'a leader does not wait for its last mark': {
    file: 'followers.ts',
    find: 'Math.min(offset, follower.offset)',
    replace: 'Math.min(offset, follower.offset + 1)',
    scenario: 'two leaders drop each other',
    without: 'a',
    violation: 'stale read',
  },
  'a successor does not wait for the end of its promise': {
    file: 'durability.ts',
    find: 'context.nowMs < this.promisedUntilMs',
    replace: 'false',
    scenario: 'a member takes over from a leader with a lease',
    violation: 'stale read',
  },
  'a lease is longer than the promise': {
    file: 'leader.ts',
    find: 'askedMs + READ_LEASE_MS',
    replace: 'askedMs + 2 * READ_LEASE_MS',
    scenario: 'a member takes over from a leader with a lease',
    violation: 'stale read',
  },
  'a lease counts from its grant': {
    file: 'followers.ts',
    find: 'Math.max(follower.askedMs, askedMs)',
    replace: 'askedMs === NEVER ? follower.askedMs : this.#context.nowMs',
    scenario: 'a member takes over from a leader with a lease',
    violation: 'stale read',
  },
  'the grant of one member is enough': {
    file: 'followers.ts',
    find: 'Math.min(askedMs, follower.askedMs)',
    replace: 'follower.askedMs',
    scenario: 'one of two members grants a lease',
    violation: 'stale read',
  },
  'a replica joins before it has caught up': {
    file: 'followers.ts',
    find: 'offset >= joinOffset',
    replace: 'true',
    scenario: 'a replica joins and takes over',
    violation: 'lost write',
  },
  'a node stays a member without its data': {
    file: 'record.ts',
    find: 'a.dataId === b.dataId',
    replace: 'true',
    scenario: 'the leader loses its data, and follows its successor',
    without: 'b',
    violation: 'lost write',
  },
};
