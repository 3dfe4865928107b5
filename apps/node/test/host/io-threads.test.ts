// A node with I/O threads. The scenes, the fuzzer and the limits of process/run.test.ts run with them too.

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import { encodeCommand } from '@slotmesh/resp';
import { expect, onTestFinished, test } from 'vitest';
import { testCertificates } from '../../../../scripts/testing/certificates.ts';
import { TestClient } from '../../../../scripts/testing/clients/test-client.ts';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { forTest, testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { freePort } from '../../../../scripts/testing/ports.ts';
import { NodeProcess } from '../support/node-process.ts';
import { startInProcess } from '../support/test-nodes.ts';

async function connect(target) {
  const client = forTest(await TestClient.open(target));
  expect(await client.text('PING')).toBe('PONG');
  return client;
}

/** A node in this process, with the threads that it has started. */
async function startNode(directives) {
  const [workers, log] = [[], []];
  const onWorker = (worker) => workers.push(worker);
  process.on('worker', onWorker);
  const directory = testFolder();
  onTestFinished(() => void process.off('worker', onWorker));
  const node = await startInProcess(directory, directives, { writeLog: (line) => log.push(line) });
  return { node, workers, log };
}

async function startProcess(args) {
  return forTest(await NodeProcess.start(['--save', '', ...args], { cluster: false }));
}

test('values larger than the rings pass in both directions, beside a client that reads nothing', async () => {
  const { node } = await startNode(['io-threads 2']);
  const [stalled, ...clients] = await Promise.all([0, 1, 2, 3, 4, 5].map(() => connect(node.port)));
  expect(await stalled.text('SETRANGE', 'large', '30000000', 'x')).toBe('30000001');
  stalled.socket.pause().write(encodeCommand(['GET', 'large']));
  await Promise.all(
    clients.map(async (client) => {
      const value = randomBytes(3_000_000);
      expect(value.equals(await client.call('ECHO', value))).toBe(true);
    }),
  );
  expect(await clients[0].text('CLIENT', 'LIST')).toMatch(/omem=\d{8} /);
  stalled.socket.resume();
  expect(await stalled.next()).toHaveLength(30_000_001);
});

test('a thread that dies closes its clients and nothing else, and is replaced', async () => {
  const { node, workers, log } = await startNode(['io-threads 3']);
  const clients = [await connect(node.port), await connect(node.port)];
  await clients[0].call('SET', 'key', 'kept');
  for (const { socket } of clients) socket.write(encodeCommand(['BLPOP', 'list', '0']));
  const observer = await connect(node.port);
  await eventually('both wait', async () => {
    expect(await observer.text('INFO')).toContain('blocked_clients:2');
  });
  await workers[1].terminate();
  await clients[1].closed;
  expect(log.join('\n')).toContain('An I/O thread has ended, and its clients are closed');
  expect(await observer.text('RPUSH', 'list', 'a', 'b')).toBe('2');
  expect(await clients[0].next()).toHaveLength(2);
  expect(await observer.text('LLEN', 'list')).toBe('1');
  await eventually('it is replaced', () => expect(workers).toHaveLength(3));
  for (let i = 0; i < 4; i++)
    expect(await (await connect(node.port)).text('GET', 'key')).toBe('kept');
});

test('CONFIG SET changes who serves new clients, and the threads end with the node', async () => {
  const { node, workers } = await startNode([]);
  const first = await connect(node.port);
  const isActive = async () => (await first.text('INFO')).includes('io_threads_active:1');
  expect(await isActive()).toBe(false);
  await first.call('CONFIG', 'SET', 'io-threads', '2');
  await eventually('the thread runs', async () => expect(await isActive()).toBe(true));
  const second = await connect(node.port);
  await first.call('CONFIG', 'SET', 'io-threads', '1');
  expect([await isActive(), await second.text('PING')]).toEqual([false, 'PONG']);
  await Promise.all([once(workers[0], 'exit'), node.stop(), second.closed]);
});

test('INFO counts the reads and writes of the threads, until CONFIG RESETSTAT', async () => {
  const { node } = await startNode([]);
  const own = await connect(node.port);
  const counts = async () => (await own.text('INFO', 'stats')).match(/(?<=io_threaded_\w+:)\d+/g);
  await own.call('CONFIG', 'SET', 'io-threads', '2');
  await eventually('the thread runs', async () => {
    expect(await own.text('INFO')).toContain('io_threads_active:1');
  });
  expect(await counts()).toEqual(['0', '0']);
  const threaded = await connect(node.port);
  await threaded.call('PING');
  expect(await counts()).toEqual(['2', '2']);
  await own.call('CONFIG', 'RESETSTAT');
  expect(await counts()).toEqual(['0', '0']);
});

test('the threads do TLS, with the user of the certificate and reloaded files', async () => {
  const [certificates, others] = [testCertificates(), testCertificates()];
  onTestFinished(certificates.remove);
  onTestFinished(others.remove);
  const filesOf = ({ files }) => [
    ['tls-cert-file', files.serverCert],
    ['tls-key-file', files.serverKey],
    ['tls-ca-cert-file', files.ca],
  ];
  const port = await freePort();
  const { node } = await startNode([
    ...['io-threads 2', `tls-port ${port}`, 'tls-auth-clients-user CN', 'user ada on +@all'],
    ...filesOf(certificates).map((pair) => pair.join(' ')),
  ]);
  const whoAmI = async (authority) => {
    const { cert, key } = authority.issue({ name: 'ada' });
    const socket = connectTls({ port, host: '127.0.0.1', ca: authority.client.ca, cert, key });
    socket.write('ACL WHOAMI\r\n');
    return String(await once(socket, 'data').finally(() => socket.destroy()));
  };
  expect(await whoAmI(certificates)).toBe('$3\r\nada\r\n');
  await expect(whoAmI(others)).rejects.toThrow(/certificate/);
  const client = await connect(node.port);
  expect(await client.text('CONFIG', 'SET', ...filesOf(others).flat())).toBe('OK');
  expect(await whoAmI(others)).toBe('$3\r\nada\r\n');
});

test.each([
  ['in other threads', false],
  ['on the main thread', true],
])(
  'after kill -9 the replica has every write that was acknowledged to clients %s',
  async (_, isUnix) => {
    const directory = testFolder();
    const [path, secret] = [join(directory, 'socket'), join(directory, 'secret')];
    writeFileSync(secret, randomBytes(32).toString('hex'));
    const common = ['--slotmesh-secret-file', secret, '--repl-diskless-sync-delay', '0'];
    const primary = await startProcess([...common, '--io-threads', '4', '--unixsocket', path]);
    const replica = await startProcess([
      ...common,
      '--replicaof',
      '127.0.0.1',
      String(primary.port),
    ]);
    const clients = await Promise.all([0, 1, 2].map(() => connect(isUnix ? path : primary.port)));
    await clients[0].call('SET', 'count', '0');
    expect(await clients[0].text('WAIT', '1', '0')).toBe('1');
    let acknowledged = 0;
    await Promise.allSettled(
      clients.map(async (client) => {
        for (;;) {
          acknowledged = Math.max(Number(await client.text('INCR', 'count')), acknowledged);
          if (acknowledged >= 300) primary.child.kill('SIGKILL');
        }
      }),
    );
    const reader = await connect(replica.port);
    await eventually('the link is down', async () => {
      expect(await reader.text('INFO')).toContain('master_link_status:down');
    });
    expect(acknowledged).toBeGreaterThanOrEqual(300);
    expect(Number(await reader.text('GET', 'count'))).toBeGreaterThanOrEqual(acknowledged);
  },
);

test('the replies before SHUTDOWN arrive', async () => {
  const node = await startProcess(['--io-threads', '2']);
  const client = await connect(node.port);
  client.socket.write('ECHO last\r\nSHUTDOWN\r\n');
  expect(Buffer.from(await client.next()).toString()).toBe('last');
  expect((await node.exit).code).toBe(0);
});
