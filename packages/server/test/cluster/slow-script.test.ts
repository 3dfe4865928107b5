// The time of a slow script is no stall of the process, so the write lease outlasts it.

import { MemoryCluster } from '@slotmesh/memory-host';
import { expect, it } from 'vitest';
import { plain } from '../support/moving.ts';
import { Talk } from '../support/talk.ts';

const NODE_TIMEOUT_MS = 5000;
const WORK_MS = NODE_TIMEOUT_MS / 2;

function start(): MemoryCluster {
  const cluster: MemoryCluster = new MemoryCluster({
    directives: { 'cluster-node-timeout': `${NODE_TIMEOUT_MS}` },
    log: (node, line) => {
      if (line.includes('slow work')) cluster.nodes[node].leap(WORK_MS);
      if (line.includes('quick work')) cluster.nodes[node].leap(10);
    },
  });
  return cluster;
}

it('serves a writer that has waited for a slow script, and keeps a blocked client waiting', () => {
  const cluster = start();
  const [worker, runner, writer] = [0, 0, 0].map((node) => new Talk(cluster, node));
  worker.send(['BLPOP', '{b}jobs', '0']);
  expect(worker.hear(300)).toEqual([]);
  runner.send(['EVAL', "redis.log(redis.LOG_WARNING, 'slow work') return 1", '0']);
  writer.send(['SET', 'b', '1']);
  expect([runner.hear(1000), writer.hear(1), worker.hear(1)]).toEqual([[1], ['OK'], []]);
  expect(plain(cluster.call(0, 'RPUSH', '{b}jobs', 'job'))).toBe(1);
  expect(worker.hear(10)).toEqual([['{b}jobs', 'job']]);
});

it('lets TIME advance in a slow script, and not in a quick one', () => {
  const script = `
    local function ms() local time = redis.call('TIME') return time[1] * 1000 + time[2] / 1000 end
    local start = ms()
    redis.log(redis.LOG_WARNING, 'quick work')
    local quick = ms() - start
    redis.log(redis.LOG_WARNING, 'slow work')
    return {quick, math.floor(ms() - start + 0.5)}`;
  expect(plain(start().call(0, 'EVAL', script, '0'))).toEqual([0, WORK_MS + 10]);
});

it('refuses the writer after a stall of the same length', () => {
  const cluster = start();
  const writer = new Talk(cluster, 0);
  writer.hear(300);
  cluster.nodes[0].leap(WORK_MS);
  writer.send(['SET', 'b', '1']);
  expect(String(writer.hear(10))).toContain('CLUSTERDOWN');
});
