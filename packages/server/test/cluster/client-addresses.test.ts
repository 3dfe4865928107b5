// Addresses that nodes announce for clients, and their zones.

import { expect, it } from 'vitest';
import { Machines } from '../support/machines.ts';
import { keyOf } from '../support/moving.ts';

const ANNOUNCED = `cluster-announce-client-ipv4 192.0.2.1
cluster-announce-client-ipv6 2001:db8::1
cluster-announce-client-port 7777
availability-zone "West Europe"`;
const READ = `GET ${keyOf(0, 0)}`;

it('shows them to clients, while replicas use the address of the node', () => {
  const machines = new Machines([ANNOUNCED, '', ''], 2);
  expect(machines.call(1, READ)).toBe('-MOVED 0 192.0.2.1:7777');
  expect(machines.call(1, 'CLUSTER NODES')).toContain(' 192.0.2.1:7777@16379 ');
  expect(machines.call(2, 'ROLE')).toEqual([
    'slave',
    '10.0.0.0',
    6379,
    'connected',
    expect.anything(),
  ]);
  expect(machines.call(0, 'INFO server')).toContain('availability_zone:West Europe\r\n');
  expect((machines.call(0, 'HELLO') as unknown[]).slice(-2)).toEqual([
    'availability_zone',
    'West Europe',
  ]);

  machines.call(0, ['CONFIG', 'SET', 'cluster-announce-client-ipv4', '']);
  machines.time.advance(100);
  expect(machines.call(1, READ)).toBe('-MOVED 0 10.0.0.0:7777');
});

it.each([0, 1])('keeps them at every moment of a restart of node %i', (i) => {
  const machines = new Machines([ANNOUNCED, ''], 2);
  machines.stop(i);
  machines.start(i, `10.0.0.${i}`);
  const { topology } = machines.server(1).cluster!;
  const zoneOfSlot = () => topology.labelsOf(topology.ownerOf(0)).availabilityZone;
  machines.time.advanceUntil(() => zoneOfSlot() !== 'West Europe', 10_000);
  expect(zoneOfSlot()).toBe('West Europe');
  expect(machines.call(1, READ)).toBe('-MOVED 0 192.0.2.1:7777');
});

it.each([
  ['cluster-announce-client-ipv4', '::1', 'Invalid IPv4 address'],
  ['cluster-announce-client-ipv6', '10.0.0.1', 'Invalid IPv6 address'],
  ['availability-zone', 'x'.repeat(256), 'at most 255 characters'],
])('refuses a wrong %s', (name, value, reason) => {
  expect(new Machines([''], 1).call(0, ['CONFIG', 'SET', name, value])).toContain(reason);
});
