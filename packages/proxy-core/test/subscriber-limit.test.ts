// The messages that a subscriber of the proxy may leave unread: the setting, and the class `pubsub` of CONFIG SET and CONFIG GET.

import type { ProxyCoreSettings } from '@slotmesh/proxy-core';
import { ReplyError } from '@slotmesh/resp';
import { describe, expect, it } from 'vitest';
import { VirtualProxy } from './support/virtual-proxy.ts';

const NAME = 'client-output-buffer-limit';
const OTHER_CLASSES = 'normal 0 0 0 slave 268435456 67108864 60';

/** A subscriber that does not read, and another client. */
function slowSubscriber(settings: Partial<ProxyCoreSettings> = {}) {
  const scene = new VirtualProxy(settings, { primaries: 1, replicas: 0 });
  const [subscriber, client] = [scene.connect(), scene.connect()];
  subscriber.call('SUBSCRIBE', 'b');
  subscriber.connection.pause();
  return {
    scene,
    client,
    subscriber,
    /** Publishes this many MiB. Returns whether the subscriber is still there. */
    survives(megabytes: number): boolean {
      for (let i = 0; i < 4 * megabytes; i++)
        client.call('PUBLISH', 'b', new Uint8Array(256 * 1024));
      scene.cluster.advance(10);
      return client.call('PUBLISH', 'b', '') === 1;
    },
  };
}

describe('the hard limit', () => {
  it('is 32 MiB by default, without a soft limit', () => {
    const { scene, survives } = slowSubscriber();
    expect(survives(30)).toBe(true);
    scene.cluster.advance(70_000);
    expect([survives(0), survives(5)]).toEqual([true, false]);
  });

  it('follows the setting', () => {
    const { survives } = slowSubscriber({ subscriberBufferMb: 3 });
    expect([survives(2), survives(4)]).toEqual([true, false]);
  });

  it.each([
    ['pubsub 3mb 0 0', 6, false],
    ['normal 0 0 0 PUBSUB 1g 0 0 pubsub 3000K 0 0', 6, false],
    ['pubsub 64mb 0 0', 36, true],
    ['pubsub 0 0 0', 36, true],
    [`pubsub ${'9'.repeat(18)} 0 0`, 36, true],
  ])('follows CONFIG SET of %s, also for a present subscriber', (value, megabytes, expected) => {
    const { client, survives } = slowSubscriber();
    expect(client.call('CONFIG', 'SET', 'timeout', '0', NAME.toUpperCase(), value)).toBe('OK');
    expect(survives(megabytes)).toBe(expected);
  });

  it('stays if the nodes refuse the command, or it names another class', () => {
    const { client, survives } = slowSubscriber({ subscriberBufferMb: 3 });
    for (const rest of [['pubsub 0 0'], ['pubsub 0 0 0', 'timeout', 'never']]) {
      expect(client.call('CONFIG', 'SET', NAME, ...rest)).toBeInstanceOf(ReplyError);
    }
    expect(client.call('CONFIG', 'SET', NAME, 'replica 0 0 0')).toBe('OK');
    expect(survives(6)).toBe(false);
  });
});

describe('the soft limit', () => {
  it('disconnects a subscriber that stays above it, also without further messages', () => {
    const { scene, client, survives } = slowSubscriber();
    client.call('CONFIG', 'SET', NAME, 'pubsub 0 1mb 20');
    expect(survives(4)).toBe(true);
    scene.cluster.advance(19_000);
    expect(client.call('PUBSUB', 'NUMSUB', 'b')).toEqual(['b', 1]);
    scene.cluster.advance(7000);
    expect(client.call('PUBSUB', 'NUMSUB', 'b')).toEqual(['b', 0]);
  });

  it('counts anew for a subscriber that has caught up', () => {
    const { scene, client, subscriber, survives } = slowSubscriber();
    client.call('CONFIG', 'SET', NAME, 'pubsub 0 1mb 20');
    for (let round = 0; round < 3; round++) {
      expect(survives(4)).toBe(true);
      scene.cluster.advance(15_000);
      subscriber.connection.resume();
      scene.cluster.advance(100);
      subscriber.connection.pause();
    }
    expect(survives(0)).toBe(true);
  });
});

describe('CONFIG GET', () => {
  it("shows the proxy's limit beside the other classes of the nodes", () => {
    const { client } = slowSubscriber({ subscriberBufferMb: 3 });
    expect(client.call('CONFIG', 'GET', NAME)).toEqual([
      NAME,
      `${OTHER_CLASSES} pubsub 3145728 0 0`,
    ]);
    client.call('CONFIG', 'SET', NAME, 'pubsub 2mb 1k 7');
    client.call('HELLO', '3');
    const all = client.call('CONFIG', 'GET', 'client-*', 'timeout') as Map<string, string>;
    expect([all.get(NAME), all.get('timeout')]).toEqual([
      `${OTHER_CLASSES} pubsub 2097152 1000 7`,
      '0',
    ]);
  });

  it('works in a transaction', () => {
    const { client } = slowSubscriber();
    client.call('MULTI');
    client.call('CONFIG', 'GET', 'timeout');
    expect(client.call('EXEC')).toEqual([['timeout', '0']]);
  });
});
