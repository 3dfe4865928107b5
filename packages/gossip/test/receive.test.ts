import { MessageFlag, NodeFlag } from '@slotmesh/cluster-bus';
import { SlotSet } from '@slotmesh/crc16-slots';
import { NO_LINK, NO_NODE, StatusBit } from '@slotmesh/topology';
import { describe, expect, it } from 'vitest';
import { HANDSHAKES_MAX, INBOUND_HANDSHAKES_MAX } from '../src/state/limits.ts';
import { Bench, connect, entry, id, notices, OPTIONS, ping, sent } from './support.ts';

describe('a PING', () => {
  it('is answered before anything in it is handled', () => {
    const bench = new Bench();
    const a = bench.member('a', SlotSet.of(1));
    const effects = bench.message(
      a.in,
      ping(
        'ping',
        'a',
        { configEpoch: 5, currentEpoch: 5, slots: SlotSet.of(1, 2) },
        { gossip: [entry('b')] },
      ),
    );
    const first = effects[0];
    expect(first.kind === 'send' && first.message.kind).toBe('pong');
    expect(effects.map((effect) => effect.kind)).toEqual(['send', 'notice', 'persist']);
    expect(bench.topology.ownerOf(2)).toBe(a.node);
  });

  it('of a peer that has missed the FAIL of a node without slots gets that FAIL again', () => {
    const bench = new Bench();
    const [a, b] = [bench.member('a', SlotSet.of(1)), bench.member('b')];
    const failsAfter = (flags: number) => {
      const gossip = [entry('b', { flags })];
      const effects = bench.message(a.in, ping('ping', 'a', { slots: SlotSet.of(1) }, { gossip }));
      return sent(effects).filter((text) => text.startsWith('fail'));
    };
    bench.topology.setStatus(b.node, StatusBit.noAddress, true);
    bench.topology.markFail(b.node, bench.nowMs);
    expect(failsAfter(NodeFlag.pfail)).toEqual([]);
    bench.nowMs += OPTIONS.nodeTimeoutMs + 1;
    expect(failsAfter(NodeFlag.fail)).toEqual([]);
    expect(failsAfter(NodeFlag.pfail)).toEqual([`fail ${a.out}`]);
  });

  it('of a stranger is answered, and nothing in it is taken over', () => {
    const bench = new Bench();
    const link = bench.accept('10.0.0.5');
    const effects = bench.message(
      link,
      ping('ping', 'x', { currentEpoch: 9 }, { gossip: [entry('b')] }),
    );
    expect(sent(effects)).toEqual([`pong ${link}`]);
    expect(bench.topology.size).toBe(1);
    expect(bench.topology.currentEpoch).toBe(0);
    expect(bench.gossip.ignored.get('unknownSender')).toBe(1);
  });

  it('announces extensions from the first message on, and sends them only to nodes that read them', () => {
    const bench = new Bench();
    const a = bench.member('a');
    const plain = bench.message(a.in, ping('ping', 'a'))[0];
    if (plain.kind !== 'send' || plain.message.kind !== 'pong') throw new Error('no answer');
    expect(plain.message.header.messageFlags).toBe(
      MessageFlag.extensionData | MessageFlag.leaseAware | MessageFlag.linkProofs,
    );
    expect(plain.message.extensions).toEqual([]);
    const able = ping('ping', 'a', { messageFlags: MessageFlag.extensionData });
    const answer = bench.message(a.in, able)[0];
    if (answer.kind !== 'send' || answer.message.kind !== 'pong') throw new Error('no answer');
    expect(answer.message.extensions).toEqual([{ kind: 'shardId', shardId: id('s') }]);
  });

  it('fills in an unknown own address, and a MEET corrects it', () => {
    const bench = new Bench();
    const own = (): string => bench.topology.addressOf(bench.topology.self).host;
    bench.message(bench.accept('10.0.0.5', '10.0.0.1'), ping('ping', 'x'));
    expect(own()).toBe('10.0.0.1');
    bench.message(bench.accept('10.0.0.5', '10.0.0.2'), ping('ping', 'x'));
    expect(own()).toBe('10.0.0.1');
    bench.message(bench.accept('10.0.0.5', '10.0.0.3'), ping('meet', 'x'));
    expect(own()).toBe('10.0.0.3');
  });

  it('shows an IPv4 address also on a dual-stack socket', () => {
    const bench = new Bench();
    bench.message(bench.accept('::ffff:10.0.0.5', '::ffff:10.0.0.1'), ping('meet', 'x'));
    const hosts = [...bench.topology.nodes()].map((node) => bench.topology.addressOf(node).host);
    expect(hosts).toEqual(['10.0.0.1', '10.0.0.5']);
  });

  it('does not change an own address that is configured', () => {
    const announce = {
      host: '1.2.3.4',
      port: 0,
      altPort: 0,
      busPort: 0,
      hostname: '',
      nodename: '',
    };
    const bench = new Bench({ announce });
    bench.message(bench.accept('10.0.0.5', '10.0.0.3'), ping('meet', 'x'));
    expect(bench.topology.addressOf(bench.topology.self).host).toBe('1.2.3.4');
  });
});

