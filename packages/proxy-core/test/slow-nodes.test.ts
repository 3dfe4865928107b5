// Subscriptions at a node that is busy or slow, but has not failed.

import { VirtualProcess, VirtualTime } from '@slotmesh/memory-host';
import { ClusterNode } from '@slotmesh/router';
import { describe, expect, it } from 'vitest';
import { keyOf } from '../src/pubsub/subscription.ts';
import { SubscriptionLink } from '../src/pubsub/subscription-link.ts';
import { utf8Bytes } from '../src/runtime/bytes.ts';
import type { Connection, HostNetwork } from '../src/runtime/host.ts';
import { startTask } from '../src/runtime/task.ts';
import { Turn } from '../src/runtime/turn.ts';
import { VirtualProxy } from './support/virtual-proxy.ts';

const BUSY = '-BUSY Redis is busy\r\n';
const PONG = '+PONG\r\n';
const BEGUN = '>3\r\n$10\r\nssubscribe\r\n$1\r\na\r\n:1\r\n';
const ENDED = '>3\r\n$12\r\nsunsubscribe\r\n$1\r\na\r\n:0\r\n';

/** A link whose node answers what the test wants. */
function openLink() {
  const clock = new VirtualTime();
  const time = new VirtualProcess(clock);
  const ignore = (): void => undefined;
  const network = { connect: () => ({ write: ignore }) as unknown as Connection };
  const link = new SubscriptionLink(
    { network: network as unknown as HostNetwork, time },
    new ClusterNode('10.0.0.1', 6379),
    { bytes: new Uint8Array(0), replyCount: 0, readsReplicas: false },
    { onMessage: ignore, onEnded: ignore, onClosed: ignore },
  );
  /** The result of the change; undefined if it still waits. */
  const change = (verb: 'subscribe' | 'unsubscribe', replies: string) => {
    let result: string | null | undefined;
    const task = link[verb]([keyOf('shardChannel', utf8Bytes('a'))]);
    startTask(new Turn(time), task, (error) => {
      result = error;
    });
    clock.advance(0);
    link.onData(utf8Bytes(replies));
    clock.advance(0);
    return result;
  };
  return { link, change };
}

describe('the link of a subscriber', () => {
  it('takes BUSY as the answer to PING', () => {
    const { link } = openLink();
    link.ping();
    link.onData(utf8Bytes(BUSY));
    expect(link.isWaiting).toBe(false);
  });

  it.each([
    [BEGUN + BUSY, null, 1],
    [BUSY + BUSY, 'BUSY Redis is busy', 0],
    [BUSY + PONG, 'BUSY Redis is busy', 0],
  ])('ends SSUBSCRIBE after %j', (replies, result, size) => {
    const { link, change } = openLink();
    expect(change('subscribe', replies)).toBe(result);
    expect([link.subscriptions.size, link.isWaiting]).toEqual([size, false]);
  });

  it.each([
    [ENDED + BUSY, null, 0],
    [BUSY + BUSY, 'BUSY Redis is busy', 1],
    [ENDED + ENDED + PONG, null, 0],
    [`${ENDED}-MOVED 1 :1\r\n${PONG}`, 'MOVED 1 :1', 0],
  ])('ends SUNSUBSCRIBE after %j', (replies, result, size) => {
    const { link, change } = openLink();
    change('subscribe', BEGUN + PONG);
    expect(change('unsubscribe', replies)).toBe(result);
    expect([link.subscriptions.size, link.isWaiting]).toEqual([size, false]);
  });
});

it('keeps the connection of a subscriber whose command is in flight at a check', () => {
  const stage = new VirtualProxy({}, { primaries: 1, replicas: 0 });
  const { cluster } = stage;
  const subscriber = stage.connect();
  const ids = () => {
    const list = cluster.call(0, 'CLIENT', 'LIST', 'TYPE', 'pubsub') as Uint8Array;
    return new TextDecoder().decode(list).match(/^id=\d+/gm);
  };
  subscriber.call('SUBSCRIBE', 'first');
  const before = ids();
  expect(before).toHaveLength(1);
  // The first check comes after five seconds.
  cluster.advance(2000);
  cluster.nodes[0].pause();
  subscriber.send('SUBSCRIBE', 'second');
  cluster.advance(3200);
  cluster.nodes[0].resume();
  expect(subscriber.next()).toEqual(['subscribe', 'second', 2]);
  expect(ids()).toEqual(before);
});
