// What operators use: metrics, the slow log, reload and drain.

import { expect, it } from 'vitest';
import { MetricsPage } from '../../../packages/metrics/src/index.ts';
import { Histogram } from '../../../packages/proxy-core/src/metrics/histogram.ts';
import { RawClient } from '../../../scripts/testing/clients/raw-client.ts';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { describeWithPromtool, promtoolFindings } from '../../../scripts/testing/promtool.ts';
import { describeWithRedis, freePort } from '../../../scripts/testing/real-redis.ts';
import { redisServer } from '../../../scripts/testing/servers/server-process.ts';
import { startProxy, useProxiedCluster } from './support/proxied-cluster.ts';

it('a histogram has cumulative buckets in seconds', () => {
  const histogram = new Histogram();
  for (const durationMs of [0, 0.0015, 0.003, 1e9]) histogram.add(durationMs);
  const page = new MetricsPage();
  histogram.addTo(page, { name: 'x', type: 'histogram', help: 'x' }, { a: 'b' });
  const lines = page.text().split('\n').slice(2);
  expect(lines.slice(0, 4)).toEqual([
    'x_bucket{a="b",le="0.000001"} 1',
    'x_bucket{a="b",le="0.000002"} 2',
    'x_bucket{a="b",le="0.000004"} 3',
    'x_bucket{a="b",le="0.000008"} 3',
  ]);
  expect(lines.slice(-4)).toEqual([
    'x_bucket{a="b",le="+Inf"} 4',
    'x_sum{a="b"} 1000000.0000045',
    'x_count{a="b"} 4',
    '',
  ]);
});

describeWithRedis('a proxy', () => {
  const cluster = useProxiedCluster(redisServer);

  it('tells Prometheus what it does', async () => {
    const metricsPort = await freePort();
    const proxy = await startProxy(cluster.servers, { metricsPort });
    const client = await RawClient.open(proxy.port);
    for (const line of ['SET a 1', 'MGET a b', 'LPUSH a 1', 'GET a']) await client.call(line);
    const get = (path: string) => fetch(`http://127.0.0.1:${metricsPort}${path}`);
    const text = await (await get('/metrics')).text();
    for (const line of [
      'commands_total 4',
      'split_commands_total 1',
      'clients 1',
      'shared_connections 2',
      'waiting_commands 0',
      'primaries 3',
      'node_errors_total{error="WRONGTYPE"} 1',
      'command_seconds_count{command="mget"} 2',
      'command_seconds_count{command="set"} 1',
    ]) {
      expect(text.split('\n')).toContain(`slotmesh_proxy_${line}`);
    }
    expect(text).toContain(`slotmesh_proxy_node_seconds_count{node="127.0.0.1:`);
    expect((await get('/ready')).status).toBe(200);
    expect((await get('/nosuch')).status).toBe(404);
    client.close();
    await proxy.stop();
  });

  describeWithPromtool('its metrics', () => {
    it('pass promtool, also with a quote in the first word of an error', async () => {
      const metricsPort = await freePort();
      const proxy = await startProxy(cluster.servers, { metricsPort });
      const client = await RawClient.open(proxy.port);
      await client.call('EVAL return{err=string.char(65,34,66,32,67)} 1 a');
      const text = await (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text();
      expect(text).toContain('slotmesh_proxy_node_errors_total{error=');
      expect(promtoolFindings(text)).toBe('');
      client.close();
      await proxy.stop();
    });
  });

  it('remembers slow commands', async () => {
    const proxy = await startProxy(cluster.servers, { slowLogMs: 0, slowLogEntries: 2 });
    const client = await RawClient.open(proxy.port);
    for (const line of ['GET 1', 'GET 2', `SET 3 ${'x'.repeat(200)}`]) await client.call(line);
    expect(await client.call('SLOWLOG LEN')).toBe(':2\r\n');
    const log = await client.call('SLOWLOG GET');
    expect(log).toMatch(/^\*2\r\n\*6\r\n:\d+\r\n:\d+\r\n:\d+\r\n\*3\r\n\$3\r\nSET\r\n/);
    expect(log).toContain(`${'x'.repeat(128)}... (72 more bytes)`);
    expect(await client.call('SLOWLOG RESET')).toBe('+OK\r\n');
    expect(await client.call('SLOWLOG GET -1')).toBe('*0\r\n');
    client.close();
    await proxy.stop();
  });

  it('changes its settings while it runs', async () => {
    const proxy = await startProxy(cluster.servers);
    const client = await RawClient.open(proxy.port);
    expect(await client.call('MSET a 1 b 2')).toBe('+OK\r\n');
    const { port } = proxy;
    proxy.reload({ ...proxy.settings, splitWrites: false, port: 1 });
    expect(await client.call('MSET a 1 b 2')).toContain('-CROSSSLOT');
    expect({ port: proxy.port, setting: proxy.settings.port }).toEqual({ port, setting: 0 });
    client.close();
    await proxy.stop();
  });

  it('lets clients finish their work when it stops', async () => {
    const proxy = await startProxy(cluster.servers, { drainSeconds: 60 });
    const client = await RawClient.open(proxy.port);
    await client.call('SET a 1');
    const stopped = proxy.stop();
    expect(await client.call('GET a')).toBe('$1\r\n1\r\n');
    await eventually('nobody can connect', async () => {
      await expect(RawClient.open(proxy.port)).rejects.toThrow('ECONNREFUSED');
    });
    client.close();
    await stopped;
  });
});
