// Nothing waits for a client that has left, and nothing that a node has given it is dropped while it can still read.

import type { VirtualSocket } from '@slotmesh/memory-host';
import { describe, expect, it } from 'vitest';
import { type VirtualClient, VirtualProxy } from './support/virtual-proxy.ts';

const halfClose = ({ connection }: VirtualClient) => (connection as VirtualSocket).halfClose();
const reset = ({ connection }: VirtualClient) => connection.destroy();

describe.each([
  ['half-closes', halfClose],
  ['resets', reset],
])('a client that %s', (_name, leave) => {
  it('takes no job, whenever it leaves', () => {
    const scene = new VirtualProxy({}, { replicas: 0, delayMs: 1 });
    const producer = scene.connect();
    producer.call('GET', 'a');
    for (let afterMs = 0; afterMs < 12; afterMs++) {
      const worker = scene.connect();
      worker.send('SET', 'heartbeat', '1');
      worker.send('BRPOP', 'a', '0');
      worker.send('DEL', 'a');
      scene.cluster.advance(afterMs);
      leave(worker);
      scene.cluster.advance(20);
      producer.call('LPUSH', 'a', 'job');
      expect(producer.call('RPOP', 'a')).toBe('job');
    }
    expect(scene.proxy.core.clientCount).toBe(1);
  });

  it('takes no job after its command has waited for a failover', () => {
    const scene = new VirtualProxy();
    const [worker, producer] = [scene.connect(), scene.connect()];
    producer.call('GET', 'a');
    scene.cluster.nodes[scene.ownerOf('a')].kill();
    scene.cluster.advance(100);
    worker.send('BLPOP', 'a', '0');
    scene.cluster.advance(100);
    leave(worker);
    producer.call('LPUSH', 'a', 'job');
    scene.cluster.advance(3000);
    expect(producer.call('LLEN', 'a')).toBe(1);
  });

  it('is noticed behind a long pipeline', () => {
    const scene = new VirtualProxy({}, { replicas: 0 });
    const [worker, producer] = [scene.connect(), scene.connect()];
    worker.send('BLPOP', 'a', '0');
    for (let i = 0; i < 3; i++) worker.send('SET', 'b', new Uint8Array(1024 * 1024));
    scene.cluster.advance(500);
    leave(worker);
    scene.cluster.advance(100);
    producer.call('LPUSH', 'a', 'job');
    expect(producer.call('LLEN', 'a')).toBe(1);
  });
});

it('drops the commands of a client that has reset its connection while they waited for a node', () => {
  const scene = new VirtualProxy();
  const [popper, flusher, other] = [scene.connect(), scene.connect(), scene.connect()];
  other.call('RPUSH', 'a', 'job');
  other.call('WAIT', '1', '0');
  scene.cluster.nodes[scene.ownerOf('a')].kill();
  scene.cluster.advance(100);
  popper.send('RPOP', 'a');
  flusher.send('FLUSHALL');
  scene.cluster.advance(100);
  for (const client of [popper, flusher]) reset(client);
  scene.cluster.advance(15_000);
  expect(other.call('LLEN', 'a')).toBe(1);
});

it('answers the commands before the one that blocks, and closes the connection', () => {
  const scene = new VirtualProxy({}, { replicas: 0 });
  const client = scene.connect();
  client.send('SET', 'b', '1');
  client.send('BLPOP', 'a', '0');
  client.send('PING');
  halfClose(client);
  scene.cluster.advance(1000);
  expect([client.received, client.isClosed]).toEqual([['OK'], true]);
});

it('delivers a job or leaves it in the list, whenever the proxy stops', () => {
  const scene = new VirtualProxy({ drainSeconds: 0 }, { replicas: 0, delayMs: 2 });
  const { cluster, proxy } = scene;
  const owner = scene.ownerOf('a');
  const producer = cluster.connect(owner);
  const delivered = new Set<number>();
  for (let stopAfterMs = 0; stopAfterMs < 6; stopAfterMs++) {
    const worker = scene.connect();
    worker.send('BLPOP', 'a', '0');
    cluster.advance(500);
    cluster.time.after(3, () => producer.send(['RPUSH', 'a', 'job'], () => undefined));
    cluster.advance(stopAfterMs);
    proxy.stop();
    cluster.advance(7000);
    expect(worker.received.length + Number(cluster.call(owner, 'DEL', 'a'))).toBe(1);
    delivered.add(worker.received.length);
    proxy.start();
  }
  expect(delivered).toEqual(new Set([0, 1]));
});
