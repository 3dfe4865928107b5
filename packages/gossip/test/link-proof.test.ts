// Which messages are believed. a, b and c are members of one cluster. A stranger can reach their
// ports, also from their hosts.

import { type BusMessage, MessageFlag, NodeFlag } from '@slotmesh/cluster-bus';
import { SlotSet } from '@slotmesh/crc16-slots';
import { NO_LINK, NO_NODE } from '@slotmesh/topology';
import { describe, expect, it } from 'vitest';
import { Bench, entry, header, id, OPTIONS, ping, START_MS } from './support.ts';
import { addressOf, Process, Wires } from './wires.ts';

const HOSTS = { a: '10.0.0.1', b: '10.0.0.2', c: '10.0.0.3' } as const;
const ELSEWHERE = '10.0.0.9';
const TIMEOUT_MS = OPTIONS.nodeTimeoutMs;

function cluster(): { wires: Wires; a: Process; b: Process; c: Process } {
  const names = ['a', 'b', 'c'] as const;
  const [a, b, c] = names.map((name, i) => {
    const process = new Process(HOSTS[name], i + 1, START_MS, name);
    for (const other of names) if (other !== name) process.knows(other, HOSTS[other], START_MS);
    return process;
  });
  const wires = new Wires(a, b, c);
  wires.run(3000);
  return { wires, a, b, c };
}

/** What a's table contains about all members. */
function tableOf({ gossip: { topology } }: Process): unknown {
  return {
    epoch: topology.currentEpoch,
    nodes: [...topology.nodes()].map((node) => ({
      id: topology.idOf(node),
      address: topology.addressOf(node),
      configEpoch: topology.configEpochOf(node),
      slots: [...topology.slotsOf(node)],
      isReplica: topology.isReplica(node),
      isFailing: topology.isPfail(node) || topology.isFail(node),
      offset: topology.offsetOf(node),
      labels: topology.labelsOf(node),
    })),
  };
}

const BYTES = new Uint8Array(3);
const GREATER = { currentEpoch: 9, configEpoch: 9, slots: SlotSet.ALL, offset: 99 };
const FORGED: readonly (readonly [what: string, message: BusMessage])[] = [
  ['a greater epoch with all slots', ping('ping', 'b', GREATER)],
  ['the same as news', ping('pong', 'b', GREATER)],
  ['a role', ping('ping', 'b', { replicaOf: id('c') })],
  ['another address', ping('ping', 'b', { host: ELSEWHERE })],
  ['an unknown node', ping('ping', 'b', {}, { gossip: [entry('x')] })],
  ['a node that fails', ping('ping', 'b', {}, { gossip: [entry('c', { flags: 1 | 8 })] })],
  [
    'a node to forget',
    ping('ping', 'b', {}, { extensions: [{ kind: 'forgottenNode', node: id('c'), ttlS: 60 }] }),
  ],
  ['a MEET', ping('meet', 'b', GREATER, { gossip: [entry('x')] })],
  ['a failure', { kind: 'fail', header: header('b'), node: id('c') }],
  [
    'a newer configuration of another node',
    { kind: 'update', header: header('b'), node: id('c'), configEpoch: 9, slots: SlotSet.ALL },
  ],
  ['a request for a vote', { kind: 'failoverAuthRequest', header: header('b', GREATER) }],
  ['a vote', { kind: 'failoverAuthAck', header: header('b', GREATER) }],
  ['a handover', { kind: 'manualFailoverStart', header: header('b', GREATER) }],
  ['a published message', { kind: 'publish', header: header('b'), channel: BYTES, message: BYTES }],
];

describe("a stranger that speaks in a member's name", () => {
  it.each(FORGED)('is not believed, no matter from which host: %s', (_what, message) => {
    const { wires, a } = cluster();
    const before = tableOf(a);
    const { topology } = a.gossip;
    const inbound = topology.inboundLink(topology.find(id('b')));
    expect(inbound).not.toBe(NO_LINK);
    for (const host of [HOSTS.b, ELSEWHERE]) {
      const effects = wires.stranger(a, host).say(message);
      expect(effects.filter(({ kind }) => kind !== 'send')).toEqual([]);
      expect(a.gossip.takeNews()).toEqual([]);
      expect(tableOf(a)).toEqual(before);
    }
    // The link still belongs to the member.
    expect(topology.inboundLink(topology.find(id('b')))).toBe(inbound);
    wires.run(2 * TIMEOUT_MS);
    expect(tableOf(a)).toEqual(before);
    expect(a.gossip.takeNews()).toEqual([]);
  });

  it('gets no token with which it could prove a link', () => {
    const { wires, a } = cluster();
    const stranger = wires.stranger(a, HOSTS.b);
    const asks = { ...entry('b'), host: '', flags: 64, pingSentS: 5, port: 5, busPort: 1 };
    const tokens = [{ ...asks, pongReceivedS: 0, altPort: 0 }];
    for (let tries = 0; tries < 5; tries++) {
      const effects = stranger.say(ping('ping', 'b', GREATER, { gossip: tokens.slice(-1) }));
      for (const effect of effects) {
        if (effect.kind !== 'send' || effect.link !== stranger.link) continue;
        const { message } = effect;
        if (message.kind !== 'pong') throw new Error(`a ${message.kind} is no answer`);
        // The stranger repeats every token that it receives.
        for (const { pingSentS, port } of message.gossip) {
          tokens.push({ ...asks, pongReceivedS: pingSentS, altPort: port });
        }
      }
    }
    expect(a.gossip.topology.currentEpoch).toBeLessThan(9);
  });

  it('does not keep a dead member alive', () => {
    const { wires, a, b } = cluster();
    wires.processes.splice(wires.processes.indexOf(b), 1);
    const { topology } = a.gossip;
    for (let i = 0; i < 30; i++) {
      wires.run(100);
      wires.stranger(a, HOSTS.b).say(ping('ping', 'b'));
    }
    expect(topology.isFail(topology.find(id('b')))).toBe(true);
    expect(topology.answerSentMs(topology.find(id('b')))).toBeLessThan(wires.nowMs - TIMEOUT_MS);
  });
});

