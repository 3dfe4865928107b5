// All nodes of a store are killed, and return with their folders at other addresses.

import { NO_LINK } from '@slotmesh/topology';
import { expect, it } from 'vitest';
import type { Site } from '../admin/site.ts';
import { awaitReady, range, running, tableOf, until } from './joined.ts';
import { starve } from './starved.ts';
import { store } from './store.ts';

/** Whether each node has proven links to all others, and suspects none. */
function isConnected(site: Site): boolean {
  return running(site).every((node) => {
    const table = tableOf(site, node);
    const others = [...table.nodes()].filter((one) => one !== table.self);
    return others.every(
      (one) => table.inboundLink(one) !== NO_LINK && !table.isPfail(one) && !table.isFail(one),
    );
  });
}

it("nodes with little CPU find each other at each other's addresses", () => {
  const { site } = store(3);
  const { nodes } = site.servers;
  site.kill(...range(9));
  const folders = nodes.map(({ disk }) => [...disk.files]);
  for (const [i, { disk }] of nodes.entries()) {
    disk.files.clear();
    for (const [path, bytes] of folders[(i + 8) % 9]) disk.files.set(path, bytes);
  }
  starve(site, 100);
  site.start(...range(9));
  until(site, () => isConnected(site), 45_000);
  awaitReady(site, ...range(9));
});

it('nodes find each other at new ports if their list names them', () => {
  const { site } = store();
  site.kill(...range(3));
  // An entry of the list without a port means the node's own port.
  for (const node of site.servers.nodes) node.configure({ port: '7000', 'cluster-port': '17000' });
  site.start(...range(3));
  until(site, () => isConnected(site), 20_000);
  const table = tableOf(site, 0);
  expect([...table.nodes()].map((node) => table.addressOf(node).port)).toEqual([7000, 7000, 7000]);
});
