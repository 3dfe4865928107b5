import { MessageFlag } from '@slotmesh/cluster-bus';
import { SlotSet } from '@slotmesh/crc16-slots';
import { EPOCH_MAX, NO_NODE, StatusBit } from '@slotmesh/topology';
import { describe, expect, it } from 'vitest';
import { electionPresets } from '../src/index.ts';
import { addReplica, Bench, NODE_TIMEOUT_MS, replica, short, threeShards } from './support.ts';

/** d has asked for votes in epoch 4. */
function candidate(): Bench {
  const bench = replica();
  bench.fail('a');
  bench.settle();
  bench.run(1000);
  return bench;
}

describe('a candidate', () => {
  it('waits, saves the epoch, asks for votes, and is elected by a majority', () => {
    const bench = replica();
    bench.fail('a');
    expect(short(bench.settle())).toEqual(['electionScheduled', 'announce']);
    const asking = bench.run(1000);
    expect(short(asking)).toEqual([
      'electionStarted',
      'persist',
      'tell failoverAuthRequest allMembers',
    ]);
    expect(bench.topology.currentEpoch).toBe(4);
    expect(short(bench.message('failoverAuthAck', 'b'))).toEqual([]);
    const won = bench.message('failoverAuthAck', 'c');
    expect(short(won)).toEqual(['electionWon', 'configEpochTaken', 'changed', 'promote']);
    const { topology } = bench;
    expect(topology.configEpochOf(topology.self)).toBe(4);
    expect(topology.slotsOf(topology.self).toString()).toBe('0-5460');
    expect(topology.slotsOf(bench.node('a')).count).toBe(0);
    expect(topology.succession).toEqual({ predecessor: bench.node('a'), sinceMs: bench.nowMs });
  });

  it.each([
    ['the same voter twice', ['b', 'b', 'b'], {}],
    ['a vote of an earlier election', ['b', 'c'], { currentEpoch: 3 }],
    ['a node without a vote', ['b', 'x'], {}],
  ])('does not count %s', (_what, voters, fields) => {
    const bench = replica();
    addReplica(bench.topology, 'x', 'b');
    bench.fail('a');
    bench.settle();
    bench.run(1000);
    for (const voter of voters) bench.message('failoverAuthAck', voter, fields);
    expect(bench.topology.isReplica(bench.topology.self)).toBe(true);
  });

  it('needs as many votes as when it asked for them, while other shards change their primary', () => {
    const bench = replica();
    const { topology } = bench;
    bench.fail('a');
    bench.settle();
    bench.run(1000);
    // b and c are replicas now, and their successors have not spoken yet: a is the only voter.
    for (const former of ['b', 'c']) topology.setReplicaOf(bench.node(former), NO_NODE);
    bench.message('failoverAuthAck', 'a');
    expect(topology.isReplica(topology.self)).toBe(true);
  });

  it('counts its own request as its vote in that epoch', () => {
    const bench = candidate();
    expect(bench.topology.lastVoteEpoch).toBe(4);
  });

  it('does not count the vote of a node that has lost its slots since', () => {
    const bench = candidate();
    bench.message('failoverAuthAck', 'b');
    bench.topology.unassignSlots(bench.topology.slotsOf(bench.node('b')));
    expect(short(bench.message('failoverAuthAck', 'c'))).not.toContain('electionWon');
  });

  it('does not count the vote of a node that got its slots afterwards', () => {
    const bench = candidate();
    const x = addReplica(bench.topology, 'x', 'b');
    bench.message('failoverAuthAck', 'x');
    bench.topology.setPrimary(x);
    bench.topology.assignSlots(bench.topology.slotsOf(bench.node('b')), x);
    expect(short(bench.message('failoverAuthAck', 'c'))).not.toContain('electionWon');
  });

  it('needs more votes if there are more voters by now', () => {
    const bench = candidate();
    const x = addReplica(bench.topology, 'x', 'b');
    bench.topology.setPrimary(x);
    bench.topology.assignSlots(SlotSet.of(9000), x);
    bench.message('failoverAuthAck', 'b');
    expect(short(bench.message('failoverAuthAck', 'c'))).not.toContain('electionWon');
    expect(short(bench.message('failoverAuthAck', 'x'))).toContain('electionWon');
  });

  it('ignores votes that arrive before it has asked', () => {
    const bench = replica();
    bench.message('failoverAuthAck', 'b');
    bench.fail('a');
    bench.settle();
    for (const voter of 'bc') bench.message('failoverAuthAck', voter);
    expect(short(bench.run(1000))).not.toContain('electionWon');
  });

  it.each([
    ['b', true],
    ['a', false],
    ['d', false],
  ])('stands again soon only if another shard has won its epoch: %s', (node, standsAgain) => {
    const bench = candidate();
    bench.topology.setConfigEpoch(bench.node(node), 4);
    expect(short(bench.run(600))).toEqual([]);
    expect(short(bench.run(100)).includes('electionScheduled')).toBe(standsAgain);
  });

  it('keeps its rank once it has asked, and reports when its votes have expired', () => {
    const bench = candidate();
    bench.topology.setOffset(addReplica(bench.topology, 'e', 'a'), 20);
    expect(bench.run(2 * NODE_TIMEOUT_MS + 100)).toMatchObject([
      { notice: { obstacle: 'expired' } },
    ]);
  });

  it('is taking over if its primary has stepped down', () => {
    const bench = replica();
    expect(bench.failover.isTakingOver).toBe(false);
    bench.topology.setStatus(bench.node('a'), StatusBit.steppedDown, true);
    expect(bench.failover.isTakingOver).toBe(true);
  });

  it('does not ask for votes if no epoch is left', () => {
    const bench = replica();
    bench.topology.currentEpoch = EPOCH_MAX;
    bench.fail('a');
    expect(short(bench.run(1500))).toEqual(['electionScheduled', 'announce']);
  });

  it.each([
    ['a negative delay', { delayMs: () => -1 }],
    ['an endless delay', { delayMs: () => Number.POSITIVE_INFINITY }],
    ['an invalid shift', { shiftMs: () => Number.NaN }],
  ])('uses the preset if its strategy returns %s', (_what, broken) => {
    const bench = replica({ electionPolicy: { ...electionPresets.redis, ...broken } });
    bench.fail('a');
    const effects = short(bench.run(1500));
    expect(effects.filter((one) => one === 'electionPolicyFailed')).toHaveLength(1);
    expect(effects).toContain('electionStarted');
  });

  it('ignores votes that arrive too late', () => {
    const bench = replica();
    bench.fail('a');
    bench.settle();
    bench.run(1000);
    bench.message('failoverAuthAck', 'b');
    bench.run(2 * NODE_TIMEOUT_MS + 100);
    bench.message('failoverAuthAck', 'c');
    expect(bench.topology.isReplica(bench.topology.self)).toBe(true);
    // The next election needs its own votes.
    bench.run(3 * NODE_TIMEOUT_MS);
    expect(bench.topology.currentEpoch).toBe(5);
    expect(short(bench.message('failoverAuthAck', 'b'))).not.toContain('electionWon');
    expect(short(bench.message('failoverAuthAck', 'c'))).toContain('electionWon');
  });

  it('stands if one voter reports that the primary failed', () => {
    const bench = replica();
    bench.fail('a');
    bench.topology.setPingSent(bench.node('a'), 0);
    expect(short(bench.settle())).toEqual([]);
    bench.topology.addFailureReport(bench.node('a'), bench.node('b'), bench.nowMs);
    expect(short(bench.settle())).toContain('electionScheduled');
  });

  it('does not replace a primary that has a newer epoch by the time it wins', () => {
    const bench = replica();
    bench.fail('a');
    bench.settle();
    bench.run(1000);
    bench.message('failoverAuthAck', 'b');
    bench.topology.setConfigEpoch(bench.node('a'), 9);
    bench.message('failoverAuthAck', 'c', { currentEpoch: 9 });
    expect(bench.topology.isReplica(bench.topology.self)).toBe(true);
  });

  it.each([
    ['its rank gets worse', 'redis' as const, 0, 20, 1000],
    ['its rank gets better, in Valkey', 'valkey9' as const, 20, 0, -132],
  ])('changes its delay when %s', (_what, electionStrategy, before, after, addedMs) => {
    const bench = replica({ electionStrategy });
    const e = addReplica(bench.topology, 'e', 'a');
    bench.facts.offset = 10;
    bench.topology.setOffset(e, before);
    bench.fail('a');
    bench.settle();
    bench.topology.setOffset(e, after);
    const notices = bench.settle().map((effect) => (effect.kind === 'notice' ? effect.notice : {}));
    expect(notices).toMatchObject([{ kind: 'electionRankUpdated', addedMs }]);
  });

  it('stands with data of any age if that is allowed, but not without any key of its primary', () => {
    const bench = replica({ replicaValidityFactor: 0 });
    const [first] = bench.topology.slotsOf(bench.node('a'));
    const [foreign] = bench.topology.slotsOf(bench.node('b'));
    bench.facts.heardMs = null;
    bench.fail('a');
    expect(short(bench.run(1000))).not.toContain('electionScheduled');
    Object.assign(bench.facts, { keys: 3, keySlot: foreign });
    expect(short(bench.run(1000))).not.toContain('electionScheduled');
    bench.facts.keySlot = first;
    expect(short(bench.settle())).toContain('electionScheduled');
  });

  it.each([
    ['old data', 'dataAge', (bench: Bench) => Object.assign(bench.facts, { heardMs: null })],
    ['incomplete data', 'loading', (bench: Bench) => Object.assign(bench.facts, { loading: true })],
    [
      'an unknown vote history',
      'noVoteMemory',
      (bench: Bench) => Object.assign(bench.topology, { hasVoteMemory: false }),
    ],
    [
      'only a FAIL message that no voter confirms',
      'uncorroborated',
      (bench: Bench) => void bench.topology.setPingSent(bench.node('a'), 0),
    ],
  ])('with %s does not stand, and reports the reason after a while', (_what, obstacle, change) => {
    const bench = replica();
    bench.fail('a');
    change(bench);
    expect(short(bench.run(5000))).toEqual([]);
    change(bench);
    const later = bench.run(12_000);
    expect(short(later).filter((one) => one !== 'failoverObstacle')).toEqual([]);
    expect(later).toContainEqual({
      kind: 'notice',
      notice: { kind: 'failoverObstacle', obstacle },
    });
  });

  it('does not stand if cluster-replica-no-failover is set', () => {
    const bench = replica({ replicaNoFailover: true });
    bench.fail('a');
    expect(short(bench.run(10_000))).toEqual([]);
  });
});

