import { NO_NODE, StatusBit } from '@slotmesh/topology';
import { describe, expect, it } from 'vitest';
import { decideAnswering, decideCandidacy } from '../src/authority.ts';
import {
  addReplica,
  Facts,
  id,
  NODE_TIMEOUT_MS,
  OPTIONS,
  START_MS,
  threeShards,
} from './support.ts';

/** d is a replica of a. a has just failed, after a silence of more than a node timeout. */
function candidacy() {
  const topology = threeShards('d');
  addReplica(topology, 'd', 'a');
  const a = topology.find(id('a'));
  topology.setPingSent(a, START_MS - NODE_TIMEOUT_MS - 1);
  topology.markFail(a, START_MS);
  const options = { ...OPTIONS };
  return {
    a,
    topology,
    options,
    facts: new Facts(),
    nowMs: START_MS,
    isManual: false,
    inheritedMs: null,
    loadedMs: null,
  };
}

type Change = (one: ReturnType<typeof candidacy>) => unknown;

/** Data are valid for a ping period and ten node timeouts; one more passes until the failure is detected. */
const OLDEST_MS = START_MS - 10_000 - 11 * NODE_TIMEOUT_MS;

function facts(values: Partial<Facts>): Change {
  return (one) => Object.assign(one.facts, values);
}

function steppedDown(offset: number): Change {
  return ({ topology, a }) => {
    topology.setStatus(a, StatusBit.steppedDown, true);
    topology.setOffset(a, offset);
  };
}

function report(reporter: string, ageMs: number): Change {
  return ({ topology, a }) => {
    addReplica(topology, 'e', 'a');
    topology.addFailureReport(a, topology.find(id(reporter)), START_MS - ageMs);
  };
}

const CHANGES: Record<string, Change> = {
  'primary failed': () => {},
  'primary up': ({ topology, a }) => topology.clearFail(a),
  'primary unknown': ({ topology }) => topology.setReplicaOf(topology.self, NO_NODE),
  'primary without slots': ({ topology, a }) => topology.unassignSlots(topology.slotsOf(a)),
  'primary at 10': ({ topology, a }) => topology.setOffset(a, 10),
  'stepped down at 10': steppedDown(10),
  'stepped down empty': steppedDown(0),
  heard: ({ topology, a }) => topology.setDataReceived(a, START_MS - NODE_TIMEOUT_MS),
  'no open ping': ({ topology, a }) => topology.setPingSent(a, 0),
  'report of a voter': report('b', 2 * NODE_TIMEOUT_MS - 1),
  'old report': report('b', 2 * NODE_TIMEOUT_MS + 1),
  'report of a replica': report('e', 0),
  manual: (one) => Object.assign(one, { isManual: true }),
  'an hour later': (one) => Object.assign(one, { nowMs: START_MS + 3_600_000 }),
  'fresh data of a former primary': (one) => Object.assign(one, { inheritedMs: START_MS }),
  restarted: (one) => Object.assign(one, { loadedMs: START_MS - 2 * NODE_TIMEOUT_MS }),
  'restarted long ago': (one) => Object.assign(one, { loadedMs: OLDEST_MS - 1 }),
  'head start over': (one) => Object.assign(one, { nowMs: START_MS + 2 * NODE_TIMEOUT_MS }),
  'no-failover': ({ options }) => Object.assign(options, { replicaNoFailover: true }),
  'any age': ({ options }) => Object.assign(options, { replicaValidityFactor: 0 }),
  'votes lost': ({ topology }) => Object.assign(topology, { hasVoteMemory: false }),
  'nearly too old': facts({ heardMs: OLDEST_MS }),
  'too old': facts({ heardMs: OLDEST_MS - 1 }),
  'never linked': facts({ heardMs: null }),
  'own keys': facts({ keys: 1 }),
  'foreign keys': facts({ keys: 1, keySlot: 9000 }),
  'history of another shard': (one) => Object.assign(one.facts, { hasHistoryOf: () => false }),
  'offset 10': facts({ offset: 10 }),
  'offset 11': facts({ offset: 11 }),
  loading: facts({ loading: true }),
  unsynced: facts({ synced: false }),
  'fsync always': facts({ syncsAlways: true }),
  member: facts({ member: true }),
  outsider: facts({ member: false }),
};

