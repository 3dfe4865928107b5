// A pipeline keeps its order across all keys while the primary changes.

import { ReplyError } from '@slotmesh/resp';
import { expect, it } from 'vitest';
import { oneShard } from '../support/single-shard.ts';

/** Each write returns its place in the order of execution, whatever its key is. */
const COUNTED = "redis.call('SET', KEYS[1], 1) return redis.call('INCR', 'count')";

it.each([0, 1, 2, 3])(
  'writes to many slots, and reads without keys, with a delay of %i ms',
  (delayMs) => {
    const scene = oneShard('ON');
    const { cluster } = scene;
    const client = scene.connect();
    client.call('SET', 'count', '0');
    cluster.setDelay(0, delayMs);
    const expected: unknown[] = [];
    let count = 0;
    for (let step = 0; step < 300; step++) {
      if (step === 20) cluster.call(1, 'CLUSTER', 'FAILOVER');
      for (let i = 0; i < 3; i++) {
        client.send('EVAL', COUNTED, '1', `key${count}`);
        expected.push(++count);
      }
      if (delayMs % 2 === 1) {
        client.send('EVAL_RO', "return redis.call('DBSIZE')", '0');
        expected.push(count + 1);
      }
      cluster.advance(2);
    }
    expect(expected.map(() => client.next())).toEqual(expected);
    expect(scene.ownerOf('count')).toBe(1);
  },
);

it('writes that wait for the successor of a dead primary', () => {
  const scene = oneShard('ON');
  const { cluster } = scene;
  const client = scene.connect();
  client.call('SET', 'count', '0');
  cluster.advance(100);
  cluster.nodes[0].kill();
  cluster.advance(10);
  const places = Array.from({ length: 100 }, (_, i) => i + 1);
  for (const place of places) {
    client.send('EVAL', COUNTED, '1', `key${place}`);
    cluster.advance(7);
  }
  cluster.call(2, 'CLUSTER', 'FAILOVER', 'TAKEOVER');
  expect(places.map(() => client.next())).toEqual(places);
  expect(client.call('RENAME', 'key1', 'key2')).not.toBeInstanceOf(ReplyError);
});
