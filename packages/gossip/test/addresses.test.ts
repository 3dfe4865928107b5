// An address changes only when the member has answered there.

import { NodeFlag } from '@slotmesh/cluster-bus';
import { type LinkId, type NodeAddress, StatusBit } from '@slotmesh/topology';
import { describe, expect, it } from 'vitest';
import type { GossipEffect } from '../src/index.ts';
import { CANDIDATES_MAX } from '../src/state/limits.ts';
import { Bench, entry, id, OPTIONS, ping, START_MS } from './support.ts';
import { addressOf, Process, Wires } from './wires.ts';

const TIMEOUT_MS = OPTIONS.nodeTimeoutMs;
/** Where `Bench.member` puts b. */
const KNOWN = '10.0.0.98';
const OTHER = '10.7.7.7';

type Connect = Extract<GossipEffect, { kind: 'connect' }>;
type Member = ReturnType<Bench['member']>;

function connectsTo(effects: readonly GossipEffect[], host: string): Connect[] {
  return effects.filter(
    (one): one is Connect => one.kind === 'connect' && one.address.host === host,
  );
}

/** Waits for the next attempt to connect to `host`, and accepts it at `remoteHost`. */
function accept(bench: Bench, host: string, remoteHost = host): LinkId {
  for (let ms = 0; ms < 2 * TIMEOUT_MS; ms += 100) {
    const [connect] = connectsTo(bench.run(100), host);
    if (connect === undefined) continue;
    bench.input({ kind: 'linkUp', link: connect.link, remoteHost, localHost: '10.0.0.99' });
    return connect.link;
  }
  throw new Error(`${host} is not tried`);
}

function setUp(): { bench: Bench; a: Member; b: Member; address(): NodeAddress } {
  const bench = new Bench({ noRandomPing: true, lease: false });
  const [a, b] = [bench.member('a'), bench.member('b')];
  return { bench, a, b, address: () => bench.topology.addressOf(b.node) };
}

const gossipOf =
  (fields: object) =>
  (bench: Bench, a: Member): unknown =>
    bench.message(
      a.in,
      ping('ping', 'a', {}, { gossip: [entry('b', { host: OTHER, ...fields })] }),
    );

describe.each<[string, (bench: Bench, a: Member) => unknown]>([
  ['a claim', (bench) => bench.message(bench.accept(OTHER), ping('ping', 'b'))],
  ['gossip', gossipOf({})],
  ['gossip about a failed node', gossipOf({ flags: NodeFlag.primary | NodeFlag.fail })],
  ['gossip of a node that has not heard the member', gossipOf({ pongReceivedS: 0 })],
  ['a former address', ({ topology }) => (topology.formerAddresses = [addressOf(OTHER)])],
])('%s', (_, suggest) => {
  function whileMissing(): ReturnType<typeof setUp> & { link: LinkId } {
    const parts = setUp();
    const { bench, a, b } = parts;
    bench.input({ kind: 'linkDown', link: b.out });
    bench.run(TIMEOUT_MS / 4 + 100);
    suggest(bench, a);
    return { ...parts, link: accept(bench, OTHER) };
  }

  it('moves a missing member with its PONG, and not before', () => {
    const { bench, link, address } = whileMissing();
    expect(address().host).toBe(KNOWN);
    expect(bench.message(link, ping('pong', 'b'))).toContainEqual({ kind: 'disconnect', link });
    expect(address().host).toBe(OTHER);
    expect(connectsTo(bench.run(100), OTHER)).toHaveLength(1);
  });

  it.each([
    ['an unknown node answers', ping('pong', 'x')],
    ['this node answers', ping('pong', 'm')],
    ['the message is no answer', ping('ping', 'b')],
    ['the answer names a third host', ping('pong', 'b', { host: '10.8.8.8' })],
    ['the answer names another bus port', ping('pong', 'b', { busPort: 17001 })],
  ])('changes nothing if %s', (_what, message) => {
    const { bench, b, link, address } = whileMissing();
    expect(bench.message(link, message)).toContainEqual({ kind: 'disconnect', link });
    bench.run(2 * TIMEOUT_MS);
    expect(address()).toEqual(addressOf(KNOWN));
    expect(bench.topology.hasStatus(b.node, StatusBit.noAddress)).toBe(false);
  });

  it('changes nothing if the member has answered at its known address meanwhile', () => {
    const { bench, b, link, address } = whileMissing();
    bench.topology.setPingSent(b.node, 0);
    bench.message(link, ping('pong', 'b'));
    expect(address().host).toBe(KNOWN);
  });

  it('is not tried while the member answers', () => {
    const { bench, a } = setUp();
    suggest(bench, a);
    expect(connectsTo(bench.run(TIMEOUT_MS / 2), OTHER)).toEqual([]);
  });
});

it('a host name gives a candidate, which is tried after the known address', () => {
  const { bench, b, address } = setUp();
  const extensions = [{ kind: 'hostname' as const, hostname: 'b.example' }];
  bench.message(b.in, ping('ping', 'b', {}, { extensions }));
  bench.input({ kind: 'linkDown', link: b.out });
  bench.message(accept(bench, 'b.example', OTHER), ping('pong', 'b'));
  const next = bench.run(100);
  expect([connectsTo(next, KNOWN).length, connectsTo(next, OTHER).length]).toEqual([1, 0]);
  expect(address().host).toBe(KNOWN);
  bench.message(accept(bench, OTHER), ping('pong', 'b'));
  expect(address().host).toBe(OTHER);
});

