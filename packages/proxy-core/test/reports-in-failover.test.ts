// Commands that only report on the server are sent again when their node fails.

import { ReplyError } from '@slotmesh/resp';
import { expect, it } from 'vitest';
import { shown } from './support/operator.ts';
import { VirtualProxy } from './support/virtual-proxy.ts';

it('reports that a dying primary has not answered go to its successor', () => {
  // A durable shard would also repeat them as writes without receipts.
  const scene = new VirtualProxy();
  const lines = ['ACL LIST', 'ACL USERS', 'ACL GENPASS', 'ACL DRYRUN default GET a', 'OBJECT HELP'];
  // Commands without keys go to different primaries for different clients.
  const clients = lines.map(() => [0, 1, 2].map(() => scene.connect()));
  // A new link holds back its first write until the node has answered whether it keeps receipts.
  for (const key of ['a', 'b', 'c']) clients[0][0].call('SET', key, '1');
  for (const node of [0, 1, 2]) scene.cluster.nodes[node].pause();
  for (const [i, line] of lines.entries())
    for (const one of clients[i]) one.send(...line.split(' '));
  scene.cluster.advance(50);
  for (const node of [1, 2]) scene.cluster.nodes[node].resume();
  scene.cluster.nodes[0].kill();
  const replies = clients.flat().map((client) => client.next());
  expect(replies.filter((reply) => reply instanceof ReplyError).map(shown)).toEqual([]);
  expect(replies[3]).toEqual(['default']);
});
