import { expect, test } from 'vitest';
import { replicating, set } from '../../test/support/replicating.ts';

test('a writable replica deletes the expired keys of its clients, and none of its primary', () => {
  const { node, client, fromPrimary } = replicating('replica');
  set(node, 'replica-read-only', 'no');
  fromPrimary('SET', 'of-primary', '1', 'PXAT', String(node.nowMs + 10));
  client.run('MSETEX', '2', 'soon', '1', 'kept', '1', 'PX', '10');
  client.run('PERSIST', 'kept');
  client.run('SET', 'later', '1', 'PX', '1000');
  node.nowMs += 11;
  node.processor.tick();
  expect(client.run('DBSIZE')).toBe(':3\r\n');
  expect(client.run('INFO', 'stats')).toMatch(/expired_keys:1\r.*slave_expires_tracked_keys:1\r/s);
});
