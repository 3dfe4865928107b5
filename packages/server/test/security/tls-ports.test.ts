// The two client ports of servers in memory, and directives that do not fit together.

import { MemoryClient, MemoryServers } from '@slotmesh/memory-host';
import type { Reply } from '@slotmesh/resp';
import { describe, expect, it } from 'vitest';
import { keyOf, Moving, plain, SOURCE, TARGET } from '../support/moving.ts';

/** The first files have only plain ports. Nodes learn the others from PINGs. */
const LEARNING_MS = 3000;
const SECRET = new TextEncoder().encode('0123456789abcdef'.repeat(2));

function callByTls({ cluster }, index, ...words) {
  const target = { host: cluster.nodes[index].address, port: 6380, tls: true };
  let reply: Reply | undefined;
  new MemoryClient((handler) => cluster.open(target, handler)).send(words, (received) => {
    reply = received;
  });
  cluster.advance(10);
  return plain(reply);
}

describe.each([
  ['no', 'no'],
  ['no', 'yes'],
  ['yes', 'no'],
  ['yes', 'yes'],
])('tls-cluster %s, tls-replication %s', (tlsCluster, tlsReplication) => {
  it('every peer reaches the port of its kind, also after a restart', () => {
    const directives = { 'tls-cluster': tlsCluster, 'tls-replication': tlsReplication };
    const moving = new Moving(1, 0, { 'tls-port': '6380', ...directives });
    const { cluster } = moving;
    const replicaPort = tlsReplication === 'yes' ? 6380 : 6379;
    cluster.advance(LEARNING_MS);
    moving.fill(1, 1);
    moving.migrate(0);
    expect(moving.until('success', 'failed').state).toBe('success');
    const expectPorts = () => {
      const moved = `-MOVED 0 ${cluster.nodes[TARGET].address}`;
      expect(moving.call(SOURCE + 3, 'GET', keyOf(0, 0))).toBe(`${moved}:6379`);
      expect(callByTls(moving, SOURCE + 3, 'GET', keyOf(0, 0))).toBe(`${moved}:6380`);
      expect(moving.call(SOURCE + 3, 'ROLE')[2]).toBe(replicaPort);
    };
    cluster.agree();
    expectPorts();
    expect(moving.call(SOURCE, 'ROLE')[2][0][1]).toBe(`${replicaPort}`);
    // Cut off from the others, it has only its file.
    cluster.nodes[SOURCE + 3].kill();
    for (const index of [0, 1, 2, 4, 5]) cluster.setCut(SOURCE + 3, index, true);
    cluster.nodes[SOURCE + 3].start();
    cluster.advance(100);
    const { address } = cluster.nodes[TARGET];
    expect(moving.call(SOURCE + 3, 'CLUSTER', 'NODES')).toContain(`${address}:6379@`);
    expect(callByTls(moving, SOURCE + 3, 'CLUSTER', 'NODES')).toContain(`${address}:6380@`);
    cluster.mendCuts();
    cluster.agree();
    expectPorts();
  });
});

it('a replica changes to the TLS port of its primary when tls-replication is set', () => {
  const moving = new Moving(1, 0, { 'tls-port': '6380' });
  moving.cluster.advance(LEARNING_MS);
  expect(moving.call(3, 'CONFIG', 'SET', 'tls-replication', 'yes')).toBe('OK');
  moving.cluster.agree();
  expect(moving.call(3, 'ROLE').slice(2, 4)).toEqual([6380, 'connected']);
  expect(moving.call(3, 'CONFIG', 'SET', 'tls-cluster', 'yes')).toMatch(/needs a restart/);
  expect(moving.call(3, 'CONFIG', 'SET', 'tls-port', '0')).toMatch(/needs tls-port in a cluster/);
  expect(moving.call(3, 'CONFIG', 'SET', 'tls-port', '6379')).toMatch(/Unable to listen/);
  expect(callByTls(moving, 3, 'PING')).toBe('PONG');
});

describe('a cluster node', () => {
  function started(directives) {
    const servers = new MemoryServers(1, {
      directives: { 'cluster-enabled': 'yes', ...directives },
    });
    let outcome = '';
    servers.nodes[0].disk.files.set('/secret', SECRET);
    servers.nodes[0].start((error) => {
      outcome = error?.message ?? 'started';
    });
    servers.advance(100);
    return { servers, outcome };
  }
  const guarded = { 'cluster-bus-port-protected-mode': 'yes' };
  const secret = { 'slotmesh-secret-file': 'secret' };

  it.each([
    [{ 'tls-cluster': 'yes' }, 'tls-cluster yes needs tls-port'],
    [{ 'tls-port': '6379' }, 'Failed listening on port 6379 (TLS)'],
    [{ 'slotmesh-secret-file': 'missing' }, 'slotmesh-secret-file /missing: No such file'],
    [{ ...secret, 'tls-port': '6380', 'tls-cluster': 'yes' }, 'exclude each other'],
    [guarded, 'the bus needs tls-cluster yes'],
    [{ ...guarded, 'tls-port': '6380', 'tls-cluster': 'yes' }, 'started'],
  ])('with %j: %s', (directives, outcome) => {
    expect(started(directives).outcome).toContain(outcome);
  });

  it('in protected mode keeps its secret', () => {
    const { servers } = started({ ...guarded, ...secret });
    servers.nodes[0].disk.files.set('/secret', new TextEncoder().encode('none'));
    for (const path of ['secret', '']) {
      const reply = plain(servers.call(0, 'CONFIG', 'SET', 'slotmesh-secret-file', path));
      expect(reply).toMatch(/cluster-bus-port-protected-mode is yes/);
      expect(servers.nodes[0].server.security.isBusProtected).toBe(true);
    }
  });
});
