// The dashboard on real servers of every kind: the view, the heat map, slow commands, metrics and actions.

import { keyForSlot } from '@slotmesh/crc16-slots';
import { HEAT_CELL_SLOTS } from '@slotmesh/observer';
import { describe, expect, it, onTestFinished } from 'vitest';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { forTest } from '../../../scripts/testing/lifetimes.ts';
import { describeWithNewerServers } from '../../../scripts/testing/newer-servers.ts';
import { describeWithRedis } from '../../../scripts/testing/real-redis.ts';
import { Fleet, follow, introduce } from '../../../scripts/testing/servers/fleet.ts';
import {
  redisServer,
  type ServerKind,
  slotmeshNode,
} from '../../../scripts/testing/servers/server-process.ts';
import { startDashboard } from '../src/index.ts';
import { Viewer } from './support/viewer.ts';

const SLOT = 100;
const CELL = Math.floor(SLOT / HEAT_CELL_SLOTS);
const KEY = `{${keyForSlot(SLOT)}}<img src=x onerror=alert(1)>`;
/** No failover happens by itself, however slow the machine is. */
const PATIENT = ['--cluster-node-timeout', '60000', '--repl-diskless-sync-delay', '0'];

function watchAndOperate(kind: ServerKind, name: RegExp, hasSlotStats = true): void {
  it('shows a cluster, fails over, rebalances, and survives a restart of its seed', async () => {
    const fleet = forTest(new Fleet());
    const args = [...PATIENT, ...(hasSlotStats ? ['--cluster-slot-stats-enabled', 'yes'] : [])];
    const servers = await fleet.start([kind, kind, kind], args);
    const [first, second, replica] = servers;
    const ids = await Promise.all(servers.map((server) => server.text('CLUSTER', 'MYID')));
    await first.call('CLUSTER', 'ADDSLOTSRANGE', 0, 8391);
    await second.call('CLUSTER', 'ADDSLOTSRANGE', 8392, 16383);
    for (const [i, server] of servers.entries())
      await server.call('CLUSTER', 'SET-CONFIG-EPOCH', i + 1);
    await introduce(servers);
    await follow(replica, first, servers);

    const seeds = [{ host: 'localhost', port: first.port }];
    const dashboard = await startDashboard({
      seeds,
      port: 0,
      allowsActions: true,
      allowsData: true,
    });
    onTestFinished(() => dashboard.stop());
    const viewer = await Viewer.open(dashboard.url);
    const isInOrder = () =>
      viewer.view.nodes.some(({ replication }) => replication === 'online') &&
      String(viewer.view.health.findings.map(({ code }) => code)) === 'TOO_FEW_REPLICAS';
    const { nodes } = await viewer.until(isInOrder);
    expect(nodes).toMatchObject(
      [0, 2, 1].map((i) => ({ id: ids[i], server: expect.stringMatching(name) })),
    );

    await first.call('CONFIG', 'SET', 'slowlog-log-slower-than', 0);
    await eventually(
      'the command is shown',
      async () => {
        await first.call('SET', KEY, 'secret'.repeat(1000));
        expect(viewer.view.slowCommands).toContainEqual(
          expect.objectContaining({ command: 'SET', keys: [KEY] }),
        );
        const column = viewer.view.heat.at(-1);
        expect(column?.keys?.[CELL]).toBe(1);
        if (hasSlotStats) expect(column?.operations?.[CELL]).toBeGreaterThan(0);
        else expect(viewer.view.heatAdvice).toContain('Only keys are counted');
      },
      { timeoutMs: 120_000 },
    );
    expect(JSON.stringify(viewer.view)).not.toContain('secret');
    const data = async (body: object) => {
      const request = {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(body),
      };
      return (await fetch(`${dashboard.url}data`, request)).json();
    };
    expect(await data({ kind: 'command', line: 'HSET a f v' })).toMatchObject({
      replies: [{ text: '(integer) 1' }],
    });
    expect(await data({ kind: 'keys' })).toMatchObject({
      keys: [{ name: { bytes: KEY } }, { facts: { type: 'hash' } }],
    });
    expect(await data({ kind: 'value', key: 'a' })).toMatchObject({
      rows: [[{ bytes: 'f' }, { bytes: 'v' }]],
    });
    await eventually('all nodes are scraped', async () => {
      const metrics = await (await fetch(`${dashboard.url}metrics`)).text();
      expect(metrics.match(/^redis_up\b.* 1$/gm)).toHaveLength(3);
    });

    await viewer.act({ kind: 'failover', node: ids[2] });
    await viewer.until(
      ({ shards, operation }) => shards[0].primary === ids[2] && operation?.state === 'done',
    );
    await viewer.until(({ events }) =>
      events.some((one) => one.kind === 'promoted' && one.replaces === ids[0]),
    );

    await first.kill();
    await viewer.until(({ nodes }) => nodes.find(({ id }) => id === ids[0])?.silence);
    await viewer.act({ kind: 'plan-rebalance', strategy: 'even' });
    const { proposal } = await viewer.until((view) => view.proposal);
    expect(proposal?.moves).toMatchObject([{ source: ids[2], target: ids[1] }]);
    await first.start();
    await viewer.until(
      ({ events }) => events.some((one) => one.kind === 'restarted') && isInOrder(),
    );
    await viewer.act({ kind: 'rebalance', proposal: proposal!.id });
    await viewer.until(({ operation }) => operation?.message === 'The rebalance is done.');
    await viewer.until(({ shards }) => shards[0].slotCount === 8392 - proposal!.moves[0].slotCount);
  }, 400_000);
}

describe('slotmesh', () => watchAndOperate(slotmeshNode, /^slotmesh /));
describeWithRedis('Redis 7.0', () => watchAndOperate(redisServer, /^Redis 7/, false));
describeWithNewerServers('a newer server', (server) =>
  watchAndOperate(server, new RegExp(server.name)),
);