describe('a member that announces another address on its own link', () => {
  it('keeps its host until it has answered at the new one', () => {
    const { bench, b, address } = setUp();
    bench.message(b.in, ping('ping', 'b', { host: OTHER }));
    const link = accept(bench, OTHER);
    expect(address().host).toBe(KNOWN);
    bench.message(link, ping('pong', 'b', { host: OTHER }));
    expect(address().host).toBe(OTHER);
    expect(bench.topology.inboundLink(b.node)).toBe(b.in);
  });

  it('can confirm new ports at its known address', () => {
    const { bench, b, address } = setUp();
    const ports = { port: 7001, busPort: 17001 };
    bench.message(b.in, ping('ping', 'b', ports));
    const connects = connectsTo(bench.run(100), KNOWN);
    expect(connects.map((one) => one.address.busPort)).toEqual([17001, 17000]);
    const { link } = connects[1];
    bench.input({ kind: 'linkUp', link, remoteHost: KNOWN, localHost: '10.0.0.99' });
    expect(address()).toEqual(addressOf(KNOWN));
    bench.message(link, ping('pong', 'b', ports));
    expect(address()).toMatchObject(ports);
  });
});

it('many claims leave a bounded list with the latest ones, which ends by itself', () => {
  const { bench, b } = setUp();
  const link = bench.accept(OTHER);
  for (let i = 0; i < 200; i++) {
    bench.nowMs++;
    bench.message(link, ping('ping', 'b', { host: `10.9.0.${i}` }));
  }
  bench.input({ kind: 'linkDown', link: b.out });
  const tried = (forMs: number): string[] =>
    bench
      .run(forMs)
      .flatMap((one) => (one.kind === 'connect' ? [one.address.host] : []))
      .filter((host) => host.startsWith('10.9.'));
  const hosts = new Set(tried(3 * TIMEOUT_MS));
  expect(hosts.size).toBe(CANDIDATES_MAX);
  expect(hosts).toContain('10.9.0.199');
  expect(tried(3 * TIMEOUT_MS)).toEqual([]);
});

describe('a knows b and c', () => {
  const HOSTS = { a: '10.0.0.1', b: '10.0.0.2', c: '10.0.0.3' };

  function cluster() {
    const wires = new Wires();
    const stop = (host: string): void => {
      const index = wires.processes.findIndex((one) => one.host === host);
      wires.processes.splice(index, 1);
    };
    const start = (letter: string, host: string, ...known: (keyof typeof HOSTS)[]): Process => {
      const process = new Process(
        host,
        wires.nowMs - START_MS + letter.charCodeAt(0),
        wires.nowMs,
        letter,
      );
      for (const other of known) process.knows(other, HOSTS[other], wires.nowMs);
      wires.processes.push(process);
      return process;
    };
    const a = start('a', HOSTS.a, 'b', 'c');
    start('b', HOSTS.b, 'a');
    start('c', HOSTS.c, 'a');
    wires.run(3000);
    const { topology } = a.gossip;
    const hostOf = (letter: string): string => topology.addressOf(topology.find(id(letter))).host;
    return { wires, a, start, stop, hostOf };
  }

  it('finds a member without an address where another member was two moves ago', () => {
    const { wires, start, stop, hostOf } = cluster();
    stop(HOSTS.b);
    start('b', OTHER, 'a');
    wires.run(2 * TIMEOUT_MS);
    expect(hostOf('b')).toBe(OTHER);
    for (const host of [OTHER, HOSTS.c]) stop(host);
    start('b', HOSTS.c, 'a');
    // c has lost all addresses, so it cannot call.
    start('c', HOSTS.b);
    wires.run(4 * TIMEOUT_MS);
    expect([hostOf('b'), hostOf('c')]).toEqual([HOSTS.c, HOSTS.b]);
  });

  it("keeps the address of a silent member after a false claim of another member's address", () => {
    const { wires, a, stop, hostOf } = cluster();
    stop(HOSTS.b);
    wires.run(TIMEOUT_MS);
    wires.stranger(a, OTHER).say(ping('ping', 'b', { host: HOSTS.c }));
    wires.run(2 * TIMEOUT_MS);
    // A cache takes a lost address for a sign that the member was replaced.
    expect(a.notices.map(({ kind }) => kind)).not.toContain('addressLost');
    expect([hostOf('b'), hostOf('c')]).toEqual([HOSTS.b, HOSTS.c]);
  });

  it('reaches a member that cannot call after a false claim of an address where nothing answers', () => {
    const { wires, a, start, stop, hostOf } = cluster();
    // The gossip of c would tell the right address.
    for (const host of [HOSTS.b, HOSTS.c]) stop(host);
    wires.run(TIMEOUT_MS);
    wires.stranger(a, OTHER).say(ping('ping', 'b'));
    wires.run(2 * TIMEOUT_MS);
    start('b', HOSTS.b);
    const startMs = wires.nowMs;
    wires.run(8 * TIMEOUT_MS);
    const { topology } = a.gossip;
    expect(hostOf('b')).toBe(HOSTS.b);
    expect(topology.dataReceivedMs(topology.find(id('b')))).toBeGreaterThan(startMs);
  });
});
