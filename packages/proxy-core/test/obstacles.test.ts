// A proxy that cannot serve says why, in its log and to its clients.

import { MemoryCluster } from '@slotmesh/memory-host';
import type { ConnectionHandler, ProxyCoreSettings } from '@slotmesh/proxy-core';
import { expect, it } from 'vitest';
import { utf8Bytes } from '../src/runtime/bytes.ts';
import { shown } from './support/operator.ts';
import { VirtualClient, VirtualProxy } from './support/virtual-proxy.ts';

function connect(cluster: MemoryCluster, settings: Partial<ProxyCoreSettings>) {
  const lines: string[] = [];
  const proxy = cluster.startProxy({ settings, log: (line) => lines.push(line) });
  return { client: new VirtualClient(cluster, proxy), lines };
}

function lockedCluster(): MemoryCluster {
  return new MemoryCluster({ directives: { requirepass: 'right' } });
}

it.each([
  [{}, /NOAUTH.*give the proxy --node-password/],
  [{ nodePassword: 'secret' }, /WRONGPASS.*Check --node-password/],
  [{ nodeUser: 'nobody', nodePassword: 'secret' }, /WRONGPASS.*--node-user/],
])('with the login %j', (settings, cause) => {
  const cluster = lockedCluster();
  const { client, lines } = connect(cluster, settings);
  const startMs = cluster.time.nowMs;
  for (const command of [
    ['GET', 'a'],
    ['DBSIZE'],
    ['INFO'],
    ['BLPOP', 'a', '0'],
    ['SUBSCRIBE', 'a'],
  ]) {
    expect(shown(client.call(...command))).toMatch(cause);
  }
  // Waiting for --retry-seconds would not help.
  expect(cluster.time.nowMs - startMs).toBeLessThan(10_000);
  cluster.advance(10_000);
  expect(lines).toEqual(cluster.nodes.map(() => expect.stringMatching(cause)));
  expect(lines.join()).not.toContain('secret');
});

it.each([
  ['ENOTFOUND', '', /ENOTFOUND. The host name does not resolve/],
  [
    '',
    `+OK\r\n${'-ERR This instance has cluster support disabled\r\n'.repeat(2)}`,
    /cluster-enabled yes/,
  ],
  ['', 'HTTP/1.1 400 Bad Request\r\n', /not a Redis server.*Check the port/],
  ['', "-ERR unknown command 'AUTH', with args beginning with: 'secret'\r\n", /command 'AUTH'$/],
])('if a connection gives %j %j', (code, reply, cause) => {
  const cluster = new MemoryCluster({ primaries: 1 });
  const { network } = cluster;
  const open = network.connect.bind(network);
  const { port } = cluster.nodes[0];
  network.connect = (owner, host, target, handler) => {
    const socket = open(owner, host, target, handler);
    if (target.port !== port) return socket;
    handler.onOpened = () =>
      code
        ? (handler as ConnectionHandler).onClosed({ kind: 'failed', code })
        : handler.onData(utf8Bytes(reply));
    return socket;
  };
  const { client, lines } = connect(cluster, { nodePassword: 'secret', retrySeconds: 1 });
  expect(shown(client.call('GET', 'a'))).toMatch(cause);
  expect(lines).toEqual([expect.stringMatching(cause)]);
});

it('before a node without slots, until it has some', () => {
  const cluster = new MemoryCluster({ primaries: 1 });
  cluster.call(0, 'CLUSTER', 'FLUSHSLOTS');
  const { client, lines } = connect(cluster, { retrySeconds: 1 });
  expect(shown(client.call('GET', 'a'))).toMatch(/^-CLUSTERDOWN .*Create the cluster first/);
  cluster.call(0, 'CLUSTER', 'ADDSLOTSRANGE', '0', '16383');
  cluster.advance(3000);
  expect(client.call('GET', 'a')).toBeNull();
  expect(lines.join('\n')).toMatch(/Create the cluster first\n.*answers again/);
});

it('after the password of the nodes has changed', () => {
  const cluster = lockedCluster();
  const { client } = connect(cluster, { nodePassword: 'right', retrySeconds: 1 });
  expect(client.call('GET', 'a')).toBeNull();
  const operator = new VirtualClient(cluster, cluster.nodes[0]);
  operator.call('AUTH', 'right');
  expect(operator.call('CONFIG', 'SET', 'requirepass', 'other')).toBe('OK');
  expect(shown(client.call('GET', 'b'))).toMatch(/^-CLUSTERDOWN .*WRONGPASS.*--node-password/);
});

it('serves nodes without a password also if it has one', () => {
  const client = new VirtualProxy({ nodePassword: 'unused' }, { replicas: 0 }).connect();
  expect(client.call('SET', 'a', '1')).toBe('OK');
  expect(client.call('SUBSCRIBE', 'news')).toEqual(['subscribe', 'news', 1]);
});
