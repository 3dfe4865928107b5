// The end of the exemption `empty-start`, with a leader and a link that are made up.

import { expect, test } from 'vitest';
import { PROXIES } from '../src/applications/proxy.ts';
import { Outages } from '../src/recommended-runs/one-server/outages.ts';

/** A cache starts empty at 0 ms, and answers all probes. A proxy has a link to a dead process until `linkEndMs`. */
function afterEmptyStart(linkEndMs: number): Outages {
  const machine = { record: { term: 2, slots: new Set([0]) }, isLeading: true };
  const topology = { self: 0, ownerOf: () => 0 };
  const server = { cluster: { topology, durable: { machine } } };
  const send = (_: unknown, answer: (reply: number) => void): void => answer(0);
  const leader = { isUp: true, server, topology, send } as never;
  const peer = { handler: {}, process: { isOver: true } };
  const sockets = new Set([{ isOpener: true, localAddress: PROXIES[1].host, peer }]);
  const network = { sockets: { sockets } };
  const world = { nowMs: 0, nodes: [leader], options: { cache: true }, network };
  const outages = new Outages({ slots: [0], world } as never);
  const probes: (() => void)[] = [];
  outages.watch({ repeat: (_: unknown, probe: () => void) => probes.push(probe) } as never);
  outages.deleting(leader, 'all');
  outages.noted('chosen', '', leader);
  for (; world.nowMs <= 8000; world.nowMs += 500) {
    if (world.nowMs >= linkEndMs) sockets.clear();
    probes[0]();
  }
  return outages;
}

test.each([
  ['ends a dead link between two probes', 4130, 4100, 'empty-start'],
  ['follows the next probe', 4130, 4501, null],
  ['meets no dead link, at a shard that has served for 2 seconds', 0, 2500, null],
])('the exemption of a write that %s', (_name, linkEndMs, sentMs, exemption) => {
  expect(afterEmptyStart(linkEndMs).failedPremise(0, sentMs)).toBe(exemption);
});
