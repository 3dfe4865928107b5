import { expect, test, vi } from 'vitest';
import { TestNode } from '../../../test/support/test-node.ts';

test('INFO counts many clients without visiting them', () => {
  const node = new TestNode();
  const [asking, ...others] = Array.from({ length: 300 }, () => node.connect());
  for (const client of others.slice(0, 4)) client.run('SUBSCRIBE', 'a', 'b');
  others[0].run('UNSUBSCRIBE', 'a');
  others[1].run('UNSUBSCRIBE');
  node.processor.disconnect(others[2].session);
  const visits = vi.spyOn(node.processor.clients, Symbol.iterator);
  expect(asking.run('INFO')).toMatch(/connected_clients:299\r.*pubsub_clients:2\r/s);
  expect(visits).not.toHaveBeenCalled();
});