describe('a primary', () => {
  it('that is asked to hand over pauses writes, and announces its final offset one tick later', () => {
    const bench = new Bench(threeShards('a'));
    addReplica(bench.topology, 'd', 'a');
    const effects = bench.message('manualFailoverStart', 'd');
    expect(effects[0]).toEqual({ kind: 'pauseWrites', untilMs: bench.nowMs + 10_000 });
    expect(bench.failover.isPaused).toBe(false);
    expect(short(bench.run(100))).toEqual(['announce']);
    expect(bench.failover.isPaused).toBe(true);
    expect(short(bench.run(5000)).slice(-2)).toEqual(['manualFailoverTimedOut', 'resumeWrites']);
    expect(bench.failover.isPaused).toBe(false);
  });

  it("ignores the handover request of another primary's replica", () => {
    const bench = new Bench(threeShards('a'));
    addReplica(bench.topology, 'd', 'b');
    expect(short(bench.message('manualFailoverStart', 'd'))).toEqual([]);
  });

  it('that has lost its data hands over to no replica, which may have none either', () => {
    const bench = new Bench(threeShards('a'));
    addReplica(bench.topology, 'd', 'a');
    bench.topology.setStatus(bench.topology.self, StatusBit.steppedDown, true);
    expect(short(bench.message('manualFailoverStart', 'd'))).toEqual([]);
  });

  it('that was replaced follows the new owner and resumes its clients', () => {
    const bench = new Bench(threeShards('a'));
    const d = addReplica(bench.topology, 'd', 'a');
    bench.message('manualFailoverStart', 'd');
    bench.topology.setPrimary(d);
    bench.topology.assignSlots(bench.topology.slotsOf(bench.topology.self), d);
    const effects = bench.input({ kind: 'replaced', node: d });
    expect(short(effects)).toEqual(['resumeWrites', 'reconfigured', 'changed', 'follow']);
    expect(bench.topology.primaryOf(bench.topology.self)).toBe(d);
  });
});

