import { once } from 'node:events';
import { connect } from 'node:net';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { forTest } from '../../../../scripts/testing/lifetimes.ts';
import { type ClusterOptions, type ProxyOptions, startCluster } from '../../src/testing/index.ts';

/** One key for each of three primaries. */
const DATA = { a: '1', b: '2', c: '3' };

async function start(proxy: true | ProxyOptions, options: ClusterOptions = {}) {
  return forTest(await startCluster({ data: DATA, ...options, proxy }));
}

async function clientOf(url: string) {
  const client = createClient({ url }).on('error', () => undefined);
  await client.connect();
  onTestFinished(() => client.destroy());
  return client;
}

describe('the proxy of startCluster', () => {
  it('serves plain clients, by its port and by streams', async () => {
    const lines: string[] = [];
    const { proxy } = await start(true, { log: (line) => lines.push(line) });
    expect(lines).toContain(`${proxy.port}: The cluster has 3 primaries`);
    const client = await clientOf(proxy.url);
    expect(await client.mGet(['a', 'b', 'c'])).toEqual(['1', '2', '3']);
    const byStream = new Redis({ Connector: proxy.Connector });
    expect(await byStream.dbsize()).toBe(3);
    byStream.disconnect();
    expect(await proxy.call('INFO', 'server')).toContain(`tcp_port:${proxy.port}`);
  });

  it('keeps its clients through a kill, a manual failover and a moving slot', async () => {
    const cluster = await start(true);
    const client = await clientOf(cluster.proxy.url);
    expect(await client.incr('a')).toBe(2);
    await cluster.healed();
    cluster.nodeOf('a').kill();
    await cluster.healed();
    expect(await client.incr('a')).toBe(3);
    await cluster.nodeOf('b').replicas[0].failover();
    expect(await client.incr('b')).toBe(3);
    await cluster.moveSlots(cluster.slotOf('c'), cluster.nodeOf('b'));
    expect(await client.incr('c')).toBe(4);
  });

  it("gives up by the cluster's clock", async () => {
    const cluster = await start({ retrySeconds: 600 }, { replicas: 0 });
    cluster.nodeOf('a').kill();
    const reply = cluster.proxy.call('GET', 'a').catch((error: Error) => error.message);
    await cluster.advance('11 minutes');
    expect(await reply).toMatch(/^CLUSTERDOWN/);
  });

  it('keeps subscribers and blocked clients over a month', async () => {
    const cluster = await start(true);
    const subscriber = await clientOf(cluster.proxy.url);
    const messages: string[] = [];
    await subscriber.subscribe('news', (message) => messages.push(message));
    const popped = cluster.proxy.call('BLPOP', 'jobs', 0);
    await cluster.advance('30 days');
    await cluster.proxy.call('RPUSH', 'jobs', 'one');
    expect(await popped).toEqual(['jobs', 'one']);
    await cluster.proxy.call('PUBLISH', 'news', 'hello');
    await expect.poll(() => messages, { timeout: 60_000 }).toEqual(['hello']);
  });

  it.each([
    [true, 'secret', ':secret@'],
    [{ password: 'own' }, 'secret', ':own@'],
    [{ password: '' }, 'secret', '//127'],
    [{ passLogin: true }, 'secret', ':secret@'],
    [{ passLogin: true }, '', '@'],
  ] as const)('has a URL that logs in: %j, requirepass %j', async (options, requirepass, part) => {
    const { proxy } = await start(options, { replicas: 0, config: { requirepass } });
    expect(proxy.url).toContain(part);
    expect(await (await clientOf(proxy.url)).get('a')).toBe('1');
    expect(await proxy.call('GET', 'b')).toBe('2');
  });

  it('takes settings', async () => {
    const { proxy } = await start({ splitWrites: false }, { replicas: 0 });
    await expect(proxy.call('DEL', 'a', 'b')).rejects.toThrow('CROSSSLOT');
  });

  it('ends with the cluster', async () => {
    const cluster = await start(true, { replicas: 0 });
    const socket = connect(cluster.proxy.port, cluster.proxy.host).on('error', () => undefined);
    socket.write('PING\r\n');
    await once(socket, 'data');
    await Promise.all([new Promise((resolve) => socket.on('close', resolve)), cluster.stop()]);
    await expect(cluster.proxy.call('PING')).rejects.toMatchObject({ code: 'STOPPED' });
  });

  it('is there only on request', async () => {
    const cluster = await startCluster({ primaries: 1, replicas: 0 });
    await cluster.stop();
    expect(cluster.proxy).toBeNull();
  });

  it.each([
    ['yes', "proxy must be true, false or an object with settings, not 'yes'"],
    [{ workers: 2 }, 'proxy: there is no setting workers, only password, '],
    [{ connections: 0 }, 'proxy: connections must be a whole number from 1 on, not 0'],
    [{ retrySeconds: Number.NaN }, 'proxy: retrySeconds must be a number from 0 on, not NaN'],
    [{ reads: 'any' }, 'proxy: reads must be one of primary, '],
  ])('refuses %j', async (proxy, message) => {
    await expect(startCluster({ proxy } as ClusterOptions)).rejects.toThrow(message);
  });
});