describe('a MEET', () => {
  it('adds the sender at the address of the link, or at the one that it announces', () => {
    const bench = new Bench();
    bench.message(bench.accept('10.0.0.5'), ping('meet', 'x', { busPort: 17001 }));
    bench.message(bench.accept('10.0.0.5'), ping('meet', 'y', { host: '10.7.7.7' }));
    const hosts = [...bench.topology.nodes()].map((node) => bench.topology.addressOf(node));
    expect(hosts.slice(1).map(({ host, busPort }) => `${host}@${busPort}`)).toEqual([
      '10.0.0.5@17001',
      '10.7.7.7@17000',
    ]);
  });

  it('is repeated only to a node that has answered', () => {
    const bench = new Bench();
    const address = { host: '10.0.0.5', port: 7000, altPort: 0, busPort: 17000 };
    bench.gossip.meet(bench.nowMs, address);
    const first = connect(bench);
    bench.message(first, ping('pong', 'x'));
    bench.run(100);
    // It does not connect back, and another node may have the address by now.
    bench.input({ kind: 'linkDown', link: first });
    bench.nowMs += 3000;
    const tick = bench.input({ kind: 'tick' });
    const wanted = tick.find(({ kind }) => kind === 'connect');
    if (wanted?.kind !== 'connect') throw new Error('nothing is to be connected');
    const { link } = wanted;
    const up = { kind: 'linkUp', link, remoteHost: '10.0.0.5', localHost: '10.0.0.99' } as const;
    expect(sent(bench.input(up))).toEqual([`ping ${link}`]);
    expect(sent(bench.run(1000))).toEqual([]);
    bench.message(link, ping('pong', 'x'));
    expect(sent(bench.run(100))).toEqual([`meet ${link}`]);
  });

  it('is repeated until the other node has given up an interrupted handshake', () => {
    const bench = new Bench({ blacklistTtlS: 5 });
    const address = { host: '10.0.0.5', port: 7000, altPort: 0, busPort: 17000 };
    bench.gossip.meet(bench.nowMs, address);
    const first = connect(bench);
    bench.message(first, ping('pong', 'x'));
    const joinedMs = bench.nowMs;
    bench.input({ kind: 'linkDown', link: first });
    const link = connect(bench);
    const meetsMs: number[] = [];
    while (bench.nowMs < joinedMs + 10 * OPTIONS.nodeTimeoutMs) {
      bench.message(link, ping('pong', 'x'));
      if (sent(bench.run(100)).includes(`meet ${link}`)) meetsMs.push(bench.nowMs - joinedMs);
    }
    // At once on the new link, and then twice after a handshake timeout.
    expect(meetsMs).toEqual([200, 2300, 4400]);
  });

  it('that arrives twice adds one row', () => {
    const bench = new Bench();
    const link = bench.accept('10.0.0.5');
    bench.message(link, ping('meet', 'x'));
    bench.message(link, ping('meet', 'x'));
    expect(bench.topology.size).toBe(2);
  });

  it('adds only its sender, not another node that answers at its address', () => {
    const bench = new Bench();
    bench.message(bench.accept('10.0.0.5'), ping('meet', 'x'));
    const link = connect(bench);
    const effects = bench.message(link, ping('pong', 'z', {}, { gossip: [entry('y')] }));
    expect(effects.map((effect) => effect.kind)).toEqual(['disconnect']);
    expect(bench.topology.size).toBe(1);
    expect(bench.gossip.ignored.get('unexpectedNode')).toBe(1);
    // The next handshake is with the right node.
    bench.message(bench.accept('10.0.0.5'), ping('meet', 'x'));
    bench.message(connect(bench), ping('pong', 'x'));
    expect(bench.topology.has(bench.topology.find(id('x')))).toBe(true);
  });

  it('is ignored if there are too many handshakes', () => {
    const bench = new Bench();
    const link = bench.accept('10.0.0.5');
    for (let i = 0; i < INBOUND_HANDSHAKES_MAX + 5; i++) {
      const message = ping('meet', 'x', { host: `10.1.${i >> 8}.${i & 255}` });
      bench.gossip.step(bench.nowMs, { kind: 'message', link, message }, { push: () => 0 });
    }
    expect(bench.topology.size).toBe(1 + INBOUND_HANDSHAKES_MAX);
    expect(bench.gossip.ignored.get('limit')).toBe(5);
    // Strangers leave room for the orders of operators.
    const meet = (i: number): string => {
      const address = { host: `10.9.${i >> 8}.${i & 255}`, port: 7000, altPort: 0, busPort: 17000 };
      return bench.gossip.meet(bench.nowMs, address);
    };
    for (let i = INBOUND_HANDSHAKES_MAX; i < HANDSHAKES_MAX; i++) expect(meet(i)).toBe('started');
    expect(meet(HANDSHAKES_MAX)).toBe('limit');
  });
});

