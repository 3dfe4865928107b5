import { MessageFlag } from '@slotmesh/cluster-bus';
import { EPOCH_MAX, StatusBit } from '@slotmesh/topology';
import { describe, expect, it } from 'vitest';
import { electionEpoch } from '../src/election-epoch.ts';
import { electionDelayMs, Failover, type FailoverEffect } from '../src/index.ts';
import {
  addReplica,
  Bench,
  header,
  NODE_TIMEOUT_MS,
  OPTIONS,
  replica,
  short,
  threeShards,
} from './support.ts';

describe('the epoch of a candidate', () => {
  /** d follows `primary`. All voters have the lease on. */
  function candidate(primary: string, failed: string, currentEpoch: number): Bench {
    const bench = new Bench(threeShards('d'));
    addReplica(bench.topology, 'd', primary);
    for (const voter of 'abc')
      bench.topology.setStatus(bench.node(voter), StatusBit.leaseAware, true);
    for (const voter of failed) bench.fail(voter);
    bench.topology.currentEpoch = currentEpoch;
    return bench;
  }
  const epochOf = ({ topology, nowMs }: Bench, lease = true) =>
    electionEpoch(topology, { ...OPTIONS, lease }, nowMs);

  it('is the next one of its shard, whichever other primaries it knows to have failed', () => {
    const epochs = (primary: string, failed: string) =>
      [3, 4, 5, 6].map((currentEpoch) => epochOf(candidate(primary, failed, currentEpoch)));
    expect(epochs('a', 'ab')).toEqual([6, 6, 6, 9]);
    expect(epochs('b', 'bc')).toEqual([4, 7, 7, 7]);
    expect(epochs('c', 'abc')).toEqual([5, 5, 8, 8]);
  });

  it('is the next one after a single failure, and a suspected voter counts as a second', () => {
    const bench = candidate('a', 'a', 3);
    expect(epochOf(bench)).toBe(4);
    bench.topology.markPfail(bench.node('b'));
    expect(epochOf(bench)).toBe(6);
  });

  it('is the next one if a skipped epoch would end leases', () => {
    const bench = candidate('a', 'ab', 3);
    bench.topology.setStatus(bench.node('c'), StatusBit.leaseAware, false);
    expect([epochOf(bench), epochOf(bench, false)]).toEqual([4, 6]);
  });

  it('is the next one long after the failure', () => {
    const bench = candidate('a', 'ab', 3);
    bench.nowMs += 4 * NODE_TIMEOUT_MS + 1;
    expect(epochOf(bench)).toBe(4);
  });

  it('is the last one if its shard has none left', () => {
    const epochs = [...'abc'].map((own) => epochOf(candidate(own, 'abc', EPOCH_MAX - 1)));
    expect(epochs).toEqual([EPOCH_MAX, EPOCH_MAX, EPOCH_MAX]);
  });
});

