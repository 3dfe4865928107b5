// Commands that only report on the server are sent again when their node fails.

import { ReplyError } from '@slotmesh/resp';
import { expect, it } from 'vitest';
import { durableShard } from './support/durable-shard.ts';
import { shown } from './support/operator.ts';

it('reports that a dying primary has not answered go to its successor', () => {
  const scene = durableShard();
  const lines = ['ACL LIST', 'ACL USERS', 'ACL GENPASS', 'ACL DRYRUN default GET a', 'OBJECT HELP'];
  const clients = lines.map(() => scene.connect());
  for (const client of clients) client.call('DBSIZE');
  scene.cluster.nodes[0].pause();
  for (const [i, line] of lines.entries()) clients[i].send(...line.split(' '));
  scene.cluster.advance(50);
  scene.cluster.nodes[0].kill();
  const replies = clients.map((client) => client.next());
  expect(replies.filter((reply) => reply instanceof ReplyError).map(shown)).toEqual([]);
  expect(replies[1]).toEqual(['default']);
});
