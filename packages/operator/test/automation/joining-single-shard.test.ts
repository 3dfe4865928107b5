// Calls across slots at a node that joins. A proxy may still take its address for that of the primary.

import { expect, it } from 'vitest';
import { joined, primaries, tableOf } from './joined.ts';

it('a node that joins a single shard redirects before it has learned the mode', () => {
  const site = joined(1, 2, { 'slotmesh-single-shard': 'yes' }, 1);
  const isOn = () => String(site.call(3, 'INFO', 'slotmesh')).includes('single_shard:1');
  site.start(3);
  // The messages with the mode are late.
  site.servers.nodes[3].server.cluster.singleShard.receive = () => undefined;
  const knowsOwner = () => tableOf(site, 3).census.voters === 1;
  site.servers.time.advanceUntil(knowsOwner, 20_000);
  expect([knowsOwner(), isOn()]).toEqual([true, false]);
  const { host, port } = site.address(primaries(site)[0]);
  expect(site.call(3, 'MSET', 'a', '1', 'b', '2')).toBe(`-MOVED 15495 ${host}:${port}`);
});

it('without the mode, the primary and its replicas refuse', () => {
  const site = joined(1, 2);
  for (const node of [0, 1, 2]) expect(site.call(node, 'MGET', 'a', 'b')).toMatch(/^-CROSSSLOT /);
});
