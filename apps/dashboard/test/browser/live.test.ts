// The page against real nodes and the real `slotmesh dashboard`. Every test also fails on a console error, or on a request to another host.

import { keyForSlot } from '@slotmesh/crc16-slots';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { describeWithNewerServers, VALKEY_9 } from '../../../../scripts/testing/newer-servers.ts';
import {
  type ServerKind,
  slotmeshNode,
} from '../../../../scripts/testing/servers/server-process.ts';
import { describeInChromium, type Open } from './support/suite.ts';
import { pressByKeyboard } from './support/tab.ts';
import { WatchedCluster } from './support/watched-cluster.ts';

const MARKUP = '<img src=x onerror=alert(1)>';

const inOrder = (page: Page) => page.getByRole('heading', { name: 'is in order' }).waitFor();
const rowOf = (page: Page, { address }: { address: string }) =>
  page.getByRole('row').filter({ has: page.getByRole('button', { name: address, exact: true }) });

function clusterOf(kind: ServerKind): WatchedCluster {
  const cluster = new WatchedCluster();
  beforeAll(() => cluster.start(kind));
  afterAll(() => cluster.stop());
  return cluster;
}

/** What the page does with every kind of server. */
function commonTests(open: Open, cluster: WatchedCluster, server: RegExp): void {
  it('shows the nodes, their keys and the slot with the most keys', async () => {
    const { primary, replica } = await cluster.shardOf(4242);
    for (const prefix of 'abc') await primary.call('SET', keyForSlot(4242, prefix), 'value');
    const { page } = await open(cluster.url);
    await inOrder(page);
    await page.getByText('6 of 6 nodes answering').filter({ hasText: server }).waitFor();
    await rowOf(page, primary).filter({ hasText: '0–5460' }).getByText('primary').waitFor();
    await rowOf(page, replica).getByText('replica').waitFor();
    await page.getByRole('radio', { name: 'Keys' }).check();
    await page.getByText('4242 3 keys').waitFor();
  });

  it('shows the names of keys and clients as text', async () => {
    const slot = Number(await cluster.servers[0].call('CLUSTER', 'KEYSLOT', MARKUP));
    const { primary } = await cluster.shardOf(slot);
    const { page } = await open(cluster.url);
    await inOrder(page);
    await primary.call('CLIENT', 'SETNAME', '<img/src=x>');
    // In one transaction, so that the slow log gets none of the dashboard's commands.
    await primary.call('MULTI');
    await primary.call('CONFIG', 'SET', 'slowlog-log-slower-than', 0);
    await primary.call('GET', MARKUP);
    await primary.call('CONFIG', 'SET', 'slowlog-log-slower-than', 10_000);
    await primary.call('EXEC');
    const row = page.getByRole('row').filter({ hasText: `GET ${MARKUP}` });
    expect(await row.textContent()).toContain('<img/src=x>');
    expect(await page.locator('main img').count()).toBe(0);
  });

  it('shows a failover, and the return of the old primary', async () => {
    const { primary, replica } = await cluster.shardOf(16_383);
    const { page } = await open(cluster.url);
    await inOrder(page);
    await primary.kill();
    await rowOf(page, primary).getByText('Silent for').waitFor();
    await page.getByRole('list', { name: 'Findings' }).getByText(primary.address).first().waitFor();

    const card = page.getByRole('article', { name: `Failover of ${primary.address}` }).first();
    await card.getByText(`${replica.address} is promoted`).waitFor();
    await card.getByText('Declared failed').waitFor();
    if (primary.kind === slotmeshNode) await card.getByText('2 votes in epoch').first().waitFor();
    await rowOf(page, replica).filter({ hasText: '–16383' }).getByText('primary').waitFor();

    await primary.start();
    await rowOf(page, primary).getByText('replica').waitFor();
    await inOrder(page);
  });
}

