import { describe, expect, test } from 'vitest';
import { TestNode } from '../../../test/support/test-node.ts';

const DONE = '*1\r\n+PONG\r\n';
const ABORTED = '*-1\r\n';

/** Replies of redis-server 7.0.15 with DEBUG SET-ACTIVE-EXPIRE 0. */
describe('EXEC after WATCH of a key that has expired', () => {
  const exec = (expires: 'before' | 'after', ...change: string[]): string => {
    const node = new TestNode();
    const client = node.connect();
    client.run('SET', 'key', 'value', 'PX', '1');
    if (expires === 'before') node.nowMs += 2;
    client.run('WATCH', 'key');
    node.nowMs += 2;
    client.run(...change);
    client.run('MULTI');
    client.run('PING');
    return client.run('EXEC');
  };

  test.each([['EXISTS', 'key'], ['DEL', 'key'], ['SWAPDB', '0', '1'], ['FLUSHALL']])(
    'runs if the key had expired before, also after %s',
    (...change) => {
      expect(exec('before', ...change)).toBe(DONE);
      expect(exec('after', ...change)).toBe(ABORTED);
    },
  );

  test('is aborted if the key has been created again', () => {
    expect(exec('before', 'SET', 'key', 'new')).toBe(ABORTED);
  });
});

describe('EXEC after WATCH of a hash with expired fields that are not deleted yet', () => {
  test.each([
    [0, 5, DONE],
    [0, 15, ABORTED],
    [15, 18, DONE],
    [15, 25, ABORTED],
  ])('with WATCH at %d ms and EXEC at %d ms', (watchMs, execMs, reply) => {
    const node = new TestNode();
    const client = node.connect();
    client.run('HSET', 'key', 'stays', 'v');
    client.run('HSETEX', 'key', 'PX', '10', 'FIELDS', '1', 'a', 'v');
    client.run('HSETEX', 'key', 'PX', '20', 'FIELDS', '1', 'b', 'v');
    node.nowMs += watchMs;
    client.run('WATCH', 'key');
    node.nowMs += execMs - watchMs;
    client.run('MULTI');
    client.run('PING');
    expect(client.run('EXEC')).toBe(reply);
  });
});
