// A leader that has written nothing can step down for a copy that lacks its links.

import { expect, it } from 'vitest';
import { durableShard, leaderOf } from '../support/durable-shard.ts';
import { shown } from '../support/operator.ts';
import { VirtualClient } from '../support/virtual-proxy.ts';

const RECEIPTS = 'SLOTMESH.RECEIPTS';

it.each([
  ['DEL absent', [0]],
  ['INCR n', expect.stringMatching(/^-CLUSTERDOWN/)],
])('a former leader answers for a link after %s only if that had no effect', (line, expected) => {
  const scene = durableShard();
  const { cluster } = scene;
  const link = new VirtualClient(cluster, cluster.nodes[0]);
  const ticket = link.call(RECEIPTS, 'OPEN', '30');
  link.call(...line.split(' '));
  link.connection.destroy();
  expect(cluster.call(1, 'CLUSTER', 'FAILOVER')).toBe('OK');
  cluster.advance(3000);
  expect(leaderOf(scene)).toBe(1);
  const asker = new VirtualClient(cluster, cluster.nodes[0]);
  expect(shown(asker.call(RECEIPTS, 'CLOSE', ticket))).toEqual(expected);
});
