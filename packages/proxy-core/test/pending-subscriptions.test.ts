// A client that does not wait for the reply to SUBSCRIBE misses nothing that follows it.

import { describe, expect, it } from 'vitest';
import { shown } from './support/operator.ts';
import { type VirtualClient, VirtualProxy } from './support/virtual-proxy.ts';

const HUB = 2;
/** Node 0 serves this key and shard channel, and the hub serves `a`. */
const NAME = 'b';

/** The listener's next subscription waits behind ten changes at a slow hub. */
function withBacklog() {
  const scene = new VirtualProxy({ crossSlot: true }, { replicas: 0 });
  const [listener, client] = [scene.connect(), scene.connect()];
  const earlier = Array.from({ length: 10 }, (_, i) => `earlier ${i}`);
  client.call('PING');
  listener.call('SUBSCRIBE', 'lasting');
  for (const name of earlier) listener.call('SUBSCRIBE', name);
  scene.cluster.setDelay(HUB, 20);
  for (const name of earlier) listener.send('UNSUBSCRIBE', name);
  /** Returns when the proxy has received the command. */
  const subscribe = (...command: string[]) => {
    listener.send(...command);
    scene.cluster.advance(5);
  };
  const heard = () => {
    scene.cluster.advance(2000);
    const pushes = listener.received as string[][];
    return pushes.filter(([kind]) => kind.endsWith('message')).map((one) => one.at(-1));
  };
  return { scene, listener, client, subscribe, heard };
}

/** As a Celery worker does. */
function storeResult(worker: VirtualClient) {
  worker.call('MULTI');
  worker.call('SET', NAME, 'done');
  worker.call('PUBLISH', NAME, 'done');
  return worker.call('EXEC');
}

describe('a pending subscription', () => {
  it.each([
    ['SUBSCRIBE', NAME, 'PUBLISH'],
    ['PSUBSCRIBE', `${NAME}*`, 'PUBLISH'],
    ['SSUBSCRIBE', NAME, 'SPUBLISH'],
  ])('by %s %s gets the message of a later %s', (verb, name, publish) => {
    const { client, subscribe, heard } = withBacklog();
    subscribe(verb, name);
    expect(client.call(publish, NAME, 'hello')).toBe(1);
    expect(heard()).toEqual(['hello']);
  });

  it('gets the message of a later transaction', () => {
    const { client, subscribe, heard } = withBacklog();
    subscribe('SUBSCRIBE', NAME);
    expect(storeResult(client)).toEqual(['OK', 1]);
    expect(heard()).toEqual(['done']);
  });

  it.each(['0', '2'])('is in force when GET in database %s finds no result', (database) => {
    const { scene, client, subscribe, heard } = withBacklog();
    const worker = scene.connect(scene.cluster.startProxy({ settings: { crossSlot: true } }));
    client.call('SELECT', database);
    subscribe('SUBSCRIBE', NAME);
    expect(client.call('GET', NAME)).toBeNull();
    storeResult(worker);
    expect(heard()).toEqual(['done']);
  });

  it('delays no command for other names', () => {
    const { listener, client, subscribe } = withBacklog();
    subscribe('SUBSCRIBE', 'other');
    subscribe('PSUBSCRIBE', 'other*');
    expect([client.call('GET', NAME), client.call('PUBLISH', NAME, 'hello')]).toEqual([null, 0]);
    expect(listener.received.length).toBeLessThan(10);
  });

  it('delays others for a limited time if it is stuck', () => {
    const { scene, listener, client, subscribe } = withBacklog();
    for (const node of [0, 1, 2]) {
      scene.cluster.call(node, 'CONFIG', 'SET', 'cluster-require-full-coverage', 'no');
    }
    scene.cluster.nodes[0].kill();
    subscribe('SSUBSCRIBE', NAME);
    subscribe('SUBSCRIBE', 'a');
    expect(client.call('GET', 'a')).toBeNull();
    expect(listener.received).toHaveLength(10);
  });

  it('delays nobody after its client has left', () => {
    const { scene, listener, client, subscribe } = withBacklog();
    subscribe('SUBSCRIBE', NAME);
    client.send('PUBLISH', NAME, 'hello');
    listener.connection.destroy();
    scene.cluster.advance(1000);
    expect(client.received).toHaveLength(1);
  });

  it('keeps its place among the replies of its own client', () => {
    const { scene, listener, subscribe } = withBacklog();
    for (const command of [['SUBSCRIBE'], ['UNSUBSCRIBE'], ['GET', NAME], ['SUBSCRIBE', NAME]]) {
      subscribe(...command);
    }
    subscribe('GET', NAME);
    scene.cluster.advance(2000);
    expect(listener.received.slice(10).map(shown)).toEqual([
      expect.stringMatching(/^-ERR wrong number/),
      ['unsubscribe', 'lasting', 0],
      null,
      ['subscribe', NAME, 1],
      expect.stringMatching(/^-ERR Can't execute 'get'/),
    ]);
  });
});
