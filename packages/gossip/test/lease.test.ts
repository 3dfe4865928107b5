import { MessageFlag } from '@slotmesh/cluster-bus';
import { SlotSet } from '@slotmesh/crc16-slots';
import { describe, expect, it } from 'vitest';
import type { GossipEffect } from '../src/index.ts';
import { VoteWatch } from '../src/state/votes-against-us.ts';
import { Bench, header, id, OPTIONS, ping, START_MS } from './support.ts';
import { addressOf } from './wires.ts';

const VALIDITY_MS = 2 * OPTIONS.nodeTimeoutMs;

/** The message flags of the answer among these effects. */
function answerFlags(effects: readonly GossipEffect[]): number {
  for (const effect of effects) {
    if (effect.kind === 'send' && effect.message.kind === 'pong') {
      return effect.message.header.messageFlags;
    }
  }
  throw new Error('no answer');
}

it('the late answer to an earlier PING does not extend the lease by a later one', () => {
  const bench = new Bench();
  const { topology } = bench;
  topology.assignSlots(SlotSet.of(1), topology.self);
  const address = addressOf('10.0.0.97');
  bench.gossip.meet(bench.nowMs, address);
  const connect = bench.run(100).find(({ kind }) => kind === 'connect');
  if (connect?.kind !== 'connect') throw new Error('no link is opened');
  const { link } = connect;
  const runUntilSent = (kind: 'meet' | 'ping'): number => {
    const isSent = (effect: GossipEffect) => effect.kind === 'send' && effect.message.kind === kind;
    for (let i = 0; i < 100; i++) if (bench.run(100).some(isSent)) return bench.nowMs;
    throw new Error(`no ${kind} is sent`);
  };
  const answer = (): number => {
    bench.message(link, ping('pong', 'a', { slots: SlotSet.of(2), configEpoch: 1 }));
    return topology.pingAnsweredMs(topology.find(id('a')));
  };
  bench.input({ kind: 'linkUp', link, remoteHost: address.host, localHost: '10.0.0.99' });
  const firstMeetMs = bench.nowMs;
  runUntilSent('meet');
  expect(answer()).toBe(firstMeetMs);
  const pingMs = runUntilSent('ping');
  expect(answer()).toBe(firstMeetMs);
  expect(answer()).toBe(pingMs);
});

describe('an answer to a primary that this node has voted against', () => {
  const MARKS = MessageFlag.uncounted | MessageFlag.votedAgainst;

  it('is marked for receivers that know the flag, until their config epoch is that of the vote', () => {
    const bench = new Bench();
    const a = bench.member('a', SlotSet.of(1));
    bench.topology.currentEpoch = 7;
    bench.topology.lastVoteEpoch = 7;
    bench.topology.setVoted(a.node, bench.nowMs, 7);
    const aware = ping('ping', 'a', { messageFlags: MessageFlag.leaseAware });
    expect(answerFlags(bench.message(a.in, ping('ping', 'a'))) & MARKS).toBe(0);
    const before = bench.topology.answerSentMs(a.node);
    // From the first message on the node is known to read the flag, so the next answer has it.
    bench.message(a.in, aware);
    expect(answerFlags(bench.message(a.in, aware)) & MARKS).toBe(MARKS);
    bench.nowMs += 10 * VALIDITY_MS;
    expect(answerFlags(bench.message(a.in, aware)) & MARKS).toBe(MARKS);
    // A marked answer extends no lease, so it delays no vote either.
    expect(bench.topology.answerSentMs(a.node)).toBe(before);
    bench.topology.setConfigEpoch(a.node, 7);
    expect(answerFlags(bench.message(a.in, aware)) & MARKS).toBe(0);
    expect(bench.topology.answerSentMs(a.node)).toBe(bench.nowMs);
  });

  it('is not marked when both know that it has no slots, so that it can take new ones', () => {
    const bench = new Bench();
    const a = bench.member('a');
    bench.topology.currentEpoch = 7;
    bench.topology.lastVoteEpoch = 7;
    bench.topology.setVoted(a.node, bench.nowMs, 7);
    const marksFor = (slots: SlotSet) =>
      answerFlags(
        bench.message(a.in, ping('ping', 'a', { messageFlags: MessageFlag.leaseAware, slots })),
      ) & MARKS;
    marksFor(SlotSet.EMPTY);
    expect(marksFor(SlotSet.EMPTY)).toBe(0);
    expect(marksFor(SlotSet.of(1))).toBe(MARKS);
  });
});

