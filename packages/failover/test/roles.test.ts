// Changes of the role without votes: which primary a node follows, and when it takes over or hands over.

import { SlotSet } from '@slotmesh/crc16-slots';
import { NO_NODE, StatusBit } from '@slotmesh/topology';
import { describe, expect, it } from 'vitest';
import { addReplica, Bench, id, NODE_TIMEOUT_MS, replica, short, threeShards } from './support.ts';

function followed({ topology }: Bench): string | null {
  const primary = topology.primaryOf(topology.self);
  return primary === NO_NODE ? null : topology.idOf(primary)[0];
}

/** Gives the slots of a to a new primary e. This node is of the shard a, and e is of `shard`. */
function replaceA(bench: Bench, shard: string) {
  const { topology } = bench;
  const e = addReplica(topology, 'e', 'a');
  topology.setPrimary(e);
  topology.setShardId(topology.self, id('a'));
  topology.setShardId(e, id(shard));
  topology.assignSlots(topology.slotsOf(bench.node('a')), e);
  return e;
}

describe('a replica whose primary was replaced', () => {
  it.each([
    [null, 'e', 'e'],
    [true, 'a', 'e'],
    [true, 'e', 'a'],
    [false, 'e', 'a'],
  ])('member: %s, the slots go to shard %s: follows %s', (member, shard, primary) => {
    const bench = replica();
    bench.facts.member = member;
    bench.input({ kind: 'replaced', node: replaceA(bench, shard) });
    expect(followed(bench)).toBe(primary);
    expect(bench.topology.shardIdOf(bench.topology.self)).toBe(
      bench.topology.shardIdOf(bench.node(primary)),
    );
  });

  it.each([
    [null, 'e', 'e'],
    [false, 'e', 'e'],
    [true, 'a', 'e'],
    [true, 'e', 'a'],
  ])('member: %s, its primary follows shard %s: follows %s', (member, shard, primary) => {
    const bench = replica();
    bench.facts.member = member;
    bench.topology.setReplicaOf(bench.node('a'), replaceA(bench, shard));
    bench.settle();
    expect(followed(bench)).toBe(primary);
  });

  it.each([
    [false, 'slotsTaken'],
    [true, 'subReplica'],
  ])('its primary follows the new owner already: %s, reports %s', (isFollowing, reason) => {
    const bench = replica();
    const node = replaceA(bench, 'a');
    if (isFollowing) bench.topology.setReplicaOf(bench.node('a'), node);
    expect(bench.input({ kind: 'replaced', node })[0]).toMatchObject({ notice: { reason } });
  });

  it('ignores that news about a replica, or about the primary that it follows', () => {
    const bench = replica();
    for (const node of [addReplica(bench.topology, 'e', 'b'), bench.node('a')]) {
      expect(bench.input({ kind: 'replaced', node })).toEqual([]);
    }
  });

  it.each([
    ['a', true],
    ['e', false],
  ])('keeps the age of its data and its open slots only in its shard: %s', (shard, keeps) => {
    const bench = replica();
    bench.topology.setImporting(9000, bench.node('b'));
    bench.input({ kind: 'replaced', node: replaceA(bench, shard) });
    expect(bench.topology.importingSlots.has(9000)).toBe(keeps);
    Object.assign(bench.facts, { heardMs: null, keys: 1 });
    bench.fail('e');
    expect(short(bench.settle()).includes('electionScheduled')).toBe(keeps);
  });
});

describe('a node that has missed the failover of its shard', () => {
  it.each<[string, (bench: Bench) => unknown, boolean]>([
    ['its primary has failed', (bench) => bench.fail('a'), true],
    [
      'its primary is unknown',
      ({ topology }) => topology.setReplicaOf(topology.self, NO_NODE),
      true,
    ],
    ['it is an empty primary', ({ topology }) => topology.setPrimary(topology.self), true],
    ['its primary is alive', () => {}, false],
  ])('returns after a node timeout, or stays: %s', (_what, change, returns) => {
    const bench = replica();
    bench.run(NODE_TIMEOUT_MS);
    replaceA(bench, 'a');
    change(bench);
    bench.run(NODE_TIMEOUT_MS);
    expect(followed(bench)).not.toBe('e');
    bench.run(200);
    expect(followed(bench) === 'e').toBe(returns);
  });

  it('stays with a failed primary that still has slots', () => {
    const bench = replica();
    for (const letter of 'cd') bench.topology.setShardId(bench.node(letter), id('a'));
    bench.fail('a');
    bench.run(NODE_TIMEOUT_MS + 200);
    expect(followed(bench)).toBe('a');
  });

  it('follows the primary of its shard with the greatest config epoch', () => {
    const bench = replica();
    replaceA(bench, 'a');
    for (const letter of 'bc') bench.topology.setShardId(bench.node(letter), id('a'));
    bench.fail('a');
    bench.run(NODE_TIMEOUT_MS + 200);
    expect(followed(bench)).toBe('c');
  });
});

