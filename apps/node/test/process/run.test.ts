// A node that runs: its end, its memory of itself, who may talk to it, and what each client may cost.

import { once } from 'node:events';
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { connect as connectSocket } from 'node:net';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { encodeCommand, encodeCommands } from '@slotmesh/resp';
import { describe, expect, it } from 'vitest';
import { asPairs, TestClient } from '../../../../scripts/testing/clients/test-client.ts';
import { forTest } from '../../../../scripts/testing/lifetimes.ts';
import { freeClusterPort } from '../../../../scripts/testing/ports.ts';
import type { NodeProcess } from '../support/node-process.ts';
import { start } from '../support/test-nodes.ts';

async function connect(node: NodeProcess): Promise<TestClient> {
  return forTest(await node.client());
}

describe('the end of a node', () => {
  it.each(['SIGTERM', 'SIGINT'] as const)('by %s is orderly', async (signal) => {
    const node = await start();
    const client = await connect(node);
    const { code, stdout } = await node.end(signal);
    expect(code).toBe(0);
    expect(stdout).toMatch(
      new RegExp(
        `${node.pid}:signal-handler \\(\\d+\\) Received ${signal} scheduling shutdown\\.\\.\\.`,
      ),
    );
    expect(stdout).toContain('# User requested shutdown...');
    expect(stdout).toContain('is now ready to exit, bye bye...');
    await client.closed;
    expect(existsSync(join(node.dir, 'nodes.conf.lock'))).toBe(false);
  });

  it('does not come with SIGHUP', async () => {
    const node = await start();
    node.child.kill('SIGHUP');
    const client = await connect(node);
    expect(await client.text('ping')).toBe('PONG');
  });

  it('by SHUTDOWN closes the connection without a reply', async () => {
    const node = await start();
    const client = await connect(node);
    client.socket.write(encodeCommand(['shutdown', 'nosave']));
    await client.closed;
    expect(await node.exit).toMatchObject({ code: 0, signal: null });
  });

  it('by kill -9 loses nothing that was acknowledged, and the next start works at once', async () => {
    const node = await start();
    const client = await connect(node);
    const id = await client.text('cluster', 'myid');
    expect(await client.text('cluster', 'addslotsrange', '0', '100', '200', '16383')).toBe('OK');
    expect(await client.text('cluster', 'set-config-epoch', '7')).toBe('OK');
    await node.end('SIGKILL');
    expect(existsSync(join(node.dir, 'nodes.conf.lock'))).toBe(true);
    const again = await start([], { dir: node.dir, port: node.port });
    expect(again.log).toContain(`* Node configuration loaded, I'm ${id}`);
    const nodes = await (await connect(again)).text('cluster', 'nodes');
    expect(nodes.trim()).toBe(
      `${id} :${node.port}@${node.port + 10_000} myself,master - 0 0 7 connected 0-100 200-16383`,
    );
  });
});

