// The monitor and the limit of clients at a proxy.

import { once } from 'node:events';
import { get } from 'node:http';
import { connect } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { until } from '../../../../scripts/testing/eventually.ts';
import { forTest } from '../../../../scripts/testing/lifetimes.ts';
import { RedisProxy } from '../../src/index.ts';
import { startCluster } from '../../src/testing/index.ts';
import { post } from './support.ts';

async function start(settings = {}) {
  const cluster = forTest(await startCluster());
  const proxy = forTest(
    await RedisProxy.start({
      cluster: [{ host: '127.0.0.1', port: cluster.port }],
      ...{ port: 0, restPort: 0, restToken: 't', logLevel: 'warning' },
      ...settings,
    }),
  );
  return { cluster, proxy, url: `http://127.0.0.1:${proxy.restPort}`, token: 't' };
}

async function monitor({ url, token }) {
  const [response] = await once(get(`${url}/monitor?_token=${token}`), 'response');
  onTestFinished(() => void response.destroy());
  const seen = { response, text: '' };
  response.on('data', (chunk) => {
    seen.text += chunk;
  });
  return seen;
}

it('monitors all primaries, follows a failover, and leaves no connection', async () => {
  const rest = await start();
  const { cluster } = rest;
  const seen = await monitor(rest);
  const keys = ['a', 'b', 'c'];
  expect(new Set(keys.map((key) => cluster.nodeOf(key))).size).toBe(3);
  for (const key of keys) await post(rest, `/set/${key}/first`);
  await until('each write shows once', () => seen.text.match(/"first"/g)?.length === 3);
  expect(seen.text).toMatch(/^data: "OK"\n/);
  await cluster.nodeOf('a').replicas[0].failover();
  await until('a read of the new primary shows', async () => {
    await post(rest, '/strlen/a');
    return seen.text.includes('"strlen" "a"');
  });
  seen.response.destroy();
  await until('no node has a monitor', async () => {
    const lists = await Promise.all(cluster.nodes.map((node) => node.call('CLIENT', 'LIST')));
    return !lists.join().includes('cmd=monitor');
  });
});

it("gives a user's token the variants without further rights, and the monitor only with them", async () => {
  const rest = await start({ passLogin: true });
  const acl = (...args) => Promise.all(rest.cluster.nodes.map((node) => node.call('ACL', ...args)));
  await acl('SETUSER', 'app', 'on', '>secret', '~*', '+copy');
  const user = { ...rest, token: (await post(rest, '/acl/resttoken/app/secret'))[1].result };
  expect(await post(user, '/copy/k/k')).toEqual([200, { result: 0 }]);
  expect(await post(user, '/monitor')).toEqual([400, { error: expect.stringMatching(/^NOPERM/) }]);
  await acl('SETUSER', 'app', '+monitor');
  const { response } = await monitor(user);
  expect(response.statusCode).toBe(200);
  await Promise.all([once(response, 'end'), acl('DELUSER', 'app')]);
});

it.each(['resetpass', 'off'])("ends the subscription of a user's token after %s", async (rule) => {
  const rest = await start({ passLogin: true });
  const subscribe = async (name: string) => {
    await post(rest, `/acl/setuser/${name}/on/%3Esecret/allchannels/allcommands`);
    const token = (await post(rest, `/acl/resttoken/${name}/secret`))[1].result;
    const [response] = await once(get(`${rest.url}/subscribe/news?_token=${token}`), 'response');
    onTestFinished(() => void response.destroy());
    expect(response.statusCode).toBe(200);
    return response.resume();
  };
  const [kept, revoked] = [await subscribe('other'), await subscribe('app')];
  await Promise.all([once(revoked, 'end'), post(rest, `/acl/setuser/app/${rule}`)]);
  await Promise.all([once(kept, 'data'), post(rest, '/publish/news/x')]);
  expect(kept.complete).toBe(false);
});

it.each([1, 2])(
  'counts connections before their first request, with %i workers',
  async (workers) => {
    const { proxy } = await start({ maxClients: 3, workers });
    const sockets = Array.from({ length: 10 }, () =>
      connect(proxy.restPort, '127.0.0.1').on('error', () => undefined),
    );
    await until(
      'seven are refused',
      () => sockets.filter(({ destroyed }) => destroyed).length === 7,
    );
    expect(proxy.clientCount).toBe(3);
    for (const socket of sockets) socket.destroy();
    await until('all have left', () => proxy.clientCount === 0);
  },
);