describe('who may stand', () => {
  it.each([
    // Votes with a lease
    ['primary failed', null],
    ['primary up', 'notNeeded'],
    ['primary unknown', 'notNeeded'],
    ['primary without slots', 'notNeeded'],
    ['no-failover', 'notNeeded'],
    ['votes lost', 'noVoteMemory'],
    ['loading', 'loading'],
    ['nearly too old', null],
    ['nearly too old, an hour later', null],
    ['too old', 'dataAge'],
    ['too old, any age', null],
    ['never linked, own keys', 'dataAge'],
    ['never linked, own keys, fresh data of a former primary', null],
    ['never linked, any age', 'dataAge'],
    ['never linked, any age, foreign keys', 'dataAge'],
    ['never linked, any age, own keys', null],
    ['never linked, any age, own keys, history of another shard', 'dataAge'],
    ['never linked, any age, offset 10', null],
    ['unsynced', null],
    ['fsync always', null],
    ['fsync always, unsynced', 'unsynced'],
    ['no open ping', 'uncorroborated'],
    ['heard', 'uncorroborated'],
    ['heard, report of a voter', null],
    ['heard, old report', 'uncorroborated'],
    ['heard, report of a replica', 'uncorroborated'],
    ['heard, report of a voter, primary at 10', null],
    // Data from files
    ['never linked, restarted, own keys', 'waitingDelay'],
    ['never linked, restarted, own keys, head start over', null],
    ['never linked, restarted, own keys, any age', null],
    ['never linked, restarted, own keys, stepped down empty', null],
    ['never linked, restarted, head start over', 'dataAge'],
    ['never linked, restarted, foreign keys, head start over', 'dataAge'],
    ['never linked, restarted long ago, own keys, head start over', null],
    ['never linked, restarted long ago, own keys, heard, head start over', 'dataAge'],
    // The comparison of offsets
    ['stepped down at 10, heard, offset 10', 'dataAge'],
    ['stepped down at 10, heard, offset 11', null],
    ['stepped down at 10, heard, offset 11, too old', null],
    ['stepped down at 10, heard, offset 11, unsynced', 'dataAge'],
    ['stepped down at 10, offset 10', null],
    ['stepped down empty, heard, unsynced', null],
    ['stepped down empty, heard, never linked', 'dataAge'],
    // Durable writes
    ['outsider', 'notAMember'],
    ['outsider, too old', 'notAMember'],
    ['member', null],
    ['member, too old', null],
    ['member, never linked', null],
    ['member, fsync always, unsynced', null],
    ['member, stepped down at 10, heard, offset 10', null],
    ['member, loading', 'loading'],
    ['member, votes lost', 'noVoteMemory'],
    ['member, heard', 'uncorroborated'],
    // An operator
    ['manual, primary up, heard, no-failover', null],
    ['manual, too old, votes lost, fsync always, unsynced', null],
    ['manual, primary without slots', 'notNeeded'],
    ['manual, loading', 'loading'],
    ['manual, outsider', 'notAMember'],
  ])('%s: %s', (changes, obstacle) => {
    const one = candidacy();
    for (const name of changes.split(', ')) CHANGES[name](one);
    expect(decideCandidacy(one)).toBe(obstacle);
  });
});

describe('who may answer', () => {
  it.each([
    // facts, mayAnswer, downReason, needsLease, waitsAfterMinority
    ['healthy', true, null, true, true],
    ['lease off', true, null, false, true],
    ['new cluster, gap', false, null, true, true],
    ['minority', false, 'minority', true, true],
    ['minority, gap', false, 'minority', true, true],
    ['minority, partial coverage', false, 'minority', true, true],
    ['gap', false, 'slotNotServed', true, true],
    ['gap, partial coverage', true, null, true, true],
    ['in doubt', false, null, true, true],
    ['durable starting', true, null, true, false],
    ['durable starting, minority, partial coverage', false, 'minority', true, false],
    ['durable on', true, null, false, false],
    ['durable on, in doubt', false, null, false, false],
    ['durable on, gap', false, 'slotNotServed', false, false],
    ['durable on, failed owner', false, 'slotNotServed', false, false],
    ['durable on, minority', true, null, false, false],
    ['durable on, minority, failed owner', true, null, false, false],
    ['durable on, minority, gap', false, 'slotNotServed', false, false],
    ['durable replica, minority', false, 'minority', false, true],
    ['durable replica, minority, partial coverage', true, null, false, true],
    ['durable on, minority, gap, partial coverage', true, null, false, false],
  ])('%s', (what, mayAnswer, downReason, needsLease, waitsAfterMinority) => {
    const has = (fact: string) => what.split(', ').includes(fact);
    const voters = has('new cluster')
      ? { voters: 0, majority: 1, reachableVoters: 0 }
      : { voters: 3, majority: 2, reachableVoters: has('minority') ? 1 : 2 };
    const answering = decideAnswering({
      census: {
        ...voters,
        servedSlots: has('gap') || has('failed owner') ? 16_383 : 16_384,
      },
      assignedSlots: has('gap') ? 16_383 : 16_384,
      options: { lease: !has('lease off'), requireFullCoverage: !has('partial coverage') },
      isInDoubt: has('in doubt'),
      holdsReplies: has('durable starting') || has('durable on'),
      reliesOnKeepers: has('durable on') || has('durable replica'),
    });
    expect(answering).toEqual({ mayAnswer, downReason, needsLease, waitsAfterMinority });
  });
});