describe('a nodes.conf that cannot be written', () => {
  const refusal =
    'ERR The cluster configuration cannot be changed, because it cannot be saved: open: No such file or directory';

  it('keeps a node from changing the cluster, and from nothing else, until it can be written', async () => {
    const node = await start();
    const client = await connect(node);
    renameSync(node.dir, `${node.dir}-moved`);
    client.socket.write(encodeCommand(['cluster', 'addslots', '1']));
    // The change may not be saved, so the client must not get OK.
    expect(await client.next().catch(() => 'closed')).toBe('closed');
    const other = await connect(node);
    expect(await other.text('ping')).toBe('PONG');
    expect(await other.text('cluster', 'addslots', '2')).toBe(refusal);
    expect(await other.text('cluster', 'info')).toContain(
      'cluster_config_save_error:open: No such file or directory\r\n',
    );
    await node.logged('open: No such file or directory. Until it can be saved this node serves');
    renameSync(`${node.dir}-moved`, node.dir);
    await node.logged('can be saved again');
    expect(await other.text('cluster', 'addslots', '2')).toBe('OK');
    expect(await other.text('cluster', 'info')).not.toContain('cluster_config_save_error');
    const { code } = await node.end();
    expect(code).toBe(0);
    expect(readFileSync(join(node.dir, 'nodes.conf'), 'utf8')).toContain(' connected 1-2\n');
  });

  it('does not keep it from ending', async () => {
    const node = await start(['--save', '']);
    renameSync(node.dir, `${node.dir}-moved`);
    // A missing folder would be created again.
    writeFileSync(node.dir, '');
    const { code, stdout } = await node.end();
    rmSync(node.dir);
    renameSync(`${node.dir}-moved`, node.dir);
    expect(stdout).toContain("# Can't update cluster config file");
    expect(code).toBe(0);
  });

  it('does not keep it from telling who failed', async () => {
    const nodes = await Promise.all([0, 1, 2].map(() => start(['--cluster-node-timeout', '2000'])));
    const [a, b, c] = nodes;
    const [first, second] = [await connect(a), await connect(b)];
    for (const [i, node] of nodes.entries()) {
      await (await connect(node)).text('cluster', 'addslots', String(i));
      await (await connect(node)).text('cluster', 'set-config-epoch', String(i + 1));
    }
    for (const node of [b, c]) await first.text('cluster', 'meet', '127.0.0.1', String(node.port));
    const id = await first.text('cluster', 'myid');
    const knows = async (pattern: RegExp) =>
      expect.poll(() => second.text('cluster', 'nodes'), { timeout: 60_000 }).toMatch(pattern);
    await knows(/connected 0\n.*connected 2\n|connected 2\n.*connected 0\n/s);
    renameSync(a.dir, `${a.dir}-moved`);
    c.child.kill('SIGSTOP');
    // Two of three nodes have to agree: the node that cannot save still reports failures, and is not marked as failed itself.
    await knows(/ master,fail - .* connected 2\n/);
    expect(await second.text('cluster', 'nodes')).toMatch(
      new RegExp(`^${id} \\S+ master(,nofailover)? - .* connected 0$`, 'm'),
    );
    expect(await first.text('cluster', 'nodes')).toMatch(/ master,fail - .* connected 2\n/);
    renameSync(`${a.dir}-moved`, a.dir);
  });
});

