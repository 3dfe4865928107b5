// A slow script through the proxy, beside the small scripts of other clients on its link and at another proxy.

import { expect, it } from 'vitest';
import {
  ALWAYS,
  COMPUTE_MS,
  DurableCluster,
} from '../../../server/test/support/durable-cluster.ts';
import { shown } from '../support/operator.ts';
import { VirtualClient } from '../support/virtual-proxy.ts';

const COUNT = ['EVAL', "return redis.call('INCR', KEYS[1])", '1', 'n'];
const slow = (ms) =>
  `for i = 1, ${ms / COMPUTE_MS} do redis.call('LRANGE', 'none', 0, 1) redis.log(redis.LOG_WARNING, 'compute') end return redis.call('INCR', 'done')`;

/** The small scripts arrive in the same turn as the slow one, half of them before it. */
function run(script) {
  const directives = { ...ALWAYS, 'cluster-node-timeout': '3000' };
  const cluster = new DurableCluster({ primaries: 1, directives });
  expect(cluster.ask(0, 'CLUSTER SINGLE-SHARD ON')).toBe('OK');
  cluster.advance(2000);
  const proxies = [cluster.startProxy({}), cluster.startProxy({})];
  const others = [0, 1, 0, 1].map((i) => new VirtualClient(cluster, proxies[i]));
  const culprit = new VirtualClient(cluster, proxies[0]);
  for (const client of [...others, culprit]) client.call('DEL', 'n');
  for (const client of others.slice(0, 2)) client.send(...COUNT);
  culprit.send('EVAL', script, '0');
  for (const client of others.slice(2)) client.send(...COUNT);
  const reply = shown(culprit.next());
  const replies = others.map((client) => shown(client.next()));
  cluster.advance(5000);
  const counts = replies.filter((one) => typeof one === 'number');
  expect(replies.filter((one) => !/^(\d|-BUSY )/.test(String(one)))).toEqual([]);
  expect(counts.length).toBeGreaterThan(1);
  expect(culprit.call('GET', 'n')).toBe(String(counts.length));
  const terms = cluster.shard.map((node) => cluster.status(node).term);
  return { reply, done: culprit.call('GET', 'done'), terms };
}

it('a script of 6 s finishes without a failover', () => {
  expect(run(slow(6000))).toEqual({ reply: 1, done: '1', terms: ['1', '1', '1'] });
});

it('an endless script costs one primary its lead, and fails alone', () => {
  expect(run(slow(1e12))).toEqual({
    reply: expect.stringMatching(/may have stopped the node$|has run for too long/),
    done: null,
    terms: ['2', '2', '2'],
  });
});

it('the first login of a user waits for a script, because a busy node does not show the rules', () => {
  const directives = { ...ALWAYS, 'cluster-node-timeout': '3000' };
  const cluster = new DurableCluster({ primaries: 1, directives });
  const [first, second] = [{}, { settings: { passLogin: true } }].map((one) =>
    cluster.startProxy(one),
  );
  const culprit = new VirtualClient(cluster, first);
  culprit.call('DEL', 'n');
  culprit.send('EVAL', slow(9000), '1', 'done');
  cluster.advance(6000);
  const newcomer = new VirtualClient(cluster, second);
  const hasty = new VirtualClient(cluster, second);
  hasty.send('AUTH', 'default', 'any');
  hasty.send('SET', 'abandoned', '1');
  cluster.advance(1000);
  hasty.connection.end();
  expect(newcomer.call('AUTH', 'default', 'any')).toBe('OK');
  cluster.advance(1000);
  expect([newcomer.call('GET', 'done'), newcomer.call('GET', 'abandoned')]).toEqual(['1', null]);
});