describe('a spare replica', () => {
  it.each<[string, (bench: Bench) => unknown]>([
    ['it is a member of a durable shard', ({ facts }) => Object.assign(facts, { member: true })],
    ['it is an outsider of one', ({ facts }) => Object.assign(facts, { member: false })],
    ['the cluster is down', ({ topology }) => Object.assign(topology, { clusterState: 'fail' })],
    ['the other replica has failed', (bench) => bench.fail('e')],
    ['another replica has a smaller id', ({ topology }) => addReplica(topology, '1', 'a')],
    [
      'another shard has more',
      ({ topology }) => [...'xyz'].map((x) => addReplica(topology, x, 'c')),
    ],
    ['the target has failed', (bench) => bench.fail('b')],
    ['the target has a replica', ({ topology }) => addReplica(topology, 'f', 'b')],
    [
      'the target has no slots',
      ({ topology }) => topology.unassignSlots(SlotSet.parse('5461-10922')),
    ],
  ])('does not migrate if %s', (_what, change) => {
    const bench = replica({ migrationBarrier: 0 });
    addReplica(bench.topology, 'e', 'a');
    change(bench);
    bench.topology.setStatus(bench.node('b'), StatusBit.migrateTo, true);
    bench.run(5200);
    expect(followed(bench)).toBe('a');
  });

  it.each([
    ['has failed', '1', 'a', '1'],
    ['is of a smaller shard', '1', 'c', ''],
    ['has a failed primary', '12', 'c', 'c'],
    ['has a failed primary with more replicas', '123', 'c', 'c'],
  ])('migrates if the replica with a smaller id %s', (_what, replicas, primary, failed) => {
    const bench = replica();
    addReplica(bench.topology, 'e', 'a');
    for (const letter of replicas) addReplica(bench.topology, letter, primary);
    for (const letter of failed) bench.fail(letter);
    bench.topology.setStatus(bench.node('b'), StatusBit.migrateTo, true);
    bench.run(5200);
    expect(followed(bench)).toBe('b');
  });
});

describe('a replica that takes over without votes', () => {
  it('ends the imports of the slots that it owns now', () => {
    const bench = replica();
    for (const slot of [1, 9000]) bench.topology.setImporting(slot, bench.node('b'));
    bench.failover.failover(bench.nowMs, 'takeover', bench.sink);
    expect([...bench.topology.importingSlots.keys()]).toEqual([9000]);
  });

  it.each([
    [1, 4],
    [3, 5],
  ])('leaves room for primaries that share the config epoch %i', (epochOfA, epoch) => {
    const bench = replica();
    const { topology } = bench;
    topology.setConfigEpoch(bench.node('a'), epochOfA);
    bench.failover.failover(bench.nowMs, 'takeover', bench.sink);
    expect(short(bench.settle())).toContain('promote');
    expect(topology.configEpochOf(topology.self)).toBe(epoch);
  });

  it.each([
    ['no other shard is durable', '', '', true],
    ['one of them is', 'b', '', true],
    ['both are', 'bc', '', false],
    ['there is one other voter', '', 'c', false],
  ])(
    'after the election of the keepers, waits to vote or not: %s',
    (_what, durable, empty, waits) => {
      const bench = replica();
      const { topology } = bench;
      for (const one of durable) topology.setStatus(bench.node(one), StatusBit.durableWrites, true);
      for (const one of empty) topology.unassignSlots(topology.slotsOf(bench.node(one)));
      bench.failover.succeed(bench.nowMs, bench.sink);
      expect(short(bench.settle())).toContain('promote');
      expect(topology.lastVoteEpoch).toBe(4);
      expect(topology.succession !== null).toBe(waits);
    },
  );
});

describe('a primary that seeks a successor', () => {
  /** a is at offset 10, and so are its replicas d and e. */
  function seeking(): Bench {
    const bench = new Bench(threeShards('a'));
    const { topology } = bench;
    bench.facts.offset = 10;
    for (const letter of 'de') {
      const node = addReplica(topology, letter, 'a');
      topology.setStatus(node, StatusBit.leaseAware, true);
      topology.setOffset(node, 10);
      topology.setDataReceived(node, bench.nowMs);
    }
    bench.failover.seekSuccessor(bench.nowMs, true, bench.sink);
    expect(short(bench.settle())).toEqual(['pingReplicas']);
    return bench;
  }

  it.each<[string, string, (bench: Bench) => unknown]>([
    ['d', 'is ready', () => {}],
    ['e', 'is behind', (b) => b.topology.setOffset(b.node('d'), 9)],
    ['e', 'has not answered', (b) => b.topology.setDataReceived(b.node('d'), b.nowMs - 1)],
    ['e', 'has failed', (b) => b.fail('d')],
    ['e', 'is unwilling', (b) => b.topology.setStatus(b.node('d'), StatusBit.noFailover, true)],
    ['e', 'runs Redis', (b) => b.topology.setStatus(b.node('d'), StatusBit.leaseAware, false)],
  ])('invites %s once if d %s', (invited, _what, change) => {
    const bench = seeking();
    change(bench);
    const invitation = `tell manualFailoverStart ${bench.node(invited)}`;
    expect(short(bench.run(5100))).toEqual([invitation, 'successorInvited']);
    expect(short(bench.run(200))).toEqual(['noSuccessor']);
  });

  it('pings while its replicas are behind, and gives up when none is left', () => {
    const bench = seeking();
    for (const letter of 'de') bench.topology.setOffset(bench.node(letter), 9);
    expect(short(bench.run(100))).toEqual(['pingReplicas']);
    for (const letter of 'de') bench.fail(letter);
    expect(short(bench.run(100))).toEqual(['noSuccessor']);
    expect(bench.failover.seeksSuccessor).toBe(false);
  });

  it.each<[string, (bench: Bench) => unknown]>([
    ['the order is withdrawn', (b) => b.failover.seekSuccessor(b.nowMs, false, b.sink)],
    ['a replica takes over already', (b) => b.message('manualFailoverStart', 'e')],
    ['it has no slots', ({ topology }) => topology.unassignSlots(topology.slotsOf(topology.self))],
  ])('invites no replica if %s', (_what, change) => {
    const bench = seeking();
    change(bench);
    expect(short(bench.run(200))).not.toContain('successorInvited');
  });
});
