// V8 hashes a text above 16,383 characters by its length. So the proxy must keep no such name in a native Map or Set.

import { keySlot } from '@slotmesh/crc16-slots';
import { expect, it } from 'vitest';
import { mapWorkOf } from '../../../scripts/testing/map-work.ts';
import { DurableScene, heard } from './support/durable-messages.ts';
import { shown } from './support/operator.ts';
import { last, oneShard } from './support/single-shard.ts';
import { VirtualProxy } from './support/virtual-proxy.ts';

const NAMES = Array.from({ length: 6 }, (_, i) => `${i}`.padStart(17_000, 'q'));
const OF_ONE_SLOT = NAMES.map((name) => `{a}${name}`);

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

it('watches long keys', () => {
  const scene = new VirtualProxy();
  const [client, writer] = [scene.connect(), scene.connect()];
  const work = mapWorkOf(() => {
    const transaction = ['MULTI', `SET ${OF_ONE_SLOT[0]} 1`, 'EXEC'];
    expect(last(client, `WATCH ${OF_ONE_SLOT.join(' ')}`, ...transaction)).toEqual(['OK']);
    client.call('WATCH', ...OF_ONE_SLOT);
    writer.call('SET', OF_ONE_SLOT[3], '1');
    expect(last(client, ...transaction)).toBe(null);
  });
  expect(work.slowSearches).toBe(0);
});

it('waits for lists with long names in several slots', () => {
  const scene = new VirtualProxy({ crossSlot: true });
  const [worker, producer] = [scene.connect(), scene.connect()];
  const work = mapWorkOf(() => {
    worker.send('BLPOP', ...NAMES, '0');
    scene.cluster.advance(1000);
    producer.call('LPUSH', NAMES[3], 'job');
    expect(shown(worker.next())).toEqual([NAMES[3], 'job']);
  });
  expect(work.slowSearches).toBe(0);
});

it.each([
  ['SUBSCRIBE', 'PUBLISH', 'UNSUBSCRIBE'],
  ['PSUBSCRIBE', 'PUBLISH', 'PUNSUBSCRIBE'],
  ['SSUBSCRIBE', 'SPUBLISH', 'SUNSUBSCRIBE'],
])('keeps the long names of %s through a failover', (subscribe, publish, unsubscribe) => {
  const scene = new DurableScene();
  const work = mapWorkOf(() => {
    const subscriber = scene.subscriber(...OF_ONE_SLOT.map((name) => `${subscribe} ${name}`));
    const resume = scene.pauseProxy();
    scene.cluster.nodes[0].kill();
    scene.cluster.call(scene.leader(2), publish, OF_ONE_SLOT[3], 'missed');
    resume();
    expect(heard(subscriber)).toEqual(['missed']);
    subscriber.received.length = 0;
    subscriber.send(unsubscribe);
    scene.cluster.advance(100);
    expect(subscriber.received).toHaveLength(OF_ONE_SLOT.length);
  });
  expect(work.slowSearches).toBe(0);
});

it('follows long shard channels to the target of a move', () => {
  const scene = new DurableScene({ primaries: 3 });
  const { cluster } = scene;
  const slot = String(keySlot('a'));
  const work = mapWorkOf(() => {
    const subscriber = scene.subscriber(...OF_ONE_SLOT.map((name) => `SSUBSCRIBE ${name}`));
    const target = cluster.call(0, 'CLUSTER', 'MYID') as Uint8Array;
    cluster.call(2, 'CLUSTER', 'MIGRATESLOTS', 'SLOTSRANGE', slot, slot, 'NODE', target);
    cluster.advance(3000);
    cluster.call(0, 'SPUBLISH', OF_ONE_SLOT[3], 'at the target');
    cluster.advance(100);
    expect(heard(subscriber)).toEqual(['at the target']);
  });
  expect(work.slowSearches).toBe(0);
});

it('serves users with long names', () => {
  const scene = new VirtualProxy({ passLogin: true });
  // A client that has not logged in may send no long name.
  const connect = () => {
    const client = scene.connect();
    expect(client.call('AUTH', 'default', 'any')).toBe('OK');
    return client;
  };
  const admin = connect();
  const work = mapWorkOf(() => {
    for (const name of NAMES) {
      expect(last(admin, `ACL SETUSER ${name} on >secret ~* +@all`)).toBe('OK');
      const client = connect();
      expect(last(client, `AUTH ${name} secret`, 'ACL WHOAMI')).toBe(name);
      expect(client.call('EVAL', 'return 7', '1', 'a')).toBe(7);
    }
    expect(admin.call('ACL', 'DELUSER', ...NAMES)).toBe(NAMES.length);
  });
  expect(work.slowSearches).toBe(0);
});
