// The page against an invented cluster, which stays in any state for as long as a test needs.

import type { BrowserContextOptions } from 'playwright-core';
import { expect, it } from 'vitest';
import { forTest } from '../../../../scripts/testing/lifetimes.ts';
import { addressOf, idOf, MockCluster } from './support/mock-cluster.ts';
import { startMockServer } from './support/mock-server.ts';
import { describeInChromium } from './support/suite.ts';
import { accessibilityFindings, pressByKeyboard } from './support/tab.ts';

const MIGRATION = {
  source: idOf(2),
  target: idOf(4),
  slots: [[6000, 6099]],
  method: 'atomic',
  keysDone: 400,
  keysTotal: 1000,
  message: '',
} as const;

describeInChromium('the page', (open) => {
  async function start(options: BrowserContextOptions = {}, shardCount = 3) {
    const cluster = new MockCluster(shardCount);
    for (let second = 0; second < 10; second++) cluster.tick();
    const server = forTest(await startMockServer(cluster));
    const { page } = await open(server.url, options);
    await page.getByRole('heading', { name: 'is in order' }).waitFor();
    return { cluster, server, page };
  }

  it('follows an election vote by vote', async () => {
    const { cluster, page } = await start();
    const card = page.getByRole('article', { name: `Failover of ${addressOf(0)}` });
    cluster.beginFailover();
    await card.getByText('1 vote in epoch 99, 2 needed').waitFor();
    expect(await card.locator('[aria-current]').textContent()).toContain('The winner is promoted');
    cluster.finishFailover();
    await card.getByText(`${addressOf(1)} is promoted`).waitFor();
    expect(await card.locator('.badge').allTextContents()).toEqual([
      'Done · 1.60 s',
      addressOf(2),
      addressOf(4),
    ]);
  });

  it.for([
    ['light', 1440],
    ['dark', 1440],
    ['light', 390],
  ] as const)('is accessible in %s at %i px, and fits', async ([colorScheme, width]) => {
    const viewport = { width, height: 900 };
    const { cluster, page } = await start({ colorScheme, viewport });
    cluster.change({ migrations: [MIGRATION] });
    cluster.beginFailover();
    cluster.logSlowCommand('long:'.repeat(25));
    await page.getByText('HGETALL').waitFor();
    expect(await accessibilityFindings(page)).toEqual([]);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
    await pressByKeyboard(page, addressOf(0));
    await page.getByRole('dialog').getByText(idOf(0)).waitFor();
    expect(await accessibilityFindings(page)).toEqual([]);
  });

  it("follows the system's theme until one is chosen, and remembers that", async () => {
    const { page } = await start({ colorScheme: 'dark' });
    const background = () => page.evaluate('getComputedStyle(document.body).backgroundColor');
    const dark = await background();
    await page.getByRole('radio', { name: 'Light theme' }).check();
    const light = await background();
    expect(light).not.toBe(dark);
    await page.reload();
    await page.getByRole('radio', { name: 'Light theme', checked: true }).waitFor();
    expect(await background()).toBe(light);
  });

  it('reads the heat map out, cell by cell', async () => {
    const { page } = await start({ timezoneId: 'UTC' });
    const map = page.getByRole('slider', { name: 'Heat map' });
    expect(await map.getAttribute('aria-valuetext')).toContain(
      'slots 0–63, 10.0.0.1:6379, 08:00:10',
    );
    await map.press('End');
    await map.press('ArrowDown');
    expect(await map.getAttribute('aria-valuetext')).toContain('–16383, 10.0.0.5:6379, 08:00:05');
  });

  it('sends no action without a confirmation, and shows a refusal', async () => {
    const { server, page } = await start();
    await pressByKeyboard(page, `Fail over ${addressOf(2)}`);
    await page.getByRole('dialog').waitFor();
    await page.keyboard.press('Enter');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    expect(await page.locator(':focus').getAttribute('aria-label')).toContain(addressOf(2));

    server.result = { isAccepted: false, reason: 'another action is running' };
    await page.keyboard.press('Enter');
    await page.getByRole('checkbox', { name: 'Force' }).press('Space');
    await pressByKeyboard(page, 'Force the failover');
    await page.getByRole('alert').getByText('another action is running').waitFor();
    expect(server.actions).toEqual([{ kind: 'failover', node: idOf(2), force: true }]);
  });

  it("steers its own rebalance, and another tool's migration", async () => {
    const { cluster, server, page } = await start();
    const confirm = async (verb: string, subject: string) => {
      await pressByKeyboard(page, verb);
      await pressByKeyboard(page, `${verb} the ${subject}`);
      await page.getByRole('dialog').waitFor({ state: 'detached' });
    };
    cluster.change({ migrations: [MIGRATION] });
    await page.getByText('400 of 1,000 keys').waitFor();
    await confirm('Pause', 'migration');
    const operation = { kind: 'rebalance', sinceMs: 0, message: '', progress: null } as const;
    cluster.change({ operation: { ...operation, state: 'paused' } });
    await confirm('Resume', 'rebalance');
    await confirm('Cancel', 'rebalance');
    expect(server.actions).toEqual([
      { kind: 'pause', source: idOf(2) },
      { kind: 'resume' },
      { kind: 'cancel' },
    ]);
  });

  it('puts the shards in trouble first among 100 nodes, and finds the shard of a slot', async () => {
    const { cluster, page } = await start({}, 50);
    const nodes = page.getByRole('region', { name: 'Table of nodes' }).locator('.node button');
    cluster.changeNode(61, { failure: 'pfail' });
    await page.getByText('Suspected').waitFor();
    expect(await nodes.first().textContent()).toBe(addressOf(60));
    await page.getByRole('searchbox').fill('16383');
    expect(await nodes.allTextContents()).toEqual([addressOf(98), addressOf(99)]);
  });

  it('notices a server that hangs, and recovers', async () => {
    const { server, page } = await start();
    server.isHanging = true;
    await page.getByRole('alert').getByText('server does not answer').waitFor();
    expect(await page.getByRole('button', { name: 'Rebalance' }).count()).toBe(0);
    server.isHanging = false;
    await page.getByRole('heading', { name: 'is in order' }).waitFor();
  });
});