describe('a primary that voters have voted against', () => {
  const MARKED = MessageFlag.leaseAware | MessageFlag.uncounted | MessageFlag.votedAgainst;

  /** A primary with three other voters: a, b and c. */
  function stage() {
    const bench = new Bench();
    bench.topology.assignSlots(SlotSet.of(1), bench.topology.self);
    const [a, b, c] = ['a', 'b', 'c'].map((letter, i) => bench.member(letter, SlotSet.of(i + 2)));
    bench.message(a.in, ping('ping', 'a', { currentEpoch: 7, slots: SlotSet.of(2) }));
    const renewed: number[] = [];
    /** Plays rounds of pings, which these nodes answer with these flags. */
    const play = (rounds: number, answers: readonly (readonly [string, number])[]): void => {
      for (let round = 0; round < rounds; round++) {
        const effects = bench.run(OPTIONS.nodeTimeoutMs / 4);
        for (const effect of effects) {
          if (effect.kind !== 'notice' || effect.notice.kind !== 'epochRenewed') continue;
          renewed.push(effect.notice.configEpoch);
        }
        for (const [letter, messageFlags] of answers) {
          const [link, slot] = { a: [a.out, 2], b: [b.out, 3], c: [c.out, 4] }[letter] as [
            typeof a.out,
            number,
          ];
          const fields = { currentEpoch: 7, messageFlags, slots: SlotSet.of(slot) };
          bench.message(link, ping('pong', letter, fields));
        }
      }
    };
    return { bench, play, renewed };
  }

  it('takes a new config epoch when the votes cannot be used any more and a majority answers', () => {
    const { bench, play, renewed } = stage();
    const answers = [
      ['a', MARKED],
      ['b', MARKED],
    ] as const;
    play(11, answers);
    expect(renewed).toEqual([]);
    play(4, answers);
    expect(renewed).toEqual([8]);
    expect(bench.topology.configEpochOf(bench.topology.self)).toBe(8);
    play(8, [
      ['a', MessageFlag.leaseAware],
      ['b', MessageFlag.leaseAware],
    ]);
    expect(renewed).toEqual([8]);
  });

  it.each([
    ['two of four voters answer', [['a', MARKED]]],
    [
      'a voter that answers knows of a successor',
      [
        ['a', MARKED],
        ['b', MessageFlag.leaseAware | MessageFlag.uncounted],
      ],
    ],
    [
      'all voters answer, and none has voted',
      [
        ['a', MessageFlag.leaseAware],
        ['b', MessageFlag.leaseAware],
        ['c', MessageFlag.leaseAware],
      ],
    ],
  ] as const)('keeps its config epoch if %s', (_what, answers) => {
    const { play, renewed } = stage();
    play(30, answers);
    expect(renewed).toEqual([]);
  });
});

describe('an answer to a primary that was replaced and does not know it', () => {
  it('is marked, no matter how long ago the votes were given', () => {
    const bench = new Bench();
    const a = bench.member('a');
    const b = bench.member('b');
    const claim = { messageFlags: MessageFlag.leaseAware, configEpoch: 2, slots: SlotSet.of(1) };
    bench.message(a.in, ping('ping', 'a', claim));
    expect(answerFlags(bench.message(a.in, ping('ping', 'a', claim)))).not.toBe(0);
    expect(answerFlags(bench.message(a.in, ping('ping', 'a', claim))) & MessageFlag.uncounted).toBe(
      0,
    );
    bench.message(
      b.in,
      ping('ping', 'b', { configEpoch: 3, currentEpoch: 3, slots: SlotSet.of(1) }),
    );
    bench.nowMs += 2 * VALIDITY_MS;
    expect(
      answerFlags(bench.message(a.in, ping('ping', 'a', claim))) & MessageFlag.uncounted,
    ).not.toBe(0);
  });
});

describe('an answer of a voter', () => {
  /** Whether an answer with these header fields extends the lease. */
  function counts(bench: Bench, fields: Parameters<typeof header>[1]): boolean {
    const a = bench.member('a');
    bench.topology.assignSlots(SlotSet.of(1), a.node);
    bench.nowMs += 5000;
    // The member was silent for long, so a PING is sent.
    bench.input({ kind: 'tick' });
    bench.nowMs += 10;
    bench.message(a.out, ping('pong', 'a', { slots: SlotSet.of(1), ...fields }));
    return bench.topology.pingAnsweredMs(a.node) > START_MS + 100;
  }

  it.each([
    ['of the same epoch', {}, true],
    ['of an epoch in which the voter may have voted', { currentEpoch: 5 }, false],
    [
      'of a later epoch, from a voter that marks its answers',
      { currentEpoch: 5, messageFlags: MessageFlag.leaseAware },
      true,
    ],
    ['that is marked', { messageFlags: MessageFlag.leaseAware | MessageFlag.uncounted }, false],
  ])('%s', (_what, fields, isCounted) => {
    expect(counts(new Bench(), fields)).toBe(isCounted);
  });
});

describe('the epochs in which votes against this node may be in use', () => {
  const { topology } = new Bench();
  const { nodeTimeoutMs } = OPTIONS;
  const isSafe = (watch: VoteWatch, epoch: number, nowMs: number): boolean =>
    watch.isSafe(epoch, topology, nowMs, nodeTimeoutMs);

  it('end when their votes have expired', () => {
    const watch = new VoteWatch(3);
    expect(isSafe(watch, 3, START_MS)).toBe(true);
    watch.note(4, START_MS);
    expect(isSafe(watch, 4, START_MS + VALIDITY_MS)).toBe(false);
    expect(isSafe(watch, 4, START_MS + VALIDITY_MS + 1)).toBe(true);
    expect(isSafe(watch, 5, START_MS + VALIDITY_MS + 1)).toBe(false);
  });

  it('end when another primary has won them', () => {
    const watch = new VoteWatch(3);
    watch.note(5, START_MS);
    expect(isSafe(watch, 5, START_MS)).toBe(false);
    const address = { host: '10.0.0.9', port: 7000, altPort: 0, busPort: 17_000 };
    topology.addNode({ id: id('8'), address, createdMs: START_MS, configEpoch: 5 });
    // No node is known to have won epoch 4, so a replica of this node may have won it.
    expect(isSafe(watch, 5, START_MS)).toBe(false);
    topology.addNode({ id: id('9'), address, createdMs: START_MS, configEpoch: 4 });
    expect(isSafe(watch, 5, START_MS)).toBe(true);
  });
});

