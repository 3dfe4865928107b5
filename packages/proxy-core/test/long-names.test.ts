// V8 hashes a text above 16,383 characters by its length. So the proxy must keep no such name in a native Map or Set.

import { expect, it } from 'vitest';
import { mapWorkOf } from '../../../scripts/testing/map-work.ts';
import { shown } from './support/operator.ts';
import { last, oneShard } from './support/single-shard.ts';
import { VirtualProxy } from './support/virtual-proxy.ts';

const NAMES = Array.from({ length: 6 }, (_, i) => `${i}`.padStart(17_000, 'q'));

it.each(['', ` BCAST PREFIX ${NAMES[2]} PREFIX ${NAMES[3]}`])('tracks long keys: %#', (options) => {
  const scene = oneShard('ON');
  const client = scene.connect();
  const work = mapWorkOf(() => {
    last(client, 'HELLO 3', `CLIENT TRACKING ON${options}`, ...NAMES.map((name) => `GET ${name}`));
    scene.cluster.call(0, 'SET', NAMES[3], '1');
    scene.cluster.advance(20);
  });
  expect(client.received.map(shown)).toMatchObject([{ items: ['invalidate', [NAMES[3]]] }]);
  expect(work.slowSearches).toBe(0);
});

it('merges the long channels of several shards', () => {
  const scene = new VirtualProxy();
  for (const name of NAMES) last(scene.connect(), `SSUBSCRIBE ${name}`);
  const client = scene.connect();
  const work = mapWorkOf(() => {
    expect((last(client, 'PUBSUB SHARDCHANNELS') as string[]).sort()).toEqual(NAMES);
  });
  expect(work.slowSearches).toBe(0);
});