describe('a voter that has passed the epoch of a request', () => {
  /** b votes. d and e follow a, and f follows c. Both primaries have failed. */
  function voter(): Bench {
    const bench = new Bench(threeShards('b'));
    for (const [node, primary] of ['da', 'ea', 'fc']) addReplica(bench.topology, node, primary);
    bench.run(2 * NODE_TIMEOUT_MS);
    for (const primary of 'ac') bench.fail(primary);
    return bench;
  }
  const votes = (effects: FailoverEffect[]) =>
    effects.flatMap((effect) => (effect.kind === 'tell' ? [effect.epoch] : []));
  const ask = (bench: Bench, node: string, currentEpoch: number, messageFlags = 0) =>
    votes(bench.message('failoverAuthRequest', node, { currentEpoch, messageFlags }));

  it('saves and sends a vote with that epoch, and keeps its greatest one', () => {
    const bench = voter();
    expect(ask(bench, 'f', 8)).toEqual([8]);
    const effects = bench.message('failoverAuthRequest', 'd', { currentEpoch: 6 });
    expect([short(effects)[0], votes(effects)]).toEqual(['persist', [6]]);
    expect(bench.topology.lastVoteEpoch).toBe(8);
    expect(bench.topology.votedEpoch(bench.node('a'))).toBe(6);
  });

  it('answers the requests that it has kept for several shards', () => {
    const bench = voter();
    for (const primary of 'ac') bench.topology.setAnswerSent(bench.node(primary), bench.nowMs);
    expect([...ask(bench, 'd', 6), ...ask(bench, 'f', 8)]).toEqual([]);
    expect(votes(bench.run(NODE_TIMEOUT_MS + 100))).toEqual([6, 8]);
  });

  const CASES: readonly (readonly [string, (bench: Bench) => unknown])[] = [
    ['it has voted in it', (bench) => ask(bench, 'f', 6)],
    ['it has passed it long ago', (bench) => bench.run(2 * NODE_TIMEOUT_MS + 100)],
    ['a primary has it as its config epoch', (b) => b.topology.setConfigEpoch(b.node('c'), 6)],
    ['its predecessor may have voted', (b) => Object.assign(b.topology, { lastVoteEpoch: 9 })],
    [
      'it was in a succession since',
      (bench) => {
        bench.topology.succession = { predecessor: bench.node('e'), sinceMs: bench.nowMs };
        bench.settle();
        bench.topology.succession = null;
      },
    ],
    ['it has voted against the primary later', (b) => b.topology.setVoted(b.node('a'), 0, 7)],
  ];

  it.each(CASES)('refuses if %s', (_why, change) => {
    const bench = voter();
    bench.topology.currentEpoch = 9;
    bench.settle();
    change(bench);
    expect(ask(bench, 'd', 6)).toEqual([]);
    expect(ask(bench, 'd', 10)).toEqual([10]);
  });

  it('refuses a manual failover', () => {
    const bench = voter();
    bench.topology.currentEpoch = 9;
    expect(ask(bench, 'd', 6, MessageFlag.forceAck)).toEqual([]);
  });

  it.each([
    ['it has started since', 9, true, []],
    ['its caller does not send the epochs of votes', 3, false, []],
    ['neither is the case', 3, true, [6]],
  ])('votes or refuses if %s', (_why, startEpoch, tellsEpochs, expected) => {
    const bench = voter();
    const { topology, nowMs } = bench;
    topology.currentEpoch = startEpoch;
    const random = { uint32: () => 0, below: () => 0 };
    const failover = new Failover({ topology, random, nowMs: 0, tellsEpochs });
    topology.currentEpoch = 9;
    const head = header(topology, 'd', { currentEpoch: 6 });
    const message = { kind: 'failoverAuthRequest', header: head } as const;
    const effects: FailoverEffect[] = [];
    failover.step(nowMs, { kind: 'message', sender: bench.node('d'), message }, effects);
    expect(votes(effects)).toEqual(expected);
  });
});

describe('a candidate in whose epoch another one asks', () => {
  /** d has asked in epoch 4. e is of its shard, and f of another. */
  function candidate(): Bench {
    const bench = replica();
    addReplica(bench.topology, 'e', 'a');
    addReplica(bench.topology, 'f', 'b');
    bench.fail('a');
    bench.run(1100);
    return bench;
  }
  const standsAgain = (bench: Bench, withinMs: number) =>
    short(bench.run(withinMs)).includes('electionScheduled');

  it('stands again soon, and waits twice as long after the next collision', () => {
    const bench = candidate();
    bench.message('failoverAuthRequest', 'f', { currentEpoch: 4 });
    expect([standsAgain(bench, 500), standsAgain(bench, 100)]).toEqual([false, true]);
    expect(short(bench.run(1000))).toContain('electionStarted');
    bench.message('failoverAuthRequest', 'f', { currentEpoch: 5 });
    expect([standsAgain(bench, 1000), standsAgain(bench, 100)]).toEqual([false, true]);
  });

  it.each([
    ['a replica of its own shard', 'e', 4],
    ['a later epoch', 'f', 5],
  ])('keeps waiting after the request of %s', (_what, node, currentEpoch) => {
    const bench = candidate();
    bench.message('failoverAuthRequest', node, { currentEpoch });
    expect(standsAgain(bench, NODE_TIMEOUT_MS)).toBe(false);
  });
});

describe('replicas of one shard with the same data', () => {
  it.each(['de', 'def', 'defg'])('ask more than a tick apart, within a second: %s', (letters) => {
    const ranges = [...letters].map((self) => {
      const topology = threeShards(self);
      for (const letter of letters) addReplica(topology, letter, 'a');
      return [() => 0, (limit: number) => limit - 1].map((below) =>
        electionDelayMs(topology, OPTIONS, 0, { own: 0, shard: 0 }, { uint32: () => 0, below }),
      );
    });
    expect(ranges[0][0]).toBe(500);
    expect(ranges.at(-1)?.[1]).toBeLessThan(1000);
    for (let i = 1; i < ranges.length; i++) {
      expect(ranges[i][0] - ranges[i - 1][1]).toBeGreaterThan(100);
    }
  });
});
