// BLPOP and BRPOP with lists in several slots.

import type { VirtualSocket } from '@slotmesh/memory-host';
import { expect, it } from 'vitest';
import { failOver, moveSlotOf } from '../support/operator.ts';
import { VirtualProxy } from '../support/virtual-proxy.ts';

const split = (replicas = 0) => new VirtualProxy({ crossSlot: true }, { replicas, delayMs: 1 });

it('gives each element to one of the waiting clients, and leaves the others', () => {
  const scene = split();
  const producer = scene.connect();
  const workers = Array.from({ length: 5 }, () => scene.connect());
  for (const worker of workers) worker.send('BRPOP', 'a', 'b', 'c', 'a', '0');
  scene.cluster.advance(20_000);
  expect(scene.proxy.core.report().metrics).toMatch(/pinned.* 3\n/);
  for (const key of ['a', 'b', 'c']) producer.send('LPUSH', key, `${key}1`, `${key}2`);
  scene.cluster.advance(50);
  producer.received.length = 0;
  const taken = workers.map(({ received }) => (received[0] as string[])[1]);
  const left = ['a', 'b', 'c'].flatMap((key) => producer.call('LRANGE', key, '0', '-1'));
  expect([taken.sort(), left]).toEqual([['a1', 'a2', 'b1', 'b2', 'c1'], ['c2']]);
});

it('waits through a move, a failover and a crash, and counts its timeout from the start', () => {
  const scene = split(1);
  const [worker, idle, producer] = [scene.connect(), scene.connect(), scene.connect()];
  const startMs = scene.cluster.time.nowMs;
  worker.send('BLPOP', 'a', 'b', 'c', '0');
  idle.send('BLPOP', '{a}x', '{b}x', '{c}x', '30');
  scene.cluster.advance(100);
  moveSlotOf(scene, 'b');
  failOver(scene, 'c');
  scene.cluster.nodes[scene.ownerOf('a')].kill();
  scene.cluster.advance(100);
  producer.call('RPUSH', 'a', 'job');
  expect(worker.next()).toEqual(['a', 'job']);
  expect(idle.next()).toBeNull();
  expect(scene.cluster.time.nowMs - startMs).toBeCloseTo(30_000, -2);
});

it('finds an element while the node refuses BLMOVE for lack of memory', () => {
  const scene = split();
  const worker = scene.connect();
  const limit = (bytes: string) => scene.cluster.call(2, 'CONFIG', 'SET', 'maxmemory', bytes);
  limit('1');
  worker.send('BLPOP', 'b', 'a', '0');
  scene.cluster.advance(20);
  limit('0');
  scene.cluster.call(2, 'RPUSH', 'a', 'job');
  limit('1');
  expect(worker.next()).toEqual(['a', 'job']);
});

it.each(['halfClose', 'stop'])('loses no element at a %s, whenever that comes', (how) => {
  const scene = split();
  const outcomes = new Set<number>();
  for (let afterMs = 0; afterMs < 12; afterMs++) {
    const proxy = scene.cluster.startProxy({ settings: { crossSlot: true } });
    const worker = scene.connect(proxy);
    worker.send('BRPOP', 'b', 'a', '0');
    scene.cluster.advance(50);
    scene.cluster.call(2, 'LPUSH', 'a', 'first', 'second');
    scene.cluster.advance(afterMs);
    if (how === 'stop') proxy.stop();
    else (worker.connection as VirtualSocket).halfClose();
    scene.cluster.advance(50);
    const left = scene.connect().call('RPOP', 'a', '9') as string[];
    expect([...worker.received.map((reply) => (reply as string[])[1]), ...left]).toEqual([
      'first',
      'second',
    ]);
    expect(worker.isClosed).toBe(true);
    outcomes.add(left.length);
  }
  expect(outcomes).toEqual(new Set([1, 2]));
});