describe('a member', () => {
  it('is believed on a new link from its first message on', () => {
    const { wires, a, b } = cluster();
    // The process of b restarts and sends a message at once.
    wires.processes.splice(wires.processes.indexOf(b), 1);
    const again = new Process(HOSTS.b, 7, wires.nowMs, 'b');
    for (const name of ['a', 'c'] as const) again.knows(name, HOSTS[name], wires.nowMs);
    wires.processes.push(again);
    const news: string[] = [];
    for (let i = 0; i < 10; i++) {
      again.gossip.tell(wires.nowMs, 'allMembers', 'failoverAuthRequest', 0, {
        push: (effect) => again.effects.push(effect),
      });
      wires.run(100);
      for (const one of a.gossip.takeNews()) news.push(one.kind);
    }
    // The first request was sent before there was a link.
    expect(news).toHaveLength(9);
  });

  it('sends no messages for proofs once both links are proven', () => {
    const { wires, a } = cluster();
    const { topology } = a.gossip;
    const link = topology.inboundLink(topology.find(id('b')));
    let entries = 0;
    const input = a.input.bind(a);
    a.input = (nowMs, one) => {
      if (one.kind === 'message' && one.link === link && one.message.kind === 'ping') {
        entries += one.message.gossip.filter(({ node }) => node === id('b')).length;
      }
      input(nowMs, one);
    };
    wires.run(5 * TIMEOUT_MS);
    expect(entries).toBe(0);
  });

  it('keeps its address while it answers there, and is looked for elsewhere when it does not', () => {
    const { wires, a, b } = cluster();
    const { topology } = a.gossip;
    const claim = (): void => {
      wires.stranger(a, ELSEWHERE).say(ping('ping', 'b'));
    };
    const host = (): string => topology.addressOf(topology.find(id('b'))).host;
    for (let i = 0; i < 20; i++) {
      claim();
      wires.run(100);
    }
    expect(host()).toBe(HOSTS.b);
    wires.processes.splice(wires.processes.indexOf(b), 1);
    wires.processes.push(new Process(ELSEWHERE, 7, wires.nowMs, 'b'));
    wires.run(TIMEOUT_MS);
    expect(host()).toBe(ELSEWHERE);
  });

  it('is believed at the address of another member only if it is known to be there', () => {
    const bench = new Bench();
    const b = bench.member('b');
    const inHandshake = bench.accept(ELSEWHERE);
    bench.message(inHandshake, ping('meet', 'b', { host: ELSEWHERE, busPort: 18000 }));
    bench.message(inHandshake, ping('meet', 'x', { host: ELSEWHERE }));
    const link = bench.run(100).find(({ kind }) => kind === 'connect');
    if (link?.kind !== 'connect') throw new Error('the caller is not called back');
    const hosts = { remoteHost: ELSEWHERE, localHost: '10.0.0.99' };
    bench.input({ kind: 'linkUp', link: link.link, ...hosts });
    bench.message(link.link, ping('pong', 'b', GREATER));
    expect(bench.topology.currentEpoch).toBe(0);
    expect(bench.topology.addressOf(b.node)).toEqual(addressOf('10.0.0.98'));
  });
});