describe('a manual failover', () => {
  it('names the election that it replaces', () => {
    const bench = replica();
    bench.failover.failover(bench.nowMs, 'force', bench.sink);
    bench.run(100);
    const replacedEpoch = bench.topology.currentEpoch;
    bench.failover.failover(bench.nowMs, 'force', bench.sink);
    const effects = bench.settle();
    expect(effects[0]).toMatchObject({ notice: { kind: 'manualFailoverAccepted', replacedEpoch } });
    expect(short(effects)).toContain('electionStarted');
  });

  it('starts when the offset is reached, and needs no failure for its votes', () => {
    const bench = replica();
    bench.facts.offset = 90;
    bench.failover.failover(bench.nowMs, 'graceful', bench.sink);
    expect(short(bench.settle())).toEqual(['manualFailoverAccepted', 'askForPause']);
    expect(short(bench.run(100))).toEqual(['pingPrimary']);
    expect(short(bench.input({ kind: 'primaryPaused', offset: 100 }))).toEqual([
      'manualFailoverOffsetReceived',
    ]);
    bench.facts.offset = 100;
    expect(short(bench.settle())).toEqual([
      'manualFailoverReady',
      'electionScheduled',
      'announce',
      'electionStarted',
      'persist',
      `tell failoverAuthRequest allMembers flags=${MessageFlag.forceAck}`,
      'failoverObstacle',
    ]);
    bench.message('failoverAuthAck', 'a');
    expect(short(bench.message('failoverAuthAck', 'b'))).toContain('promote');
  });

  it('does not start before the data have come, also if the primary has counted no bytes yet', () => {
    const bench = replica();
    bench.facts.primaryLinkUp = () => false;
    bench.failover.failover(bench.nowMs, 'graceful', bench.sink);
    bench.settle();
    bench.input({ kind: 'primaryPaused', offset: 0 });
    expect(short(bench.settle())).toEqual([]);
    bench.facts.primaryLinkUp = () => true;
    expect(short(bench.settle())).toContain('manualFailoverReady');
  });

  it('waits until the replica has synced its file', () => {
    const bench = replica();
    bench.facts.synced = false;
    bench.failover.failover(bench.nowMs, 'graceful', bench.sink);
    bench.input({ kind: 'primaryPaused', offset: 0 });
    expect(short(bench.run(100))).toEqual([]);
    expect(bench.failover.isTakingOver).toBe(true);
    bench.facts.synced = true;
    expect(short(bench.settle())).toContain('manualFailoverReady');
  });

  it('with FORCE waits neither for a better replica nor for its primary', () => {
    const bench = replica();
    bench.topology.setOffset(addReplica(bench.topology, 'e', 'a'), 20);
    bench.failover.failover(bench.nowMs, 'force', bench.sink);
    expect(short(bench.settle())).toContain('electionStarted');
    expect(bench.run(100)).toEqual([]);
    expect(bench.input({ kind: 'primaryPaused', offset: 0 })).toEqual([]);
  });

  it('starts once with the final offset, also if the link has closed since', () => {
    const bench = replica();
    Object.assign(bench.facts, { offset: 5, primaryLinkUp: () => false });
    bench.failover.failover(bench.nowMs, 'graceful', bench.sink);
    expect(short(bench.input({ kind: 'primaryPaused', offset: 5 }))).toContain('electionStarted');
    expect(bench.settle()).toEqual([]);
  });

  it('takes only the first final offset that arrives after the order', () => {
    const bench = replica();
    expect(bench.input({ kind: 'primaryPaused', offset: 0 })).toEqual([]);
    bench.failover.failover(bench.nowMs, 'graceful', bench.sink);
    bench.input({ kind: 'primaryPaused', offset: 5 });
    expect(bench.input({ kind: 'primaryPaused', offset: 0 })).toEqual([]);
  });

  it('begins at the first invitation of the own primary', () => {
    const bench = replica();
    expect(bench.message('manualFailoverStart', 'b')).toEqual([]);
    expect(short(bench.message('manualFailoverStart', 'a'))).toContain('askForPause');
    expect(bench.message('manualFailoverStart', 'a')).toEqual([]);
  });

  it('does not wait for the retry of a failed election', () => {
    const bench = replica();
    bench.fail('a');
    bench.settle();
    bench.run(1000);
    bench.failover.failover(bench.nowMs, 'force', bench.sink);
    expect(short(bench.settle())).toContain('electionStarted');
    expect(bench.topology.currentEpoch).toBe(5);
  });

  it('ends after its time, and its votes no longer count', () => {
    const bench = replica();
    bench.failover.failover(bench.nowMs, 'force', bench.sink);
    bench.settle();
    bench.message('failoverAuthAck', 'b');
    expect(short(bench.run(5200))).toContain('manualFailoverTimedOut');
    bench.message('failoverAuthAck', 'c');
    expect(bench.topology.isReplica(bench.topology.self)).toBe(true);
  });
});

