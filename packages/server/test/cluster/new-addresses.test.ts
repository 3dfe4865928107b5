// Nodes that come back at other addresses, under the same host names.

import { expect, it } from 'vitest';
import { Machines, NODE_TIMEOUT_MS } from '../support/machines.ts';
import { keyOf } from '../support/moving.ts';

const NODES = [0, 1, 2, 3];
const PRIMARIES = 2;
const KEYS = [keyOf(0, 0), keyOf(16_383, 0)];
const original = (i: number) => `10.0.0.${i}`;

function cluster(): Machines {
  const machines = new Machines(
    NODES.map((i) => `cluster-announce-hostname node-${i}`),
    PRIMARIES,
  );
  for (const i of NODES) machines.dns.set(`node-${i}`, original(i));
  for (const [i, key] of KEYS.entries()) expect(machines.call(i, `INCR ${key}`)).toBe(1);
  machines.time.advance(100);
  return machines;
}

/** `node-N ADDRESS` for each line of CLUSTER NODES that has no fault. */
function view(machines: Machines, i: number): string[] {
  const lines = String(machines.call(i, 'CLUSTER NODES'));
  const sound = lines.matchAll(
    /^\w+ (.*):6379@16379,(node-\d)\S* [a-z,]*(master|slave) .* connected/gm,
  );
  return [...sound].map(([, address, name]) => `${name} ${address}`).sort();
}

function expectHealed(machines: Machines, addressOf: (i: number) => string): void {
  const expected = NODES.map((i) => `node-${i} ${addressOf(i)}`);
  for (const i of NODES) {
    expect(view(machines, i)).toEqual(expected);
    // Inbound links are listed only when they are proven.
    expect(machines.call(i, 'CLUSTER LINKS')).toHaveLength(2 * (NODES.length - 1));
  }
  for (const [i, key] of KEYS.entries()) {
    expect(machines.call(i, `INCR ${key}`)).toBe(2);
    expect(machines.call(i, 'WAIT 1 1000')).toBe(1);
    expect(machines.call(PRIMARIES + i, 'ROLE')).toContain(addressOf(i));
  }
}

it.each([
  ['new addresses', (i: number) => `10.0.1.${i}`],
  ['the addresses of each other', (i: number) => original((i + 1) % NODES.length)],
  ['two swapped and two new addresses', (i: number) => (i < 2 ? original(1 - i) : `10.0.1.${i}`)],
])('heals when all nodes come back with %s', (_, addressOf) => {
  const machines = cluster();
  for (const i of NODES) machines.stop(i);
  for (const i of NODES) machines.dns.set(`node-${i}`, addressOf(i));
  for (const i of NODES) machines.start(i, addressOf(i));
  machines.time.advance(3 * NODE_TIMEOUT_MS);
  expectHealed(machines, addressOf);
  machines.queries.length = 0;
  machines.time.advance(NODE_TIMEOUT_MS);
  expect(machines.queries).toEqual([]);
});

it('heals after the names were missing or wrong for a while, and after one more restart meanwhile', () => {
  const machines = cluster();
  const last = (i: number) => `10.0.2.${i}`;
  for (const i of NODES) machines.stop(i);
  for (const i of NODES) machines.start(i, original((i + 1) % NODES.length));
  machines.time.advance(NODE_TIMEOUT_MS / 20);
  for (const i of NODES) machines.stop(i);
  machines.dns.set('node-0', last(1)).set('node-1', last(0)).delete('node-2');
  for (const i of NODES) machines.start(i, last(i));
  machines.time.advance(3 * NODE_TIMEOUT_MS);
  for (const i of NODES) machines.dns.set(`node-${i}`, last(i));
  machines.time.advance(5 * NODE_TIMEOUT_MS);
  expectHealed(machines, last);
});

it('keeps the address of a node whose name leads to another node', () => {
  const machines = cluster();
  machines.dns.set('node-3', original(0));
  machines.stop(3);
  machines.time.advance(3 * NODE_TIMEOUT_MS);
  expect(new Set(machines.queries)).toEqual(new Set(['node-3']));
  for (const i of [0, 1, 2]) {
    expect(machines.call(i, 'CLUSTER NODES')).toMatch(/ 10.0.0.3:6379@16379,node-3\S* slave,fail /);
  }
  machines.start(3, original(3));
  machines.time.advance(2 * NODE_TIMEOUT_MS);
  expectHealed(machines, original);
});

it('changes no data at a replica that starts without the address of its primary, until it is promoted', () => {
  const machines = new Machines(['', ''], 1);
  machines.call(0, 'SET a 1 EX 30');
  machines.time.advance(100);
  machines.call(1, 'SAVE');
  for (const i of [0, 1]) machines.stop(i);
  // The replica finds itself at the address of its primary, and drops that address.
  machines.start(1, original(0));
  machines.time.advance(NODE_TIMEOUT_MS);
  machines.stop(1);
  machines.start(1, original(1));
  machines.time.advance(40_000);
  expect(machines.call(1, 'CLUSTER NODES')).toContain('noaddr');
  expect(machines.call(1, 'DBSIZE')).toBe(1);
  expect(machines.call(1, 'CLUSTER FAILOVER TAKEOVER')).toBe('OK');
  machines.time.advance(1000);
  expect(machines.call(1, 'DBSIZE')).toBe(0);
});

it.each([
  ['no host names', ''],
  ['a host name that does not resolve', 'cluster-announce-hostname missing'],
])('heals when the only two nodes swap their addresses, with %s', (_, directive) => {
  const machines = new Machines([directive, directive], 2);
  for (const i of [0, 1]) machines.stop(i);
  for (const i of [0, 1]) machines.start(i, original(1 - i));
  machines.time.advance(5 * NODE_TIMEOUT_MS);
  for (const [i, key] of KEYS.entries()) {
    expect(machines.call(i, `INCR ${key}`)).toBe(1);
    expect(machines.call(i, 'CLUSTER NODES')).toContain(`${original(i)}:6379`);
  }
});

it('heals when two nodes restart after each has dropped the address of the other', () => {
  const machines = new Machines(['', ''], 2);
  for (const i of [0, 1]) machines.stop(i);
  for (const i of [0, 1]) {
    machines.start(i, original(1 - i));
    machines.time.advance(NODE_TIMEOUT_MS);
    expect(machines.call(i, 'CLUSTER NODES')).toContain('noaddr');
    machines.stop(i);
  }
  for (const i of [0, 1]) machines.start(i, original(1 - i));
  machines.time.advance(5 * NODE_TIMEOUT_MS);
  for (const [i, key] of KEYS.entries()) expect(machines.call(i, `INCR ${key}`)).toBe(1);
});