describe('a member that cannot prove its links, such as redis-server', () => {
  it('is believed on a link from the host at which it answers, and keeps that link', () => {
    const bench = new Bench();
    const b = bench.member('b');
    bench.message(bench.accept(ELSEWHERE), ping('ping', 'b', { currentEpoch: 5 }));
    expect(bench.topology.currentEpoch).toBe(0);
    expect(bench.topology.inboundLink(b.node)).toBe(b.in);
    const again = bench.accept('10.0.0.98');
    bench.message(again, ping('ping', 'b', { currentEpoch: 6 }));
    expect(bench.topology.currentEpoch).toBe(6);
    expect(bench.topology.inboundLink(b.node)).toBe(again);
  });

  it('is believed on a link from elsewhere (NAT) if there is none from its host', () => {
    const bench = new Bench();
    const b = bench.member('b');
    bench.input({ kind: 'linkDown', link: b.in });
    bench.message(bench.accept(ELSEWHERE), ping('ping', 'b', { currentEpoch: 5 }));
    expect(bench.topology.currentEpoch).toBe(5);
    expect(bench.topology.addressOf(b.node).host).toBe('10.0.0.98');
  });

  it('becomes failed even if a stranger speaks in its name', () => {
    const bench = new Bench();
    const b = bench.member('b');
    for (let i = 0; i < 50; i++) {
      bench.run(100);
      bench.message(bench.accept('10.0.0.98'), ping('ping', 'b', { currentEpoch: i }));
    }
    expect(bench.topology.isPfail(b.node)).toBe(true);
    expect(bench.topology.currentEpoch).toBeLessThan(40);
  });

  it('does not lose the messages that it sends before its first answer', () => {
    const bench = new Bench();
    const address = addressOf('10.0.0.98');
    const node = bench.topology.addNode({ id: id('b'), address, createdMs: bench.nowMs });
    const inbound = bench.accept('10.0.0.98');
    bench.message(inbound, {
      kind: 'publish',
      header: header('b'),
      channel: BYTES,
      message: BYTES,
    });
    const connect = bench.run(100).find(({ kind }) => kind === 'connect');
    if (connect?.kind !== 'connect') throw new Error('it is not connected to');
    const hosts = { remoteHost: address.host, localHost: '10.0.0.99' };
    bench.input({ kind: 'linkUp', link: connect.link, ...hosts });
    const effects = bench.message(connect.link, ping('pong', 'b'));
    expect(effects.map(({ kind }) => kind)).toContain('deliver');
    expect(bench.topology.inboundLink(node)).toBe(inbound);
    expect(bench.topology.find(id('x'))).toBe(NO_NODE);
  });
});

it('a wrong proof is answered without another demand, so that the exchange ends', () => {
  const { wires, a } = cluster();
  const demandsAfter = (kind: 'ping' | 'pong', echo: number): boolean[] => {
    const tokens = { pingSentS: 7, port: 0, pongReceivedS: echo, altPort: 0 };
    const proof = entry('b', { ...tokens, flags: NodeFlag.noAddress, host: '', busPort: 1 });
    return wires
      .stranger(a, HOSTS.b)
      .say(ping(kind, 'b', {}, { gossip: [proof] }))
      .flatMap((effect) =>
        effect.kind === 'send' && effect.message.kind === 'pong' ? effect.message.gossip : [],
      )
      .filter(({ node }) => node === id('a'))
      .map(({ busPort }) => busPort === 1);
  };
  expect(demandsAfter('pong', 0)).toEqual([true]);
  expect(demandsAfter('ping', 8)).toEqual([true]);
  expect(demandsAfter('pong', 8)).toEqual([false]);
});

it.each([
  ['marks a primary as failed', {}, true],
  [
    'is dropped if its sender has become a replica',
    { replicaOf: id('c'), flags: NodeFlag.replica },
    false,
  ],
])('a step-down that has waited for the proof of its link %s', (_what, role, isFail) => {
  const bench = new Bench();
  const b = bench.member('b');
  bench.member('c', SlotSet.of(1));
  const proving = { messageFlags: MessageFlag.linkProofs };
  bench.message(b.out, ping('pong', 'b', proving));
  const link = bench.accept('10.0.0.98');
  const [demand] = bench
    .message(link, { kind: 'fail', header: header('b', proving), node: id('b') })
    .flatMap((one) =>
      one.kind === 'send' && one.message.kind === 'pong' ? one.message.gossip : [],
    );
  bench.message(b.out, ping('pong', 'b', { ...proving, ...role }));
  expect(bench.topology.isFail(b.node)).toBe(false);
  const tokens = { pingSentS: 7, port: 0, pongReceivedS: demand.pingSentS, altPort: demand.port };
  const proof = entry('b', { ...tokens, flags: NodeFlag.noAddress, host: '', busPort: 0 });
  bench.message(link, ping('pong', 'b', { ...proving, ...role }, { gossip: [proof] }));
  expect(bench.topology.inboundLink(b.node)).toBe(link);
  expect(bench.topology.isFail(b.node)).toBe(isFail);
});

describe('epochs of members', () => {
  it('grow by 2^24 per second at most, no matter how many messages arrive', () => {
    const bench = new Bench();
    const b = bench.member('b');
    const raise = (): void => {
      for (let i = 0; i < 10; i++) {
        const currentEpoch = bench.topology.currentEpoch + 2 ** 23;
        bench.message(b.in, ping('ping', 'b', { currentEpoch }));
      }
    };
    bench.run(1000);
    raise();
    expect(bench.topology.currentEpoch).toBe(2 ** 24);
    bench.nowMs += 1000;
    raise();
    expect(bench.topology.currentEpoch).toBe(2 ** 25);
  });
});
