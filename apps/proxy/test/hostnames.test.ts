// Nodes behind fronts that end TLS, and that serve only a client which names the node (SNI).

import { once } from 'node:events';
import { connect } from 'node:net';
import { pipeline } from 'node:stream';
import { createServer } from 'node:tls';
import { Redis } from 'ioredis';
import { expect, it, onTestFinished } from 'vitest';
import { testCertificates } from '../../../scripts/testing/certificates.ts';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { freePort } from '../../../scripts/testing/ports.ts';
import { Fleet, formCluster, joinAll } from '../../../scripts/testing/servers/fleet.ts';
import { ours, PATIENT } from '../../../scripts/testing/servers/server-process.ts';
import { startProxy } from './support/proxied-cluster.ts';

const SLOT_OF_B = 3300;

it('sends the hostname that a node announces, also to a node without slots', async () => {
  const [fleet, certificates] = [new Fleet(), testCertificates()];
  onTestFinished(() => fleet.dispose().finally(certificates.remove));

  /** Returns the port of a front whose certificate has `certified`. */
  async function hide(node, hostname, certified) {
    const [port, identity] = [await freePort(), { name: hostname, hosts: [certified] }];
    const front = createServer(certificates.issue(identity), (socket) => {
      if (socket.servername !== hostname) socket.destroy();
      else pipeline(socket, connect(node.port, '127.0.0.1'), socket, () => {});
    });
    onTestFinished(() => void front.close());
    await once(front.listen(port, '127.0.0.1'), 'listening');
    await node.call('CONFIG', 'SET', 'cluster-announce-hostname', hostname);
    await node.call('CONFIG', 'SET', 'cluster-announce-client-port', port);
    for (const other of fleet.servers) {
      await eventually('the front is announced', async () => {
        expect(await other.text('CLUSTER', 'NODES')).toMatch(RegExp(`:${port}@\\d+,${hostname}`));
      });
    }
    return port;
  }

  const [low, high, empty] = await fleet.start([ours, ours, ours], PATIENT);
  await formCluster([low, high]);
  await joinAll([low, high, empty]);
  const [port] = await Promise.all([
    hide(low, 'localhost', 'localhost'),
    hide(high, 'high.test', '127.0.0.1'),
    hide(empty, 'empty.test', 'empty.test'),
  ]);
  const cluster = [{ host: 'localhost', port }];
  const proxy = await startProxy([], { cluster, nodeTls: true, nodeCacert: certificates.files.ca });
  onTestFinished(() => proxy.stop());
  const client = new Redis({ host: '127.0.0.1', port: proxy.port, enableReadyCheck: false });
  onTestFinished(() => client.disconnect());

  expect(await client.mset('a', '1', 'b', '2')).toBe('OK');
  const [lowId, emptyId] = await Promise.all(
    [low, empty].map((one) => one.text('CLUSTER', 'MYID')),
  );
  await empty.call('CLUSTER', 'SETSLOT', SLOT_OF_B, 'IMPORTING', lowId);
  await low.call('CLUSTER', 'SETSLOT', SLOT_OF_B, 'MIGRATING', emptyId);
  expect(await client.set('{b}new', '3')).toBe('OK');
  expect(await empty.call('DBSIZE')).toBe(1);
  expect(await client.subscribe('news')).toBe(1);
});
