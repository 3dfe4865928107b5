// Blocked clients of a primary that becomes a replica.

import { MemoryCluster } from '@slotmesh/memory-host';
import { expect, it } from 'vitest';
import { keyOf } from '../support/moving.ts';
import { Talk } from '../support/talk.ts';

const [PRIMARY, REPLICA] = [0, 3];
const [LIST, STREAM] = [keyOf(0, 0), keyOf(0, 1)];

it('are sent to the new primary, except readers that accept a replica', () => {
  const cluster = new MemoryCluster({ replicas: 1 });
  const [popper, reader, anywhere] = [0, 1, 2].map(() => new Talk(cluster, PRIMARY));
  const read = `XREAD BLOCK 0 STREAMS ${STREAM} 0`;
  popper.say('READONLY', `BLPOP ${LIST} 0`, 'PING');
  reader.say(read);
  anywhere.say('READONLY', read);

  cluster.call(REPLICA, 'CLUSTER', 'FAILOVER');
  const { address, port } = cluster.nodes[REPLICA];
  const moved = `-MOVED 0 ${address}:${port}`;
  expect(popper.hear(2000)).toEqual([moved, 'PONG']);
  expect(reader.hear(0)).toEqual([moved]);
  expect(anywhere.hear(0)).toEqual([]);

  cluster.call(REPLICA, 'XADD', STREAM, '1-1', 'f', 'v');
  expect(anywhere.hear(100)).toEqual([[[STREAM, [['1-1', ['f', 'v']]]]]]);
});
