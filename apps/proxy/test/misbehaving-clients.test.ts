// Clients that disconnect, send nonsense, or do not read. Others must not notice.

import { encodeCommand } from '@slotmesh/resp';
import { afterAll, expect, it } from 'vitest';
import { RawClient } from '../../../scripts/testing/clients/raw-client.ts';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { describeWithRedis } from '../../../scripts/testing/real-redis.ts';
import { redisServer } from '../../../scripts/testing/servers/server-process.ts';
import type { ProxySettings, RedisProxy } from '../src/index.ts';
import { startProxy, useProxiedCluster } from './support/proxied-cluster.ts';

describeWithRedis('a proxy', () => {
  const cluster = useProxiedCluster(redisServer);
  const others: RedisProxy[] = [];
  afterAll(() => Promise.all(others.map((proxy) => proxy.stop())));

  /** A client of another proxy for the same cluster. */
  async function connectWith(settings: Partial<ProxySettings>): Promise<[RawClient, RedisProxy]> {
    const proxy = await startProxy(cluster.servers, settings);
    others.push(proxy);
    return [await RawClient.open(proxy.port), proxy];
  }

  it('reads commands that arrive byte by byte', async () => {
    const client = await cluster.connect();
    for (const byte of encodeCommand(['SET', 'slow', 'value'])) {
      client.socket.write(Uint8Array.of(byte));
      await new Promise(setImmediate);
    }
    expect(await client.next()).toBe('+OK\r\n');
    expect(await client.call('GET slow')).toBe('$5\r\nvalue\r\n');
  });

  it('keeps the order of replies in a long pipeline over all nodes', async () => {
    const client = await cluster.connect();
    const count = 20_000;
    const lines = Array.from({ length: count }, (_, i) =>
      i % 3 === 0 ? `ECHO ${i}` : `SET key:${i} ${i} GET`,
    );
    client.socket.write(lines.map((line) => `${line}\r\n`).join(''));
    const replies = await client.take(count);
    expect(
      replies.filter((reply, i) => reply !== (i % 3 ? '$-1\r\n' : `$${`${i}`.length}\r\n${i}\r\n`)),
    ).toEqual([]);
  });

  it('goes on when a client disconnects in the middle of a command or before its replies', async () => {
    const staying = await cluster.connect();
    expect(await staying.call('PING')).toBe('+PONG\r\n');
    const { clientCount } = cluster.proxy;
    for (const rest of ['*2\r\n$3\r\nGET\r\n$5\r\nab', 'GET a\r\n'.repeat(1000)]) {
      const leaving = await cluster.connect();
      leaving.socket.write(rest);
      expect(await staying.call('ECHO here')).toBe('$4\r\nhere\r\n');
      leaving.close();
      expect(await staying.call('SET a 1')).toBe('+OK\r\n');
    }
    await eventually('the clients have left', () => {
      expect(cluster.proxy.clientCount).toBe(clientCount);
    });
  });

  it('answers everything that a client has sent before it closed its side', async () => {
    const client = await cluster.connect();
    client.socket.end('SET a 1\r\nGET a\r\nPING\r\n');
    expect(await client.take(3)).toEqual(['+OK\r\n', '$1\r\n1\r\n', '+PONG\r\n']);
    await client.closed;
  });

  it('closes the connection after QUIT and after bytes that are no command', async () => {
    for (const [sent, last] of [
      ['GET nosuch\r\nQUIT\r\nSET b 2\r\n', '+OK\r\n'],
      ['GET nosuch\r\n*1\r\n:1\r\n', "-ERR Protocol error: expected '$', got ':'\r\n"],
      ['GET nosuch\r\n*99999999999\r\n', '-ERR Protocol error: invalid multibulk length\r\n'],
      ['GET nosuch\r\n*1\r\n$99999999999\r\n', '-ERR Protocol error: invalid bulk length\r\n'],
    ]) {
      const client = await cluster.connect();
      client.socket.write(sent);
      expect(await client.take(2)).toEqual(['$-1\r\n', last]);
      await client.closed;
    }
  });

  it('runs no commands of web pages', async () => {
    const client = await cluster.connect();
    client.socket.write('POST / HTTP/1.1\r\nHost: localhost\r\n\r\nSET web 1\r\n');
    await client.closed;
    expect(await (await cluster.connect()).call('GET web')).toBe('$-1\r\n');
  });

  it('reads no more from a client that does not read, and serves the others', async () => {
    const [reader, lazy] = [await cluster.connect(), await cluster.connect()];
    const size = 1024 * 1024;
    reader.socket.write(encodeCommand(['SET', 'large', 'x'.repeat(size)]));
    expect(await reader.next()).toBe('+OK\r\n');
    lazy.socket.pause();
    const count = 60;
    // Fills the buffers of the system as well.
    for (let i = 0; i < count; i++) {
      lazy.socket.write(`GET large\r\nECHO ${i}\r\n`);
      expect(await reader.call('ECHO here')).toBe('$4\r\nhere\r\n');
    }
    lazy.socket.resume();
    const replies = await lazy.take(2 * count);
    expect(replies.filter((_, i) => i % 2).map((reply) => Number(reply.split('\r\n')[1]))).toEqual(
      Array.from({ length: count }, (_, i) => i),
    );
    expect(replies.filter((reply, i) => i % 2 === 0 && reply.length < size)).toEqual([]);
  });

  it('wants the password first', async () => {
    const [client] = await connectWith({ password: 'secret' });
    expect(await client.call('GET a')).toBe('-NOAUTH Authentication required.\r\n');
    expect(await client.call('HELLO 3')).toMatch(/^-NOAUTH HELLO .* HELLO <proto> AUTH/);
    expect(await client.call('AUTH wrong')).toContain('-WRONGPASS');
    expect(await client.call('AUTH other secret')).toContain('-WRONGPASS');
    expect(await client.call('HELLO 3 AUTH default secret SETNAME app')).toMatch(/^%7\r\n/);
    expect(await client.call('GET nosuch')).toBe('_\r\n');
    expect(await client.call('RESET')).toBe('+RESET\r\n');
    expect(await client.call('GET a')).toBe('-NOAUTH Authentication required.\r\n');
    client.close();
  });

  it('gives clients the rights of a user of the nodes', async () => {
    for (const server of cluster.servers) {
      await server.call('ACL', 'SETUSER', 'reader', 'on', '>secret', '~*', '+get', '+ping');
    }
    const [client] = await connectWith({ passLogin: true });
    expect(await client.call('GET a')).toBe('-NOAUTH Authentication required.\r\n');
    expect(await client.call('AUTH reader wrong')).toContain('-WRONGPASS');
    client.socket.write('AUTH reader secret\r\nGET nosuch\r\nSET nosuch 1\r\n');
    expect(await client.take(2)).toEqual(['+OK\r\n', '$-1\r\n']);
    expect(await client.next()).toContain('-NOPERM');
    expect(await client.call('HELLO 3 AUTH reader secret')).toMatch(/^%7/);
    expect(await client.call('GET nosuch')).toBe('_\r\n');
    expect(await client.call('RESET')).toBe('+RESET\r\n');
    expect(await client.call('GET a')).toBe('-NOAUTH Authentication required.\r\n');
    client.close();
  });

  it('refuses clients above the limit', async () => {
    const [client, proxy] = await connectWith({ maxClients: 1 });
    expect(await client.call('PING')).toBe('+PONG\r\n');
    const second = await RawClient.open(proxy.port);
    expect(await second.next()).toBe('-ERR max number of clients reached\r\n');
    await second.closed;
    client.close();
  });

  it('refuses to split writes if the settings say so', async () => {
    const [client] = await connectWith({ splitWrites: false });
    expect(await client.call('MSET a 1 b 2')).toContain('-CROSSSLOT');
    expect(await client.call('MGET nosuch1 nosuch2')).toBe('*2\r\n$-1\r\n$-1\r\n');
    client.close();
  });
});