describe('CONFIG over the wire', () => {
  it('is set, rewritten and read again after a restart', async () => {
    const node = await start();
    const file = join(node.dir, 'redis.conf');
    await node.end();
    writeFileSync(file, '# mine\ncluster-node-timeout 15000\nhz 10\n');
    const configured = await start([], { dir: node.dir, port: node.port, configFile: file });
    const client = await connect(configured);
    const set = [
      'config',
      'set',
      'cluster-node-timeout',
      '2222',
      'maxclients',
      '99',
      'requirepass',
      'p w',
    ];
    expect(await client.text(...set)).toBe('OK');
    expect(await client.text('config', 'rewrite')).toBe('OK');
    await configured.logged('# CONFIG REWRITE executed with success.');
    const text = readFileSync(file, 'utf8');
    expect(text).toMatch(/^# mine\ncluster-node-timeout 2222\nhz 10\n/);
    expect(text).toContain('\n# Generated by CONFIG REWRITE\n');
    expect(text).toContain('\nmaxclients 99\n');
    await configured.end();
    const again = await start([], { dir: node.dir, port: node.port, configFile: file });
    const second = await connect(again);
    expect(await second.text('ping')).toBe('NOAUTH Authentication required.');
    expect(await second.text('auth', 'p w')).toBe('OK');
    const read = asPairs(await second.call('config', 'get', 'maxclients', 'cluster-node-timeout'));
    expect([...read.values()].sort()).toEqual(['2222', '99']);
  });

  it('has no file to rewrite where none was given', async () => {
    const client = await connect(await start());
    expect(await client.text('config', 'rewrite')).toBe(
      'ERR The server is running without a config file',
    );
  });

  it('counts anew after RESETSTAT', async () => {
    const client = await connect(await start());
    await client.text('ping');
    expect(await client.text('config', 'resetstat')).toBe('OK');
    const stats = await client.text('info', 'stats');
    expect(stats).toContain('total_connections_received:0\r\n');
  });
});

describe('ports and addresses that change while a node runs', () => {
  const set = (client: TestClient, ...pairs: string[]) => client.text('config', 'set', ...pairs);
  const refused = (name: string, reason: string) =>
    `ERR CONFIG SET failed (possibly related to argument '${name}') - ${reason}`;

  it('are answered as by redis-server, and all pairs are set or none', async () => {
    const node = await start([], { cluster: false });
    const taken = await start([], { cluster: false });
    const client = await connect(node);
    const port = String(taken.port);
    const noPort = refused('port', 'Unable to listen on this port. Check server logs.');
    expect(await set(client, 'port', port, 'timeout', '7')).toBe(noPort);
    expect(await set(client, 'timeout', '7', 'port', port)).toBe(noPort);
    const noBind = refused('bind', 'Failed to bind to specified addresses.');
    expect(await set(client, 'bind', '127.0.0.1 192.0.2.1')).toBe(noBind);
    expect(await set(client, 'unixsocket', '/tmp/x')).toBe(
      refused('unixsocket', "can't set immutable config"),
    );
    const values = asPairs(await client.call('config', 'get', 'port', 'bind', 'timeout'));
    expect(Object.fromEntries(values)).toEqual({
      port: String(node.port),
      bind: '127.0.0.1',
      timeout: '0',
    });
    expect(await (await connect(node)).text('ping')).toBe('PONG');
    await node.logged(`socket 127.0.0.1:${port}: bind: Address already in use`);
    // "every address" takes the place of one on the same port.
    expect(await set(client, 'bind', '* -192.0.2.1')).toBe('OK');
    expect(await (await connect(node)).text('ping')).toBe('PONG');
    expect(await set(client, 'port', '0')).toBe('OK');
    await expect(TestClient.open(node.port)).rejects.toThrow('ECONNREFUSED');
    expect(await set(client, 'port', String(node.port))).toBe('OK');
    expect(await (await connect(node)).text('ping')).toBe('PONG');
  });

  it('take the cluster bus with them, and other nodes hear of it', async () => {
    const [a, b] = await Promise.all([start(), start()]);
    const [first, second] = [await connect(a), await connect(b)];
    await first.text('cluster', 'meet', '127.0.0.1', String(b.port));
    const seen = (text: string) =>
      expect.poll(() => second.text('cluster', 'nodes'), { timeout: 60_000 }).toContain(text);
    await seen(`127.0.0.1:${a.port}@`);
    const port = await freeClusterPort();
    expect(await set(first, 'port', String(port))).toBe('OK');
    expect(await first.text('cluster', 'nodes')).toContain(`:${port}@${port + 10_000} myself`);
    for (const one of [port, port + 10_000]) forTest(await TestClient.open(one));
    await seen(`127.0.0.1:${port}@${port + 10_000} master - `);
  });
});

describe('what a node announces of itself', () => {
  it('is in the next reply, also in the same transaction, reaches others, and survives a restart', async () => {
    const [a, b] = await Promise.all([start(), start()]);
    const file = join(a.dir, 'redis.conf');
    await a.end();
    writeFileSync(file, '');
    const options = { dir: a.dir, port: a.port, configFile: file };
    const configured = await start([], options);
    const [first, second] = [await connect(configured), await connect(b)];
    await first.text('cluster', 'addslots', '0');
    await first.text('cluster', 'meet', '127.0.0.1', String(b.port));
    const seen = (text: string) =>
      expect.poll(() => second.text('cluster', 'nodes'), { timeout: 60_000 }).toContain(text);
    await seen(' connected 0\n');
    const announced = [
      ...['cluster-announce-hostname', 'one.example.com', 'cluster-announce-ip', '127.0.0.1'],
      ...['cluster-announce-port', '7777', 'cluster-announce-bus-port', String(a.port + 10_000)],
    ];
    const place = `127.0.0.1:7777@${a.port + 10_000},one.example.com`;
    await first.text('multi');
    await first.text('config', 'set', ...announced);
    await first.text('cluster', 'nodes');
    await first.text('cluster', 'slots');
    const replies = await first.text('exec');
    expect(replies).toContain(`${place} myself,master`);
    expect(replies).toContain('127.0.0.1\n7777\n');
    expect(replies).toContain('hostname\none.example.com');
    await seen(place);
    expect(await first.text('config', 'rewrite')).toBe('OK');
    await configured.end();
    const again = await connect(await start([], options));
    expect(await again.text('cluster', 'nodes')).toContain(`${place} myself,master`);
  });
});

const IO_THREADS = ['1', '2'];

function startWithThreads(threads: string): typeof start {
  return (args = [], options) => start(['--io-threads', threads, ...args], options);
}

describe.each(IO_THREADS)('who may talk to a node, io-threads %s', (threads) => {
  const start = startWithThreads(threads);
  const outside = Object.values(networkInterfaces())
    .flat()
    .find((address) => address !== undefined && !address.internal && address.family === 'IPv4');

  it('protected mode lets in nobody from outside', async ({ skip }) => {
    skip(outside === undefined, 'this machine has no IPv4 address but loopback');
    const node = await start(['--bind', '*']);
    const stranger = forTest(await TestClient.open(node.port, { host: outside?.address }));
    expect((await stranger.next()) as { message: string }).toMatchObject({
      message: expect.stringMatching(/^DENIED Redis is running in protected mode because/),
    });
    await stranger.closed;
    const local = await connect(node);
    expect(await local.text('config', 'set', 'protected-mode', 'no')).toBe('OK');
    const guest = forTest(await TestClient.open(node.port, { host: outside?.address }));
    expect(await guest.text('ping')).toBe('PONG');
    await local.text('config', 'set', 'protected-mode', 'yes', 'requirepass', 'secret');
    const known = forTest(await TestClient.open(node.port, { host: outside?.address }));
    expect(await known.text('auth', 'secret')).toBe('OK');
  });

  it('nobody is taken for a local client because the connection was reset before it was accepted', async () => {
    const node = await start([], { cluster: false });
    node.child.kill('SIGSTOP');
    const stranger = connectSocket({ port: node.port, host: '127.0.0.1' });
    stranger.on('error', () => undefined);
    await once(stranger, 'connect');
    await new Promise((resolve) => stranger.write(encodeCommand(['set', 'a', 'b']), resolve));
    stranger.resetAndDestroy();
    node.child.kill('SIGCONT');
    const client = await connect(node);
    expect(await client.text('ping')).toBe('PONG');
    expect(await client.call('exists', 'a')).toBe(0);
    expect(await client.text('info', 'stats')).toContain('rejected_connections:1\r\n');
  });

  it('a password is asked for, and may come with a user line as Redis writes it', async () => {
    const hash = '2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b';
    const node = await start(['--user', 'default', 'on', `#${hash}`, '~*', '&*', '+@all']);
    const client = await connect(node);
    expect(await client.text('get', 'a')).toBe('NOAUTH Authentication required.');
    expect(await client.text('auth', 'wrong')).toMatch(/^WRONGPASS /);
    expect(await client.text('auth', 'default', 'secret')).toBe('OK');
    expect(await client.text('ping')).toBe('PONG');
  });

  it('at most maxclients, whoever they are', async () => {
    const node = await start(['--maxclients', '2']);
    const [first, second] = [await connect(node), await connect(node)];
    expect(await first.text('ping')).toBe('PONG');
    const third = await connect(node);
    expect((await third.next()) as { message: string }).toMatchObject({
      message: 'ERR max number of clients + cluster connections reached',
    });
    await third.closed;
    expect(await first.text('info', 'stats')).toContain('rejected_connections:1\r\n');
    second.close();
    await second.closed;
    // The place is free once the node has noticed.
    for (;;) {
      const next = await connect(node);
      const reply = await next.text('ping').catch(() => 'closed');
      if (reply === 'PONG') break;
    }
  });

  it('nobody who is idle for longer than timeout, but for subscribers', async () => {
    const node = await start(['--timeout', '1']);
    const subscriber = await connect(node);
    await subscriber.call('subscribe', 'news');
    const idle = await connect(node);
    await idle.closed;
    const publisher = await connect(node);
    expect(await publisher.call('publish', 'news', 'still there')).toBe(1);
  });
});

describe.each(IO_THREADS)('what a client may cost, io-threads %s', (threads) => {
  const start = startWithThreads(threads);
  it('before it has logged in: few and short arguments', async () => {
    const node = await start(['--requirepass', 'secret']);
    for (const [command, reply] of [
      [
        Array.from({ length: 11 }, () => 'x'),
        'ERR Protocol error: unauthenticated multibulk length',
      ],
      [['auth', 'x'.repeat(17_000)], 'ERR Protocol error: unauthenticated bulk length'],
    ] as const) {
      const client = await connect(node);
      expect(await client.text(...command)).toBe(reply);
      await client.closed;
    }
    const client = await connect(node);
    expect(await client.text('auth', 'secret')).toBe('OK');
    expect(await client.text('mget', ...Array.from({ length: 30 }, () => '{x}'))).toMatch(
      /^CLUSTERDOWN/,
    );
  });

  it('before it has logged in: no replies that it does not read', async () => {
    const node = await start(['--requirepass', 'secret', '--loglevel', 'verbose']);
    const client = await connect(node);
    client.socket.pause();
    const flood = Buffer.concat(Array.from({ length: 5000 }, () => encodeCommand(['get', 'x'])));
    while (!client.socket.destroyed && !node.log.includes('output buffer limits')) {
      client.socket.write(flood);
      await new Promise(setImmediate);
    }
    await node.logged('closed for overcoming of output buffer limits (hard)');
  });

  it('replies that it does not read, up to its class', async () => {
    const limits = 'normal 4mb 0 0 pubsub 1mb 0 0';
    const node = await start(['--client-output-buffer-limit', ...limits.split(' ')]);
    const admin = await connect(node);
    await admin.text('cluster', 'addslotsrange', '0', '16383');
    const subscriber = await connect(node);
    await subscriber.call('subscribe', 'news');
    subscriber.socket.pause();
    const message = 'x'.repeat(100_000);
    while (!node.log.includes('output buffer limits')) await admin.call('publish', 'news', message);
    expect(node.log).toMatch(/output buffer limits \(hard\): (\d{7}) bytes wait/);

    const reader = await connect(node);
    while ((await reader.text('set', 'big', message)) !== 'OK');
    reader.socket.pause();
    const gets = encodeCommands(Array.from({ length: 500 }, () => ['get', 'big']));
    const before = node.log.length;
    while (!node.log.slice(before).includes('output buffer limits')) {
      reader.socket.write(gets);
      await new Promise(setImmediate);
    }
    expect(await admin.text('ping')).toBe('PONG');
  });

  it('commands that never end, up to client-query-buffer-limit', async () => {
    const node = await start(['--client-query-buffer-limit', '1mb']);
    const client = await connect(node);
    client.socket.write(`*2\r\n$3\r\nget\r\n$${8 << 20}\r\n`);
    const part = Buffer.alloc(1 << 18, 'x');
    while (!client.socket.destroyed) {
      client.socket.write(part);
      await new Promise(setImmediate);
    }
    const other = await connect(node);
    expect(await other.text('ping')).toBe('PONG');
  });

  it('answers a client that sends and then only listens', async () => {
    const node = await start();
    const client = await connect(node);
    client.socket.end(encodeCommands([['ping'], ['echo', 'last']]));
    expect(await client.next()).toBe('PONG');
    expect(Buffer.from((await client.next()) as Uint8Array).toString()).toBe('last');
    await client.closed;
  });
});
