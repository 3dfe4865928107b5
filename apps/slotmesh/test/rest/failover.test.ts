// Real nodes behind a proxy, with the published rate limiter.

import { join } from 'node:path';
import { Ratelimit } from '@upstash/ratelimit';
import { expect, it } from 'vitest';
import { eventually, until } from '../../../../scripts/testing/eventually.ts';
import { forTest, testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { slotmeshNode } from '../../../../scripts/testing/servers/server-process.ts';
import { useFleet } from '../../../../scripts/testing/servers/use-servers.ts';
import { formCluster } from '../../../node/src/index.ts';
import { RedisProxy } from '../../src/index.ts';
import { clientOf, listen } from './support.ts';

const KILLS = 20;
const CALLERS = 8;
const LIMIT = 1_000_000_000;
const fleet = useFleet();

it('kills of the primary fail and double no request, and a subscriber keeps receiving', async () => {
  const nodes = await fleet.start(Array(3).fill(slotmeshNode), [
    '--single-shard',
    '--appendonly',
    'yes',
  ]);
  const cluster = nodes.map(({ port }) => ({ host: '127.0.0.1', port }));
  await formCluster(
    cluster.map((one) => ({ ...one, busPort: one.port + 10_000 })),
    { replicas: 2, durable: true, timeoutMs: 60_000 },
  );
  const proxy = forTest(
    await RedisProxy.start({
      cluster,
      port: 0,
      restPort: 0,
      restToken: 't',
      logFile: join(testFolder(), 'log'),
    }),
  );
  const rest = { url: `http://127.0.0.1:${proxy.restPort}`, token: 't' };
  const redis = clientOf(rest);
  const messages = await listen(redis, 'news');
  // Without a timeout, which would let a request pass unanswered.
  const limiter = new Ratelimit({
    redis: clientOf(rest),
    limiter: Ratelimit.slidingWindow(LIMIT, '100000 d'),
    timeout: 0,
  });
  const errors = [];
  let answered = 0;
  let isOver = false;
  const callers = Array.from({ length: CALLERS }, async () => {
    while (!isOver)
      await limiter.limit('user').then(
        () => answered++,
        (error) => errors.push(error.message),
      );
  });
  try {
    for (let kill = 0; kill < KILLS; kill++) {
      const primary = await eventually('a primary has both replicas in sync', async () => {
        const infos = await Promise.all(nodes.map((node) => node.text('INFO', 'slotmesh')));
        const index = infos.findIndex((info) =>
          /durable_role:leader.*durable_member_count:3/s.test(info),
        );
        expect(
          index,
          infos
            .join()
            .match(/durable_(role|stall).*/g)
            ?.join(),
        ).not.toBe(-1);
        return nodes[index];
      });
      await primary.kill();
      await until('a message arrives', async () => {
        await redis.publish('news', kill);
        return messages.includes(kill);
      });
      await primary.start();
    }
  } finally {
    isOver = true;
    await Promise.all(callers);
  }
  expect(errors, errors[0]).toEqual([]);
  const doubled = LIMIT - (await limiter.getRemaining('user')).remaining - answered;
  expect(doubled).toBe(0);
}, 600_000);