describe('events for the rules of failover', () => {
  it('are the messages of elections', () => {
    const bench = new Bench();
    const a = bench.member('a');
    const message = { kind: 'failoverAuthRequest', header: header('a') } as const;
    bench.message(a.in, message);
    expect(bench.gossip.takeNews()).toEqual([{ kind: 'message', sender: a.node, message }]);
    expect(bench.gossip.takeNews()).toEqual([]);
  });

  it('are the final offset of a paused primary, but not one from an earlier pause', () => {
    const bench = new Bench();
    const a = bench.member('a');
    bench.topology.setReplicaOf(bench.topology.self, a.node);
    const nowhere = { push: () => undefined };
    const paused = (offset: number) =>
      ping('pong', 'a', { messageFlags: MessageFlag.paused, offset });
    bench.gossip.pingPrimary(bench.nowMs, nowhere);
    bench.gossip.askForPause(bench.nowMs, nowhere);
    bench.gossip.pingPrimary(bench.nowMs, nowhere);
    bench.message(a.in, paused(5));
    bench.message(a.out, paused(6));
    expect(bench.gossip.takeNews()).toEqual([]);
    bench.message(a.out, paused(77));
    expect(bench.gossip.takeNews()).toEqual([{ kind: 'primaryPaused', offset: 77 }]);
  });
});

describe('a replica that asks for votes with an outdated claim', () => {
  it('gets an UPDATE with the config epoch of its primary', () => {
    const bench = new Bench();
    const a = bench.member('a', SlotSet.of(1));
    const d = bench.member('d');
    bench.topology.setConfigEpoch(a.node, 3);
    const asks = { currentEpoch: 4, configEpoch: 2, slots: SlotSet.of(1), replicaOf: id('a') };
    const message = { kind: 'failoverAuthRequest', header: header('d', asks) } as const;
    const updates = bench
      .message(d.in, message)
      .flatMap((effect) =>
        effect.kind === 'send' && effect.message.kind === 'update' ? [effect] : [],
      );
    expect(updates).toMatchObject([{ link: d.out, message: { node: id('a'), configEpoch: 3 } }]);
  });
});

describe('a primary that has stepped down', () => {
  it('serves again at once if it is elected right after it has become a replica', () => {
    const bench = new Bench();
    const { topology } = bench;
    const slots = SlotSet.of(1);
    topology.assignSlots(slots, topology.self);
    const x = bench.member('x', SlotSet.of(2));
    bench.gossip.stepDown(bench.nowMs, bench.nowMs + 60_000, { push: () => 0 });
    expect(bench.gossip.hasSteppedDown).toBe(true);
    topology.assignSlots(slots, x.node);
    topology.setReplicaOf(topology.self, x.node);
    bench.gossip.settle(bench.nowMs, { push: () => 0 });
    topology.setPrimary(topology.self);
    topology.assignSlots(slots, topology.self);
    expect(bench.gossip.hasSteppedDown).toBe(false);
  });

  it('does not give up right after a pause, when the messages of its replicas are unread', () => {
    const bench = new Bench();
    bench.topology.assignSlots(SlotSet.of(1), bench.topology.self);
    const { nodeTimeoutMs } = bench.gossip.options;
    bench.gossip.stepDown(bench.nowMs, bench.nowMs + 1000, { push: () => 0 });
    bench.nowMs += 2 * nodeTimeoutMs;
    bench.run(100);
    expect(bench.gossip.hasSteppedDown).toBe(true);
    bench.run(nodeTimeoutMs + 1100);
    expect(bench.gossip.hasSteppedDown).toBe(false);
  });

  it('does not resolve a collision of config epochs until it is a primary with data again', () => {
    const bench = new Bench();
    const { topology } = bench;
    topology.assignSlots(SlotSet.of(1), topology.self);
    topology.currentEpoch = 4;
    topology.setConfigEpoch(topology.self, 4);
    const x = bench.member('x', SlotSet.of(2));
    const same = ping('ping', 'x', { currentEpoch: 4, configEpoch: 4, slots: SlotSet.of(2, 3) });
    bench.gossip.stepDown(bench.nowMs, bench.nowMs + 1000, { push: () => 0 });
    bench.message(x.in, same);
    expect(topology.configEpochOf(topology.self)).toBe(4);
    bench.run(2000);
    bench.message(x.in, same);
    expect(topology.configEpochOf(topology.self)).toBe(5);
  });
});
