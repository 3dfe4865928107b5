// A replica may be elected only with data of its primary's shard. The stamp in the id of its history shows whose data it has.

import { stampedId } from '@slotmesh/replication/internal';
import { Topology } from '@slotmesh/topology';
import { expect, it } from 'vitest';
import { hasHistoryOf } from '../../src/features/copies/shard-history.ts';

const [RANDOM, OWN_SHARD, GONE_SHARD] = ['f', 'a', 'b'].map((digit) => digit.repeat(40));

it.each([
  ["the primary's shard", stampedId(RANDOM, OWN_SHARD, 0), true],
  ['a shard that no longer exists', stampedId(RANDOM, GONE_SHARD, 0), false],
  ['a server that stamps no history', RANDOM, null],
])('recognizes a history of %s', (_, historyId, verdict) => {
  const address = { host: '10.0.0.1', port: 6379, altPort: 0, busPort: 16_379 };
  const topology = new Topology({ id: RANDOM, address, createdMs: 0, shardId: OWN_SHARD });
  expect(hasHistoryOf(topology, topology.self, { historyId, offset: 10 })).toBe(verdict);
});
