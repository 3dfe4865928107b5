// A whole proxy on virtual time. Comparisons with real servers are in apps/proxy.

import { expect, it } from 'vitest';
import { VirtualProxy } from './support/virtual-proxy.ts';

it('serves keys of all nodes, and commands for the whole cluster', () => {
  const client = new VirtualProxy().connect();
  expect(client.call('MSET', 'a', '1', 'b', '2', 'c', '3')).toBe('OK');
  expect(client.call('MGET', 'a', 'b', 'c')).toEqual(['1', '2', '3']);
  expect(client.call('DBSIZE')).toBe(3);
  expect(['a', 'b', 'c']).toContain(client.call('RANDOMKEY'));
  expect(client.call('INFO')).toContain('connected_clients:1\r\n');
});

it('aborts a transaction whose watched key has changed', () => {
  const stage = new VirtualProxy();
  const [one, other] = [stage.connect(), stage.connect()];
  one.call('WATCH', 'a');
  other.call('SET', 'a', '1');
  one.call('MULTI');
  one.call('INCR', 'a');
  expect(one.call('EXEC')).toBeNull();
});

it('serves other clients while one is blocked', () => {
  const stage = new VirtualProxy();
  const [blocked, other] = [stage.connect(), stage.connect()];
  blocked.send('BLPOP', 'list', '0');
  stage.cluster.advance(30_000);
  expect(other.call('RPUSH', 'list', 'job')).toBe(1);
  expect(blocked.next()).toEqual(['list', 'job']);
});

it('carries reads and subscriptions over a failover', () => {
  const stage = new VirtualProxy();
  const [client, subscriber] = [stage.connect(), stage.connect()];
  client.call('SET', 'a', '1');
  expect(subscriber.call('SSUBSCRIBE', 'a')).toEqual(['ssubscribe', 'a', 1]);
  stage.cluster.advance(100);
  stage.cluster.nodes[stage.ownerOf('a')].kill();
  expect(client.call('GET', 'a')).toBe('1');
  stage.cluster.advance(1000);
  expect(client.call('SPUBLISH', 'a', 'news')).toBe(1);
  expect(subscriber.next()).toEqual(['smessage', 'a', 'news']);
});

it('accepts only the whole password', () => {
  const client = new VirtualProxy({ password: 'abab' }).connect();
  for (const wrong of ['', 'ab', 'abac', 'abababab']) {
    expect(String(client.call('AUTH', wrong))).toContain('WRONGPASS');
  }
  expect(client.call('AUTH', 'abab')).toBe('OK');
});

it('refuses clients beyond maxClients', () => {
  const stage = new VirtualProxy({ maxClients: 1 });
  expect(stage.connect().call('PING')).toBe('PONG');
  expect(String(stage.connect().next())).toContain('max number of clients reached');
});

it('serves its clients for drainSeconds when it stops', () => {
  const stage = new VirtualProxy({ drainSeconds: 10 });
  const client = stage.connect();
  client.call('PING');
  stage.proxy.stop();
  stage.cluster.advance(9000);
  expect(client.call('INCR', 'a')).toBe(1);
  stage.cluster.advance(2000);
  expect(client.isClosed).toBe(true);
  expect(stage.proxy.process).toBeNull();
});

it('does the same in two runs with one seed', () => {
  const run = (seed: number) => {
    const stage = new VirtualProxy({}, { seed, delayMs: 1 });
    const client = stage.connect();
    client.call('MSET', 'a', '1', 'b', '2', 'c', '3');
    stage.cluster.nodes[0].kill();
    const keys = Array.from({ length: 10 }, () => client.call('RANDOMKEY'));
    return [
      keys,
      client.call('CLUSTER', 'MYID'),
      stage.lines,
      stage.proxy.core.report(),
      stage.cluster.time.nowMs,
    ];
  };
  expect(run(5)).toEqual(run(5));
  expect(run(5)).not.toEqual(run(6));
});
