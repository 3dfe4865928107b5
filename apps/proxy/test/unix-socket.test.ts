// Clients of the proxy on a unix socket.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { RawClient } from '../../../scripts/testing/clients/raw-client.ts';
import { testFolder } from '../../../scripts/testing/lifetimes.ts';
import { describeWithRedis } from '../../../scripts/testing/real-redis.ts';
import { redisServer } from '../../../scripts/testing/servers/server-process.ts';
import type { ProxySettings, RedisProxy } from '../src/index.ts';
import { parseCommandLine } from '../src/settings/command-line.ts';
import { checkSettings } from '../src/settings/settings.ts';
import { bin, portOf } from './support/program.ts';
import { startProxy, useProxiedCluster } from './support/proxied-cluster.ts';

const settingsOf = (line: string) =>
  parseCommandLine(`--cluster 127.0.0.1:1 ${line}`.split(' '), () => '');

it('reads the permissions as an octal number', () => {
  const settings = settingsOf('--unixsocket /a --unixsocketperm 0770 --port none');
  expect(settings).toMatchObject({ unixSocket: '/a', unixSocketPerm: 0o770, port: -1 });
});

it.each([
  ['--unixsocket /a --unixsocketperm 778', /must be an octal number/],
  ['--unixsocket /a --unixsocketperm 1777', /must be an octal number/],
  ['--unixsocketperm 700', /unixsocketperm needs unixsocket/],
  [`--unixsocket /${'é'.repeat(54)}`, /may have 10[37] bytes/],
  ['--port none', /needs a port/],
])('refuses %s', (line, message) => {
  expect(() => checkSettings(settingsOf(line))).toThrow(message);
});

describeWithRedis('a proxy with a unix socket', () => {
  const cluster = useProxiedCluster(redisServer);
  const newPath = () => join(testFolder(), 'p.sock');

  async function start(settings: Partial<ProxySettings>): Promise<RedisProxy> {
    const proxy = await startProxy(cluster.servers, settings);
    onTestFinished(() => proxy.stop());
    return proxy;
  }

  async function open(place: string | number): Promise<RawClient> {
    const client = await RawClient.open(place);
    onTestFinished(() => client.close());
    return client;
  }

  it.each([1, 2])('serves clients as on its port, with %d workers', async (workers) => {
    const path = newPath();
    const settings = { unixSocketPerm: 0o660, password: 'secret', maxClients: 3, workers };
    const proxy = await start({ unixSocket: path, ...settings });
    expect(statSync(path).mode & 0o777).toBe(0o660);
    const clients = [await open(path), await open(path), await open(proxy.port)];
    for (const client of clients) {
      expect(await client.call('GET a')).toMatch(/^-NOAUTH /);
      expect(await client.call('AUTH secret')).toBe('+OK\r\n');
      expect(await client.call('SET a 1')).toBe('+OK\r\n');
    }
    expect(await (await open(path)).next()).toMatch(/^-ERR max number of clients/);
    const lines = (await clients[2].call('CLIENT LIST')).match(/id=.*/g) ?? [];
    expect(lines.map((line) => /flags=(\w+)/.exec(line)?.[1]).sort()).toEqual(['N', 'U', 'U']);
    expect(await clients[0].call('CLIENT INFO')).toContain(` addr=${path}:0 laddr=${path}:0 `);
    expect(await clients[2].call('CLIENT KILL FLAGS U')).toBe(':2\r\n');
    await proxy.stop();
    expect(existsSync(path)).toBe(false);
  });

  it('can have no port', async () => {
    const path = newPath();
    expect((await start({ unixSocket: path, port: -1 })).port).toBe(-1);
    expect(await (await open(path)).call('INFO server')).toContain('tcp_port:0\r\n');
  });

  it('leaves a socket in use and another file alone', async () => {
    const [path, file] = [newPath(), newPath()];
    await start({ unixSocket: path });
    await expect(start({ unixSocket: path })).rejects.toMatchObject({ code: 'EADDRINUSE' });
    expect(await (await open(path)).call('PING')).toBe('+PONG\r\n');
    writeFileSync(file, 'kept');
    await expect(start({ unixSocket: file })).rejects.toMatchObject({ code: 'ENOTSOCK' });
    expect(readFileSync(file, 'utf8')).toBe('kept');
  });

  it('gives its path to the next proxy while its clients drain', async () => {
    const path = newPath();
    const first = await start({ unixSocket: path, drainSeconds: 60 });
    const client = await open(path);
    await client.call('PING');
    const stopped = first.stop();
    await start({ unixSocket: path });
    expect(await client.call('PING')).toBe('+PONG\r\n');
    client.close();
    await stopped;
    expect(await (await open(path)).call('PING')).toBe('+PONG\r\n');
  });

  it('replaces the socket of a proxy that was killed', async () => {
    const path = newPath();
    const args = ['--cluster', cluster.servers[0].address, '--port', '0', '--unixsocket', path];
    const child = spawn(process.execPath, [bin, ...args], { stdio: ['ignore', 'pipe', 'inherit'] });
    await portOf(child).finally(() => child.kill('SIGKILL'));
    await once(child, 'exit');
    expect(statSync(path).isSocket()).toBe(true);
    await start({ unixSocket: path });
    expect(await (await open(path)).call('PING')).toBe('+PONG\r\n');
  });
});
