// The port of a real node: tokens, TLS, and a small heap.

import { once } from 'node:events';
import { get } from 'node:https';
import { connect } from 'node:net';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import fc from 'fast-check';
import { afterEach, expect, it, onTestFinished } from 'vitest';
import { testCertificates } from '../../../../scripts/testing/certificates.ts';
import { until } from '../../../../scripts/testing/eventually.ts';
import { forTest, testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { ServerProcess, slotmeshNode } from '../../../../scripts/testing/servers/server-process.ts';
import { RedisProxy } from '../../src/index.ts';
import { startCluster } from '../../src/testing/index.ts';
import { freePorts } from '../support/free-ports.ts';
import { endAll, Program } from '../support/program.ts';
import { clientOf, listen, post } from './support.ts';

afterEach(endAll);

const SMALL = { ...slotmeshNode, args: ['--max-old-space-size=256', ...slotmeshNode.args] };
const MIB = 1024 * 1024;

async function startNode(...args) {
  const [port] = await freePorts(1);
  const flags = `--cluster-enabled no --rest-port ${port} --rest-token main-secret --rest-readonly-token read-secret`;
  const node = forTest(await ServerProcess.start(SMALL, [...flags.split(' '), ...args]));
  await until('the port is open', () => node.log().includes('UPSTASH_REDIS_REST_URL'));
  return { node, port, url: `http://127.0.0.1:${port}`, token: 'main-secret' };
}

async function openStream({ port, token }, path) {
  const socket = connect(port, '127.0.0.1').on('error', () => undefined);
  onTestFinished(() => void socket.destroy());
  socket.write(`GET ${path}?_token=${token} HTTP/1.1\r\nHost: a\r\n\r\n`);
  await once(socket, 'readable');
  return socket;
}

it('gives each token its rights, also on one connection, and shows none', async () => {
  const rest = await startNode('--loglevel', 'debug');
  const monitor = await openStream(rest, '/monitor');
  const as = async (token, line) => (await post({ ...rest, token }, '/', line.split(' ')))[1];
  await as(rest.token, 'ACL SETUSER app on >user-secret ~app:* +@all');
  expect((await as(rest.token, 'ACL RESTTOKEN app wrong')).error).toMatch(/^WRONGPASS/);
  const user = (await as(rest.token, 'ACL RESTTOKEN app user-secret')).result;
  expect(await as(user, 'JSON.SET app:1 $ 1')).toEqual({ result: 'OK' });
  expect(await as(rest.token, 'ACL WHOAMI')).toEqual({ result: 'default' });
  expect(await as('read-secret', 'JSON.GET app:1')).toEqual({ result: '1' });
  for (const line of ['SET a 1', 'ACL RESTTOKEN default any'])
    expect((await as(user, line)).error).toMatch(/^NOPERM/);
  for (const line of [
    'SET a 1',
    'GETDEL a',
    'KEYS *',
    'SCAN 0',
    'PUBLISH a b',
    'CONFIG GET *',
    'EVAL_RO return 0',
    'ACL RESTTOKEN default any',
  ])
    expect((await as('read-secret', line)).error).toMatch(/^NOPERM/);
  expect((await post({ ...rest, token: 'read-secret' }, '/monitor'))[0]).toBe(400);
  await as(user, 'ACL SETUSER app resetpass >new');
  expect((await as(user, 'PING')).error).toMatch(/^WRONGPASS/);
  await rest.node.call('CLIENT', 'KILL', 'TYPE', 'normal');
  const seen = await text(monitor);
  expect(seen).toMatch(/data: "OK"\n.*data: [\d.]+ \[0 127.0.0.1:\d+\] "JSON.GET"/s);
  expect(seen + rest.node.log().replace(/^UPSTASH_.*/gm, '')).not.toContain('-secret');
});

it('makes a token with ACL GENTOKEN that is the password of its user', async () => {
  const rest = await startNode();
  const [, [{ result: token }, pong]] = await post(rest, '/pipeline', [
    ['ACL', 'GENTOKEN', 'app'],
    ['PING'],
  ]);
  const as = async (path) => (await post({ ...rest, token }, path))[1];
  expect([pong, (await as('/ping')).error]).toEqual([
    { result: 'PONG' },
    expect.stringMatching(/^WRONGPASS/),
  ]);
  await post(rest, '/', ['ACL', 'SETUSER', 'app', 'on', `>${token}`, '+@all']);
  expect(await as('/acl/whoami')).toEqual({ result: 'app' });
  expect((await as('/acl/gentoken/default')).error).toMatch(/^NOPERM/);
});

it('runs no write for HEAD, and takes a trailing slash, an empty body and line breaks', async () => {
  const rest = await startNode();
  const head = async (path) =>
    (await fetch(`${rest.url}${path}?_token=${rest.token}`, { method: 'HEAD' })).status;
  expect([await head('/incr/n'), await head('/get/n'), await head('/info')]).toEqual([
    400, 200, 200,
  ]);
  const results = [];
  for (const path of ['/get/n/', '/hset/h/f', '/hset/h/g/', '/hgetall/h/'])
    results.push((await post(rest, path))[1].result);
  expect(results).toEqual([null, 1, 1, ['f', '', 'g', '']]);
  const redis = clientOf(rest);
  const messages = await listen(redis, 'c');
  const sent = ['data: "é\\n"\r\n\n', '\n\n\nDONE\n', 'a\\nb'];
  for (const message of sent) await redis.publish('c', message);
  await until('all arrive', () => messages.length === sent.length);
  expect(messages).toEqual(sent);
});

it('counts unread responses in maxmemory-clients', async () => {
  const rest = await startNode('--maxmemory-clients', '40mb');
  for (let i = 0; i < 4; i++) await post(rest, `/set/${i}`, Buffer.alloc(15 * MIB, `${i}`));
  for (let i = 0; i < 4; i++) await openStream(rest, `/get/${i}`);
  await until('some are evicted', async () =>
    /evicted_clients:[1-9]/.test(await rest.node.text('INFO', 'stats')),
  );
});

it('closes stalled clients when all unsent output is too large, and serves the others', async () => {
  const rest = await startNode();
  await post(rest, '/set/k', Buffer.alloc(15 * MIB, 'a'));
  for (let i = 0; i < 11; i++) await openStream(rest, `/getrange/k/${i}/-1`);
  await until('the log tells', () => rest.node.log().includes('unsent output of all HTTP clients'));
  expect((await post(rest, '/get/k'))[1].result).toHaveLength(15 * MIB);
});

it('fails and doubles no write at an orderly restart, if the client retries', async () => {
  const rest = await startNode('--save', '3600 1');
  const redis = clientOf(rest, {
    enableAutoPipelining: false,
    retry: { retries: 1000, backoff: () => 50 },
  });
  let answered = 0;
  let isOver = false;
  const callers = Promise.allSettled(
    Array.from({ length: 8 }, async () => {
      for (; !isOver; answered++) await redis.incr('n');
    }),
  );
  await until('the load runs', () => answered > 50);
  await rest.node.kill('SIGTERM');
  isOver = true;
  await rest.node.start();
  expect((await callers).filter(({ reason }) => reason)).toEqual([]);
  expect(await redis.get('n')).toBe(answered);
});

it('speaks HTTPS at a node, a proxy and a test cluster', async () => {
  const { files, client, remove } = testCertificates();
  onTestFinished(remove);
  const flags = [
    '--tls-cert-file',
    files.serverCert,
    '--tls-key-file',
    files.serverKey,
    '--tls-auth-clients',
    'no',
  ];
  const { port, token } = await startNode(
    '--rest-tls',
    'yes',
    '--tls-port',
    `${(await freePorts(1))[0]}`,
    ...flags,
  );
  const plain = forTest(await startCluster({ singleShard: true }));
  const proxy = forTest(
    await RedisProxy.start({
      ...{ cluster: [{ host: '127.0.0.1', port: plain.port }], logLevel: 'warning', password: 'p' },
      ...{
        tlsPort: 0,
        tlsCertFile: files.serverCert,
        tlsKeyFile: files.serverKey,
        tlsAuthClients: 'no',
      },
      ...{ restPort: 0, restToken: token, restTls: true },
    }),
  );
  const { rest, tls } = forTest(await startCluster({ proxy: true, rest: true, tls: true }));
  const urls = [port, proxy.restPort].map(
    (one) => `https://127.0.0.1:${one}/incr/n?_token=${token}`,
  );
  for (const url of [...urls, `${rest.url}/incr/n?_token=${rest.token}`]) {
    const [response] = await once(get(url, { ca: [client.ca, tls.ca], agent: false }), 'response');
    expect(await text(response)).toBe('{"result":1}');
  }
});

it.each([
  ['node --rest-port 1', 'needs --rest-token'],
  ['node --rest-token t', 'needs --rest-port'],
  ['node --rest-port 1 --rest-token t --cluster-enabled yes', 'to the proxy'],
  ['node --rest-port 1 --rest-token t --rest-tls yes', 'needs tls-port'],
  ['proxy --check-config --cluster a:1 --rest-port 1', 'needs rest-token'],
  [
    'proxy --check-config --cluster a:1 --rest-port 1 --rest-token t --rest-origins app',
    'is no origin',
  ],
  [
    'proxy --check-config --cluster a:1 --rest-port 1 --rest-token t --reads nearest',
    'their own writes',
  ],
  ['cluster --rest-port 1', 'needs --rest-token'],
])('refuses %s', async (line, message) => {
  const program = new Program(testFolder(), ...line.split(' '));
  await until(message, () => (program.stdout + program.stderr).includes(message));
  expect(program.stdout).not.toContain('Ready');
});

it('outlasts bodies at and past the limits, and random ones, with a heap of 256 MB', async () => {
  const rest = await startNode();
  const status = async (path, body) => (await post(rest, path, body))[0];
  expect(await status('/set/large', Buffer.alloc(16 * MIB, 'a'))).toBe(200);
  expect(await status('/set/large', Buffer.alloc(16 * MIB + 1))).toBe(413);
  expect(await status('/set/large', Readable.from(Array(300).fill(Buffer.alloc(MIB))))).toBe(413);
  expect(await status('/pipeline', '['.repeat(16 * MIB))).toBe(400);
  expect(await status('/', `[${'0,'.repeat(7 * MIB)}0]`)).toBe(413);
  expect(await status('/pipeline', Array(100_001).fill(['PING']))).toBe(413);
  expect(await status('/pipeline', Array(100).fill(['GET', 'large']))).toBe(413);
  expect(await status('/', ['RPUSH', 'list', ...Array(999_998).fill(1)])).toBe(200);
  expect((await post(rest, '/lrange/list/0/-1'))[1].result).toHaveLength(999_998);
  const pipeline = JSON.stringify(Array(100_000).fill(['INCR', 'n']));
  const statuses = await Promise.all(
    Array.from({ length: 20 }, () => status('/pipeline', pipeline)),
  );
  const served = statuses.filter((one) => one !== 503);
  expect([...new Set(served), await clientOf(rest).get('n')]).toEqual([
    200,
    served.length * 100_000,
  ]);
  const piece = fc.tuple(
    fc.constantFrom('[', ']', '"', ',', '\\', '\\u00e9', '1', ' ', '{"a":', '["ECHO","a"],', 'é'),
    fc.constantFrom(1, 1, 2, 50_000),
  );
  await fc.assert(
    fc.asyncProperty(
      fc.constantFrom('/', '/pipeline', '/multi-exec'),
      fc.constantFrom('', '[', '[["ECHO","'),
      fc.array(piece),
      async (path, head, pieces) => {
        const body = head + pieces.map(([part, count]) => part.repeat(count)).join('');
        expect([200, 400, 413]).toContain(await status(path, body));
      },
    ),
  );
  expect(await status('/set/large', Buffer.alloc(16 * MIB))).toBe(200);
});

it('cuts off subscribers that read nothing, of 1,000, and still serves one that reads', async () => {
  const rest = await startNode();
  const redis = clientOf(rest);
  for (let i = 0; i < 1000; i++) await openStream(rest, `/subscribe/${i < 10 ? 'busy' : 'calm'}`);
  const messages = await listen(redis, 'busy');
  for (let i = 0; i < 20; i++) expect(await redis.publish('calm', 'a'.repeat(1000))).toBe(990);
  for (let count = 1, receivers = 11; receivers > 1; count++) {
    receivers = await redis.publish('busy', 'a'.repeat(500_000));
    await until('the reader has it', () => messages.length === count);
    expect(count).toBeLessThan(200);
  }
  await until('the log tells', () => rest.node.log().includes('too many messages unread'));
});
