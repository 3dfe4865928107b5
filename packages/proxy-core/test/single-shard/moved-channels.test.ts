// A subscriber of the proxy follows its shard channel to the target of a move without a loss, or is disconnected.

import { keySlot } from '@slotmesh/crc16-slots';
import { describe, expect, it, vi } from 'vitest';
import { DurableScene, heard, Publisher } from '../support/durable-messages.ts';
import { VirtualProxy } from '../support/virtual-proxy.ts';

describe('a move of slots', () => {
  const SLOT = String(keySlot(new TextEncoder().encode('a')));

  function move(scene: DurableScene, from: number, to: number, first = SLOT, last = first): void {
    const { cluster } = scene;
    const target = cluster.call(to, 'CLUSTER', 'MYID') as Uint8Array;
    const words = ['MIGRATESLOTS', 'SLOTSRANGE', first, last, 'NODE', target];
    expect(cluster.call(from, 'CLUSTER', ...words)).toBe('OK');
    cluster.advance(3000);
    expect(scene.ownerOf('a')).toBe(to);
  }

  it.each([
    ['alone', ['SSUBSCRIBE a']],
    ['beside channels of both shards', ['SSUBSCRIBE a {a}2', 'SSUBSCRIBE b', 'SSUBSCRIBE e']],
    ['in RESP3', ['HELLO 3', 'SSUBSCRIBE a', 'SSUBSCRIBE b', 'SUBSCRIBE c']],
  ])('loses no message of a shard channel, %s', (_what, lines) => {
    const scene = new DurableScene({ primaries: 3 });
    const subscriber = scene.subscriber(...lines);
    const connect = () => scene.connect();
    const publisher = new Publisher(scene, connect, (text) => [['SPUBLISH', 'a', text]]);
    move(scene, 2, 0);
    move(scene, 0, 2);
    move(scene, 2, 1, '10923', '16383');
    publisher.stop();
    scene.cluster.advance(5000);
    publisher.expectHeardBy(subscriber);
  });

  it.each<[string, (text: string) => string[][]]>([
    [
      'a script',
      (text) => [['EVAL', "return redis.call('SPUBLISH', KEYS[1], ARGV[1])", '1', 'a', text]],
    ],
    ['a transaction', (text) => [['MULTI'], ['INCR', 'a'], ['SPUBLISH', 'a', text], ['EXEC']]],
  ])('loses no message of %s', (_what, commands) => {
    const scene = new DurableScene({ primaries: 3 });
    const subscriber = scene.subscriber('SSUBSCRIBE a');
    const publisher = new Publisher(scene, () => scene.connect(), commands);
    move(scene, 2, 0);
    publisher.stop();
    scene.cluster.advance(5000);
    publisher.expectHeardBy(subscriber);
  });

  it('brings the messages of the target to a user who may only subscribe', () => {
    const scene = new DurableScene({ primaries: 3, settings: { passLogin: true } });
    const rules = ['on', '>secret', '&*', '+ssubscribe'];
    for (const node of scene.cluster.nodes.keys())
      expect(scene.cluster.call(node, 'ACL', 'SETUSER', 'reader', ...rules)).toBe('OK');
    const subscriber = scene.subscriber('AUTH reader secret', 'SSUBSCRIBE a');
    const resume = scene.pauseProxy();
    move(scene, 2, 0);
    scene.cluster.call(0, 'SPUBLISH', 'a', 'at the target');
    resume();
    expect(heard(subscriber)).toEqual(['at the target']);
  });

  it('brings a stalled proxy the messages that the target had before its failover', () => {
    const scene = new DurableScene({ primaries: 3 });
    const subscriber = scene.subscriber('SSUBSCRIBE a');
    const resume = scene.pauseProxy();
    move(scene, 2, 0);
    scene.cluster.call(0, 'SPUBLISH', 'a', 'before');
    scene.cluster.nodes[0].kill();
    scene.cluster.call(scene.leader(2), 'SPUBLISH', 'a', 'after');
    resume();
    expect(heard(subscriber)).toEqual(['before', 'after']);
    expect(subscriber.isClosed).toBe(false);
  });

  it('brings a stalled proxy the messages of the target, and none from before the move', () => {
    const scene = new DurableScene({ primaries: 3 });
    move(scene, 2, 0);
    scene.cluster.call(0, 'SPUBLISH', 'a', 'old');
    move(scene, 0, 2);
    const subscriber = scene.subscriber('SSUBSCRIBE a', 'SSUBSCRIBE b');
    const resume = scene.pauseProxy();
    scene.cluster.call(2, 'SPUBLISH', 'a', 'at the source');
    move(scene, 2, 0);
    for (const name of ['a', 'b', '{a}other']) scene.cluster.call(0, 'SPUBLISH', name, name);
    resume();
    expect(heard(subscriber).sort()).toEqual(['a', 'at the source', 'b']);
    expect(subscriber.isClosed).toBe(false);
  });

  it.each<[string, (scene: DurableScene) => void]>([
    [
      'has lost its connection before',
      (scene) => {
        scene.cluster.call(2, 'CLIENT', 'KILL', 'TYPE', 'pubsub');
        move(scene, 2, 0);
      },
    ],
    [
      'has missed a second move',
      (scene) => {
        move(scene, 2, 1);
        move(scene, 1, 0);
      },
    ],
    [
      'was away while its slot left and returned',
      (scene) => {
        scene.cluster.call(2, 'CLIENT', 'KILL', 'TYPE', 'pubsub');
        move(scene, 2, 0);
        move(scene, 0, 2);
      },
    ],
  ])('disconnects a subscriber that %s', (_what, meanwhile) => {
    const scene = new DurableScene({ primaries: 3 });
    const subscriber = scene.subscriber('SSUBSCRIBE a');
    const resume = scene.pauseProxy();
    meanwhile(scene);
    resume();
    expect(subscriber.isClosed).toBe(true);
  });
});

describe('a node without slots, which may have the address of a lost leader', () => {
  it('refuses a resumption', () => {
    const scene = new DurableScene({ primaries: 2 });
    const { cluster } = scene;
    const target = cluster.call(1, 'CLUSTER', 'MYID');
    cluster.call(0, 'CONFIG', 'SET', 'cluster-allow-replica-migration', 'no');
    cluster.call(0, 'CLUSTER', 'MIGRATESLOTS', 'SLOTSRANGE', '0', '8191', 'NODE', target);
    cluster.advance(10_000);
    const link = scene.direct(0);
    link.call('HELLO', '2', 'MESSAGES', 'shard term 1 1');
    expect(String(link.call('SUBSCRIBE', 'c'))).toMatch(/TRYAGAIN /);
  });

  it('confirms no new subscription of a proxy that takes it for an owner', () => {
    const scene = new VirtualProxy();
    const { cluster } = scene;
    const subscriber = scene.connect();
    // The owner of the highest slot has the subscriptions to channels.
    const { durable } = cluster.nodes[2].server.cluster;
    const isEmpty = vi.spyOn(durable, 'mayBeOn', 'get').mockReturnValue(true);
    subscriber.send('SUBSCRIBE', 'c');
    cluster.advance(3000);
    expect(subscriber.received).toEqual([]);
    isEmpty.mockRestore();
    cluster.advance(3000);
    expect(subscriber.received).toEqual([['subscribe', 'c', 1]]);
  });
});
