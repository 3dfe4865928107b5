import { expect, it } from 'vitest';
import { ALWAYS, DurableCluster, P } from '../support/durable-cluster.ts';
import { Talk } from '../support/talk.ts';

const ENDLESS = [
  'EVAL',
  "redis.call('INCR', KEYS[1]) while true do redis.call('LRANGE', '{b}none', 0, 1) redis.log(redis.LOG_WARNING, 'compute') end",
  '1',
  'b',
];

it.each([
  ['alone', [ENDLESS]],
  ['in a transaction', ['MULTI', ENDLESS, 'EXEC']],
])('the error of an endless script %s does not wait for the append-only file', (_, commands) => {
  const directives = { ...ALWAYS, 'cluster-node-timeout': '3000' };
  const cluster = new DurableCluster({ primaries: 1, directives });
  const talk = new Talk(cluster, P);
  talk.send(...commands, 'GET b');
  expect(talk.hear(10_000)).toHaveLength(commands.length - 1);
  cluster.slowDisk(P, '.aof');
  expect(talk.hear(1500)).toEqual([
    expect.stringMatching(/^-ERR The script has run for too long/),
    expect.stringMatching(/^-MOVED /),
  ]);
});