describe('a replica', () => {
  it('is told to follow its primary at the start, and again when the primary has moved', () => {
    const topology = threeShards('d');
    addReplica(topology, 'd', 'a');
    const bench = new Bench(topology);
    expect(short(bench.settle())).toEqual(['follow']);
    expect(short(bench.run(500))).toEqual([]);
    for (const change of [{ port: 7001 }, { altPort: 7002 }, { host: '10.0.1.1' }, { host: '' }]) {
      const address = { ...topology.addressOf(bench.node('a')), ...change };
      topology.setAddress(bench.node('a'), address);
      expect(bench.settle()).toMatchObject(
        address.host === '' ? [] : [{ kind: 'follow', address }],
      );
    }
  });

  it('moves to a primary without replicas after five seconds, if its own primary has enough', () => {
    const bench = replica();
    addReplica(bench.topology, 'e', 'a');
    bench.topology.setStatus(bench.node('b'), StatusBit.migrateTo, true);
    expect(short(bench.run(5000))).toEqual([]);
    expect(short(bench.run(200))).toEqual(['reconfigured', 'changed', 'follow']);
    expect(bench.topology.primaryOf(bench.topology.self)).toBe(bench.node('b'));
  });

  it.each([
    ['the option is off', { allowReplicaMigration: false }],
    ['its primary would keep too few', { migrationBarrier: 2 }],
  ])('stays with its primary if %s', (_what, options) => {
    const bench = replica(options);
    addReplica(bench.topology, 'e', 'a');
    bench.topology.setStatus(bench.node('b'), StatusBit.migrateTo, true);
    expect(short(bench.run(10_000))).not.toContain('reconfigured');
  });

  it('stops following a node that follows it', () => {
    const bench = replica();
    expect(short(bench.input({ kind: 'replicationCycle' }))).toEqual([]);
    addReplica(bench.topology, 'a', 'e');
    expect(short(bench.input({ kind: 'replicationCycle' }))).toEqual([
      'circleLeft',
      'changed',
      'promote',
    ]);
    expect(bench.topology.isPrimary(bench.topology.self)).toBe(true);
  });

  it('becomes a primary without data by a reset', () => {
    const bench = replica();
    bench.topology.setPrimary(bench.topology.self);
    bench.failover.reset(bench.sink);
    expect(short(bench.settle())).toEqual(['promote', 'emptyData']);
    // A primary keeps its data.
    bench.failover.reset(bench.sink);
    expect(bench.settle()).toEqual([]);
  });
});
