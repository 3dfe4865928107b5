// Subscribers get the keyspace events of all primaries and each message once, and PUBLISH counts them.

import { describe, expect, it } from 'vitest';
import { addEmptyPrimary, failOver, moveSlotOf, SlotMove, shown } from './support/operator.ts';
import { VirtualProxy } from './support/virtual-proxy.ts';

/** One key on each primary. That of `a` is the hub. */
const KEYS = ['a', 'b', 'c'];

function listen(flags: string, ...subscription: string[]) {
  const scene = new VirtualProxy();
  const [listener, client] = [scene.connect(), scene.connect()];
  client.call('CONFIG', 'SET', 'notify-keyspace-events', flags);
  listener.call(...subscription);
  /** The channels and texts of the messages in the next seconds. */
  const heard = () => {
    scene.cluster.advance(3000);
    return listener.received
      .splice(0)
      .map((one) => (one as string[]).slice(-2).join(' '))
      .sort();
  };
  return { scene, client, listener, heard };
}

describe('keyspace events', () => {
  const setEvents = KEYS.map((key) => `__keyevent@0__:set ${key}`);

  it('come from all primaries, with one subscriber counted', () => {
    const { client, heard } = listen('Ex', 'SUBSCRIBE', '__keyevent@0__:expired');
    for (const key of KEYS) client.call('SET', key, '1', 'PX', '50');
    expect(heard()).toEqual(KEYS.map((key) => `__keyevent@0__:expired ${key}`));
    expect(client.call('PUBSUB', 'NUMSUB', '__keyevent@0__:expired')).toEqual([
      '__keyevent@0__:expired',
      1,
    ]);
    expect(shown(client.call('PUBLISH', '__keyevent@0__:expired', 'a'))).toMatch(/^-ERR PUBLISH /);
  });

  it.each([
    ['a failover of the hub', (scene: VirtualProxy) => failOver(scene, 'a')],
    ['a failover of another primary', (scene: VirtualProxy) => failOver(scene, 'b')],
    [
      'a crash of the hub',
      ({ cluster }: VirtualProxy) => {
        cluster.nodes[2].kill();
        cluster.advance(8000);
      },
    ],
    [
      'a primary has stalled',
      ({ cluster }: VirtualProxy) => {
        cluster.nodes[0].pause();
        cluster.advance(8000);
      },
    ],
  ])('and other messages of a pattern arrive once, before and after %s', (_name, change) => {
    const { scene, client, heard } = listen('E$', 'PSUBSCRIBE', '*');
    const round = () => {
      for (const key of KEYS) client.call('SET', key, '1');
      client.call('PUBLISH', 'news', 'hello');
      expect(heard()).toEqual([...setEvents, 'news hello']);
    };
    round();
    change(scene);
    round();
    expect(client.call('PUBLISH', 'news', 'hello')).toBe(1);
    expect(client.call('PUBSUB', 'NUMPAT')).toBe(1);
  });

  it('come from a new primary from its first key on', () => {
    const { scene, client, heard } = listen('E$', 'PSUBSCRIBE', '__key*__:set');
    const move = new SlotMove(scene, 'b', addEmptyPrimary(scene));
    client.call('SET', 'b', '1');
    expect(heard()).toEqual([setEvents[1]]);
    move.close();
    client.call('SET', 'b', '2');
    expect(heard()).toEqual([setEvents[1]]);
  });

  it('are not taken for copies when a key is written before and after its move', () => {
    const { scene, client, heard } = listen('E$', 'SUBSCRIBE', '__keyevent@0__:set');
    client.call('SET', 'b', '1');
    moveSlotOf(scene, 'b');
    client.call('SET', 'b', '2');
    expect(heard()).toEqual([setEvents[1], setEvents[1]]);
  });
});

describe('PUBLISH', () => {
  it('counts the subscribers of channels and patterns on all proxies', () => {
    const { scene, listener } = listen('', 'SUBSCRIBE', 'news');
    listener.call('PSUBSCRIBE', 'n*');
    const { address, port } = scene.cluster.startProxy();
    const subscribe = new TextEncoder().encode('SUBSCRIBE news\r\n');
    scene.cluster.open({ host: address, port }, { onData() {}, onClosed() {} }).write(subscribe);
    scene.cluster.advance(1000);
    for (let i = 0; i < 6; i++) expect(scene.connect().call('PUBLISH', 'news', 'hello')).toBe(3);
    expect(scene.connect().call('EVAL', "return redis.call('PUBLISH', 'news', 1)", '0')).toBe(3);
    // Only one proxy is redirected to the new hub.
    failOver(scene, 'a');
    scene.connect().call('GET', 'a');
    scene.cluster.advance(7000);
    expect(scene.connect().call('PUBLISH', 'news', 'hello')).toBe(3);
  });

  it('counts them in a transaction on any node', () => {
    const { client, heard } = listen('', 'SUBSCRIBE', 'news');
    for (const key of KEYS) {
      client.call('MULTI');
      client.call('PUBLISH', 'other', key);
      client.call('SET', key, '1');
      client.call('PUBLISH', 'news', key);
      expect(client.call('EXEC')).toEqual([0, 'OK', 1]);
    }
    expect(heard()).toEqual(KEYS.map((key) => `news ${key}`));
  });
});

describe('a subscription that moves to a new hub', () => {
  /** Lets time pass until the former replica of the hub has the subscription too. */
  function beginMove() {
    const { scene, heard } = listen('', 'SUBSCRIBE', 'news');
    const { cluster } = scene;
    const former = scene.ownerOf('a');
    const hasSubscriber = (node: number) =>
      (cluster.call(node, 'PUBSUB', 'NUMSUB', 'news') as unknown[])[1] === 1;
    failOver(scene, 'a');
    const next = scene.ownerOf('a');
    for (let i = 0; i < 2000 && !hasSubscriber(next); i++) cluster.advance(10);
    expect([hasSubscriber(former), hasSubscriber(next)]).toEqual([true, true]);
    const publish = (text: string) => cluster.call(scene.ownerOf('b'), 'PUBLISH', 'news', text);
    return { cluster, nodes: { former, next }, publish, heard };
  }

  it('delivers a message once if the next hub stalls', () => {
    const { cluster, nodes, publish, heard } = beginMove();
    cluster.advance(20);
    cluster.nodes[nodes.next].pause();
    publish('hello');
    cluster.advance(1200);
    cluster.nodes[nodes.next].resume();
    expect(heard()).toEqual(['news hello']);
  });

  it.each(['former', 'next'] as const)('delivers a message once if the %s hub is slow', (name) => {
    const { cluster, nodes, publish, heard } = beginMove();
    cluster.advance(20);
    cluster.setDelay(nodes[name], 600);
    publish('hello');
    expect(heard()).toEqual(['news hello']);
  });

  it('delivers equal messages as often as they are published', () => {
    const { cluster, publish, heard } = beginMove();
    for (let i = 0; i < 40; i++) {
      publish('tick');
      cluster.advance(30);
    }
    expect(heard()).toHaveLength(40);
  });
});
