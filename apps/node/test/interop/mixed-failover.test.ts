// Elections in clusters of both kinds: real voters elect our replica, ours elect a real one, and a handover is asked of a
// real primary.

import { expect, it } from 'vitest';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { describeWithRedis } from '../../../../scripts/testing/real-redis.ts';
import { clusterNodes, myself, nodeOn } from '../../../../scripts/testing/servers/cluster-view.ts';
import {
  type Fleet,
  follow,
  formCluster,
  joinAll,
  untilAgreed,
} from '../../../../scripts/testing/servers/fleet.ts';
import {
  NODE_TIMEOUT_MS,
  ours,
  redisServer,
  type ServerKind,
  type ServerProcess,
} from '../../../../scripts/testing/servers/server-process.ts';
import { useFleet } from '../../../../scripts/testing/servers/use-servers.ts';

interface Cast {
  readonly primary: ServerKind;
  readonly replica: ServerKind;
  readonly voters: readonly ServerKind[];
}

interface Stage {
  readonly primary: ServerProcess;
  readonly replica: ServerProcess;
  readonly voters: readonly ServerProcess[];
}

async function setUp(fleet: Fleet, cast: Cast): Promise<Stage> {
  const [primary, ...voters] = await fleet.start([cast.primary, ...cast.voters]);
  await formCluster([primary, ...voters]);
  const [replica] = await fleet.start([cast.replica]);
  const servers = [primary, ...voters, replica];
  await joinAll(servers);
  await follow(replica, primary, servers);
  await untilAgreed(servers);
  const { flags } = await nodeOn(voters[0], replica.port);
  expect(flags).toContain('slave');
  return { primary, replica, voters };
}

/** Waits until the replica has the slots of its former primary. */
async function untilElected({ replica, voters }: Stage, slots: string): Promise<void> {
  await eventually('the replica is elected', async () => {
    for (const observer of [replica, ...voters]) {
      const node = await nodeOn(observer, replica.port);
      if (!node.flags.includes('master') || node.slots !== slots) throw new Error(`${node.flags}`);
    }
  });
}

describeWithRedis('an election in a cluster of both kinds', () => {
  const fleet = useFleet();

  const casts: readonly (readonly [string, Cast])[] = [
    [
      'real voters elect our replica',
      { primary: ours, replica: ours, voters: [redisServer, redisServer] },
    ],
    [
      'our voters elect a real replica',
      { primary: redisServer, replica: redisServer, voters: [ours, ours] },
    ],
    [
      'both elect our replica of a real primary',
      { primary: redisServer, replica: ours, voters: [redisServer, ours] },
    ],
  ];
  // They mostly wait, so they wait together.
  it.concurrent.each(casts)(
    '%s, and the old primary follows it when it is back',
    async (_name, cast) => {
      const stage = await setUp(fleet, cast);
      const { primary, replica, voters } = stage;
      const { slots } = await myself(primary);
      const epochs = (await clusterNodes(replica)).map((node) => node.configEpoch);
      await primary.kill();
      await untilElected(stage, slots);
      await replica.logged("Failover election won: I'm the new master.");
      for (const voter of voters) {
        await voter.logged(/Failover auth granted to [0-9a-f]{40} (\(.*\) )?for epoch \d+/);
      }
      expect((await myself(replica)).configEpoch).toBeGreaterThan(Math.max(...epochs));
      await primary.start();
      await untilAgreed([primary, replica, ...voters]);
      const id = await replica.text('CLUSTER', 'MYID');
      expect((await myself(primary)).primaryId).toBe(id);
    },
  );

  it.concurrent('our replica takes over from a real primary that waits for it', async () => {
    const stage = await setUp(fleet, {
      primary: redisServer,
      replica: ours,
      voters: [redisServer, ours],
    });
    const { primary, replica, voters } = stage;
    const { slots } = await myself(primary);
    expect(await replica.call('CLUSTER', 'FAILOVER')).toBe('OK');
    await untilElected(stage, slots);
    await primary.logged(/Manual failover requested by replica [0-9a-f]{40}/);
    await replica.logged('All master replication stream processed');
    await untilAgreed([primary, replica, ...voters], { timeoutMs: 20 * NODE_TIMEOUT_MS });
    expect((await myself(primary)).primaryId).toBe(await replica.text('CLUSTER', 'MYID'));
  });
});