describe('a PONG', () => {
  it('with an unexpected id makes the address unknown and closes the link', () => {
    const bench = new Bench();
    const a = bench.member('a');
    const effects = bench.message(a.out, ping('pong', 'z'));
    expect(effects.map((effect) => effect.kind)).toEqual(['disconnect', 'notice', 'persist']);
    expect(bench.topology.hasStatus(a.node, StatusBit.noAddress)).toBe(true);
    expect(bench.topology.outboundLink(a.node)).toBe(NO_LINK);
    expect(bench.topology.addressOf(a.node).host).toBe('');
    // The node itself tells where it is.
    bench.message(bench.accept('10.5.5.5'), ping('ping', 'a'));
    bench.message(connect(bench), ping('pong', 'a'));
    expect(bench.topology.addressOf(a.node).host).toBe('10.5.5.5');
    expect(bench.topology.hasStatus(a.node, StatusBit.noAddress)).toBe(false);
  });

  it('on the link of the peer is a broadcast, not an answer', () => {
    const bench = new Bench();
    const a = bench.member('a');
    bench.run(1100);
    const sentMs = bench.topology.pingSentMs(a.node);
    expect(sentMs).toBeGreaterThan(0);
    bench.message(a.in, ping('pong', 'a', { slots: SlotSet.of(3) }));
    expect(bench.topology.pingSentMs(a.node)).toBe(sentMs);
    expect(bench.topology.ownerOf(3)).toBe(a.node);
    bench.message(a.out, ping('pong', 'a', { slots: SlotSet.of(3) }));
    expect(bench.topology.pingSentMs(a.node)).toBe(0);
    expect(bench.topology.pingAnsweredMs(a.node)).toBe(sentMs);
  });
});

describe('a second link from one node', () => {
  it('replaces the first one', () => {
    const bench = new Bench();
    const a = bench.member('a');
    const link = bench.accept('10.0.0.97');
    const effects = bench.message(link, ping('ping', 'a'));
    expect(effects[0]).toEqual({ kind: 'disconnect', link: a.in });
    expect(bench.topology.inboundLink(a.node)).toBe(link);
    bench.message(a.in, ping('ping', 'a'));
    expect(bench.gossip.ignored.get('closedLink')).toBe(1);
  });
});