describeInChromium('the live page', (open) => {
  describe('on slotmesh', () => {
    const cluster = clusterOf(slotmeshNode);
    commonTests(open, cluster, /slotmesh/);

    it('survives the restart of each node', { timeout: 600_000 }, async () => {
      const { page } = await open(cluster.url);
      for (const server of cluster.servers) {
        await inOrder(page);
        await server.kill('SIGTERM');
        await rowOf(page, server).getByText('Silent for').waitFor();
        await server.start();
        await rowOf(page, server).getByText(/ ms$/).waitFor();
      }
      await inOrder(page);
    });

    it('fails over by keyboard', async () => {
      const { primary, replica } = await cluster.shardOf(0);
      const { page } = await open(cluster.url);
      await inOrder(page);
      await pressByKeyboard(page, `Fail over ${primary.address}`);
      await pressByKeyboard(page, 'Fail over');
      await page.getByText('The failover is done').waitFor();
      await rowOf(page, replica).getByText('primary').waitFor();
      expect(await replica.call('ROLE')).toContain('master');
    });

    it('rebalances by keyboard, after it has shown the plan', async () => {
      const [from, to] = await Promise.all([0, 16_383].map((slot) => cluster.shardOf(slot)));
      const [source, target] = [from.primary.address, to.primary.address];
      await cluster.tool('move', source, '--from', source, '--to', target, '--slots', '0-599');
      const { page } = await open(cluster.url);
      await page.getByText('4,861 slots').waitFor();
      await pressByKeyboard(page, 'Rebalance');
      await pressByKeyboard(page, 'Show the plan');
      const plan = page.getByRole('region', { name: 'The plan' });
      expect(await plan.textContent()).toMatch(new RegExp(`${target}\\s+to\\s+${source}`));
      expect(await page.getByText('4,861 slots').count()).toBe(1);
      await pressByKeyboard(page, /^Move \d+ slots$/);
      await page.getByRole('status').getByText('Done').waitFor();
      await page.getByText('4,861 slots').waitFor({ state: 'detached' });
    });

    it('shows the members of a shard with durable writes, and why it stalls', async () => {
      const { primary, replica } = await cluster.shardOf(0);
      await cluster.tool('durable', primary.address, 'on');
      const { page } = await open(cluster.url);
      await rowOf(page, primary).getByText('Durable ×2').waitFor();
      await primary.call('CONFIG', 'SET', 'min-replicas-to-write', 1);
      replica.pause();
      await rowOf(page, primary).getByText('Down', { exact: true }).waitFor();
      await page.getByRole('button', { name: primary.address, exact: true }).first().click();
      const dialog = page.getByRole('dialog');
      await dialog.getByText(`min-replicas-to-write, waiting for ${replica.address}`).waitFor();
      await dialog.getByText('Waiting replies').waitFor();
      replica.resume();
      await primary.call('CONFIG', 'SET', 'min-replicas-to-write', 0);
      await page.keyboard.press('Escape');
      await inOrder(page);
    });

    it('survives the restart of its server, and offers only the actions that it allows', async () => {
      const { page, problems } = await open(cluster.url);
      await page.getByRole('button', { name: 'Rebalance' }).waitFor();
      await cluster.killDashboard();
      await page.getByRole('alert').getByText('server does not answer').waitFor();
      expect(await page.getByRole('heading', { level: 1 }).textContent()).toContain('unknown');
      await cluster.startDashboard([]);
      await inOrder(page);
      expect(await page.getByRole('alert').count()).toBe(0);
      expect(await page.getByRole('button', { name: /Rebalance|Fail over/ }).count()).toBe(0);
      // Chromium itself logs each attempt to connect.
      expect(problems.splice(0).filter((text) => !text.includes('net::ERR_'))).toEqual([]);
    });
  });

  describeWithNewerServers(
    'on another server',
    (kind) => commonTests(open, clusterOf(kind), /Valkey 9\.1/),
    [VALKEY_9],
  );
});
