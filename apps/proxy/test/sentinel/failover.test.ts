// Real client libraries in Sentinel mode, and clients of the cluster beside them, through failovers of real processes.

import { existsSync } from 'node:fs';
import { Cluster } from 'ioredis';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { ask } from '../../../../scripts/testing/clients/resp-connection.ts';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { describeIfInstalled } from '../../../../scripts/testing/installed.ts';
import { REDIS_PY } from '../../../../scripts/testing/redis-py.ts';
import { PLAIN_IOREDIS } from '../advice/libraries.ts';
import { Kills } from './kills.ts';
import { ADVISED_REDIS_PY, IOREDIS, NAME, NODE_REDIS } from './libraries.ts';
import { HOST, primaryOf, startSlotmesh } from './services.ts';

const TIMEOUT_MS = 240_000;
const KILLS = 2;

let kills: Kills;

/** Resolves when another node serves, and the former primary is its replica. */
async function failOver(): Promise<void> {
  const { service } = kills;
  const former = await primaryOf(service);
  await eventually('the failover begins', () =>
    ask(service.sentinelPorts[0], 'SENTINEL', 'FAILOVER', NAME),
  );
  await eventually('the primary has changed', async () => {
    if ((await primaryOf(service)) === former) throw new Error('it has not');
  });
  await service.untilSettled();
}

function scenes(): void {
  beforeAll(async () => {
    kills = new Kills(await startSlotmesh());
    await kills.service.untilSettled();
    for (const library of [IOREDIS, NODE_REDIS, ADVISED_REDIS_PY]) await kills.add(library);
    await kills.add(PLAIN_IOREDIS, 'direct');
    await kills.untilServed();
  }, TIMEOUT_MS);
  afterAll(() => kills?.dispose());

  it('write through kills and a manual failover, and lose nothing', {
    timeout: TIMEOUT_MS,
  }, async () => {
    for (let i = 0; i < KILLS; i++) await kills.killPrimary();
    await failOver();
    await kills.untilServed();
    for (const { acknowledged, lost } of await kills.tally()) {
      expect(acknowledged).toBeGreaterThan(KILLS);
      expect(lost).toBe(0);
    }
  });

  it('leave an idle client of the cluster its way to the successor', {
    timeout: TIMEOUT_MS,
  }, async () => {
    const nodes = kills.service.servers.map(({ port }) => ({ host: HOST, port }));
    const client = new Cluster(nodes).on('error', () => undefined);
    onTestFinished(() => client.disconnect());
    expect(await client.incr('count')).toBe(1);
    await failOver();
    expect(await client.incr('count')).toBe(2);
  });
}

describeIfInstalled(
  REDIS_PY.name,
  existsSync(REDIS_PY.command),
  'Sentinel clients',
  scenes,
  'with CI=true, where micromamba or conda is',
);