describe('gossip', () => {
  it('of a member adds nodes under their ids, and failing ones as pfail', () => {
    const bench = new Bench();
    const a = bench.member('a');
    const gossip = [
      entry('b'),
      entry('c', { flags: NodeFlag.replica | NodeFlag.noFailover }),
      entry('d', { flags: NodeFlag.primary | NodeFlag.fail }),
      entry('e', { flags: NodeFlag.primary | NodeFlag.noAddress }),
      entry('f', { host: '' }),
      entry('g', { node: 'G'.repeat(40) }),
    ];
    bench.message(a.in, ping('ping', 'a', {}, { gossip }));
    const { topology } = bench;
    expect(topology.size).toBe(5);
    expect(topology.isReplica(topology.find(id('c')))).toBe(true);
    expect(topology.hasStatus(topology.find(id('c')), StatusBit.noFailover)).toBe(true);
    expect(topology.isPfail(topology.find(id('d')))).toBe(true);
    expect(topology.isFail(topology.find(id('d')))).toBe(false);
    expect(bench.gossip.ignored.get('malformedEntry')).toBe(2);
  });

  it('brings a newer time of a PONG, unless there is a failure report about the node', () => {
    const bench = new Bench();
    const a = bench.member('a');
    const b = bench.member('b');
    const { topology } = bench;
    const tell = (pongReceivedS: number, flags: number = NodeFlag.primary): number => {
      bench.message(
        a.in,
        ping('ping', 'a', {}, { gossip: [entry('b', { pongReceivedS, flags })] }),
      );
      return topology.pongReceivedMs(b.node);
    };
    const before = topology.pongReceivedMs(b.node);
    const nowS = Math.floor(bench.nowMs / 1000);
    expect(tell(nowS + 2)).toBe(before); // in the future
    expect(tell(nowS - 60)).toBe(before); // older
    bench.nowMs += 400;
    expect(tell(nowS + 1, NodeFlag.primary | NodeFlag.pfail)).toBe(before); // failing, they say
    bench.nowMs += 600;
    expect(tell(nowS + 1)).toBe((nowS + 1) * 1000);
  });

  it('does not count failure reports of primaries without slots', () => {
    const bench = new Bench();
    const a = bench.member('a');
    const v = bench.member('v', SlotSet.of(1));
    const b = bench.member('b');
    const failing = [entry('b', { flags: NodeFlag.primary | NodeFlag.pfail })];
    expect(notices(bench.message(a.in, ping('ping', 'a', {}, { gossip: failing })))).toEqual([]);
    const told = bench.message(
      v.in,
      ping('ping', 'v', { slots: SlotSet.of(1) }, { gossip: failing }),
    );
    expect(notices(told)).toEqual(['failureReported']);
    expect(bench.topology.failureReportCount(b.node, 0)).toBe(1);
    const well = bench.message(
      v.in,
      ping('ping', 'v', { slots: SlotSet.of(1) }, { gossip: [entry('b')] }),
    );
    expect(notices(well)).toEqual(['failureReportWithdrawn']);
  });

  it('mentions a node without slots only after this node has heard it', () => {
    const bench = new Bench();
    const a = bench.member('a', SlotSet.of(1));
    bench.member('b', SlotSet.of(2));
    const isTold = (): boolean => {
      const answers = Array.from({ length: 20 }, () => bench.message(a.in, ping('ping', 'a'))[0]);
      return answers.some((answer) => {
        if (answer.kind !== 'send' || answer.message.kind !== 'pong') throw new Error('no answer');
        return answer.message.gossip.some(({ node }) => node === id('x'));
      });
    };
    bench.message(a.in, ping('ping', 'a', {}, { gossip: [entry('x')] }));
    const connect = bench.run(100).find((effect) => effect.kind === 'connect');
    if (connect === undefined) throw new Error('no attempt');
    const hosts = { remoteHost: '10.0.0.120', localHost: '10.0.0.99' };
    bench.input({ kind: 'linkUp', link: connect.link, ...hosts });
    expect(isTold()).toBe(false);
    bench.message(connect.link, ping('pong', 'x'));
    expect(isTold()).toBe(true);
  });

  it('is never empty by chance, which would mean that this node knows no other', () => {
    const bench = new Bench();
    const a = bench.member('a', SlotSet.of(1));
    const b = bench.member('b', SlotSet.of(2));
    // Rows that are not gossiped about make it unlikely to pick b by chance.
    for (let i = 0; i < 50; i++) {
      const address = { host: '', port: 0, altPort: 0, busPort: 0 };
      const name = i.toString(16).padStart(40, '0');
      const node = bench.topology.addNode({ id: name, address, createdMs: bench.nowMs });
      bench.topology.setStatus(node, StatusBit.noAddress, true);
    }
    for (let i = 0; i < 50; i++) {
      const [answer] = bench.message(a.in, ping('ping', 'a', { slots: SlotSet.of(1) }));
      if (answer.kind !== 'send' || answer.message.kind !== 'pong') throw new Error('no answer');
      expect(answer.message.gossip.map(({ node }) => node)).toEqual([bench.topology.idOf(b.node)]);
    }
  });

  it('mentions a failing node even if its address is unknown', () => {
    const bench = new Bench();
    const a = bench.member('a', SlotSet.of(1));
    const b = bench.member('b', SlotSet.of(2));
    bench.member('c', SlotSet.of(3));
    bench.message(b.out, ping('pong', 'x'));
    expect(bench.topology.hasStatus(b.node, StatusBit.noAddress)).toBe(true);
    bench.run(OPTIONS.nodeTimeoutMs + 200);
    expect(bench.topology.isPfail(b.node)).toBe(true);
    const answer = bench.message(a.in, ping('ping', 'a', { slots: SlotSet.of(1) }))[0];
    if (answer.kind !== 'send' || answer.message.kind !== 'pong') throw new Error('no answer');
    const told = answer.message.gossip.find(({ node }) => node === id('b'));
    expect(told).toMatchObject({ host: '', busPort: 0 });
    expect(told?.flags).toBe(NodeFlag.primary | NodeFlag.pfail | NodeFlag.noAddress);
    // The receiver counts the report, and does not change the address.
    const other = new Bench();
    other.member('a', SlotSet.of(1));
    const m = other.member('v', SlotSet.of(4));
    const known = other.member('b', SlotSet.of(2));
    const gossip = told === undefined ? [] : [told];
    const effects = other.message(m.in, ping('ping', 'v', { slots: SlotSet.of(4) }, { gossip }));
    expect(notices(effects)).toEqual(['failureReported']);
    expect(other.topology.addressOf(known.node).host).toBe('10.0.0.98');
  });
});

describe('an order of an operator', () => {
  it('to bump the epoch leaves room for other nodes with the same one', () => {
    const bench = new Bench();
    const { topology, gossip } = bench;
    // Their ids are smaller than this node's, so they will take new epochs.
    const a = bench.member('a', SlotSet.of(1));
    const b = bench.member('b', SlotSet.of(2));
    topology.setConfigEpoch(topology.self, 4);
    expect(gossip.bumpEpoch()).toBe(false);
    for (const { node } of [a, b]) topology.setConfigEpoch(node, 4);
    expect(gossip.bumpEpoch()).toBe(true);
    expect(topology.configEpochOf(topology.self)).toBe(7);
    expect(gossip.bumpEpoch()).toBe(false);
    topology.setConfigEpoch(a.node, 8);
    expect(gossip.bumpEpoch()).toBe(true);
    expect(topology.configEpochOf(topology.self)).toBe(9);
  });

  it('to forget a node overrides what other nodes say about it', () => {
    const bench = new Bench();
    const a = bench.member('a');
    const b = bench.member('b');
    bench.gossip.forget(bench.nowMs, b.node, { push: () => 0 });
    bench.message(a.in, ping('ping', 'a', {}, { gossip: [entry('b')] }));
    expect(bench.topology.find(id('b'))).toBe(NO_NODE);
    bench.run(61_000);
    const c = bench.member('c');
    bench.message(c.in, ping('ping', 'c', {}, { gossip: [entry('b')] }));
    expect(bench.topology.find(id('b'))).not.toBe(NO_NODE);
  });

  it('is passed on by other nodes, but not against this node, its primary or the sender', () => {
    const bench = new Bench();
    const a = bench.member('a');
    const b = bench.member('b');
    const p = bench.member('p');
    bench.topology.setReplicaOf(bench.topology.self, p.node);
    const extensions = ['a', 'b', 'm', 'p'].map((letter) => {
      return { kind: 'forgottenNode' as const, node: id(letter), ttlS: 60 };
    });
    const effects = bench.message(a.in, ping('ping', 'a', {}, { extensions }));
    expect(notices(effects)).toEqual(['nodeForgotten']);
    expect(bench.topology.has(b.node)).toBe(false);
    expect(bench.topology.size).toBe(3);
  });
});

describe('a config epoch', () => {
  it("of a replica is its primary's, and does not count once it is a primary itself", () => {
    const bench = new Bench();
    const { topology } = bench;
    const a = bench.member('a', SlotSet.of(1));
    const b = bench.member('b');
    const says = (
      epochs: { configEpoch: number; currentEpoch: number },
      replicaOf: string | null,
    ) => bench.message(b.in, ping('ping', 'b', { ...epochs, replicaOf }));
    says({ configEpoch: 7, currentEpoch: 9 }, id('a'));
    expect(topology.primaryOf(b.node)).toBe(a.node);
    says({ configEpoch: 5, currentEpoch: 9 }, null);
    expect(topology.isPrimary(b.node)).toBe(true);
    expect(topology.configEpochOf(b.node)).toBe(5);
    // The epoch increases from there.
    says({ configEpoch: 4, currentEpoch: 9 }, null);
    expect(topology.configEpochOf(b.node)).toBe(5);
  });
});
