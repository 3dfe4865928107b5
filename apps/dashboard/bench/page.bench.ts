// The live page in Chromium: how soon it shows a promotion, what an update costs with 100 nodes, and its heap after an hour.

import type { Browser, CDPSession, Page } from 'playwright-core';
import { type BenchOptions, median, type TableRow, table } from '../../../scripts/bench-kit.ts';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { slotmeshNode } from '../../../scripts/testing/servers/server-process.ts';
import { MockCluster } from '../test/browser/support/mock-cluster.ts';
import { startMockServer } from '../test/browser/support/mock-server.ts';
import { launchBrowser, openTab, WAIT_MS } from '../test/browser/support/tab.ts';
import { WatchedCluster } from '../test/browser/support/watched-cluster.ts';

/** Resolves when the page has drawn a frame after `condition`, an expression, has become true. Gives the Unix time. */
const drawn = (page: Page, condition: string): Promise<number> =>
  page.evaluate(`new Promise((resolve) => {
    const look = () => {
      if (!(${condition})) return;
      changes.disconnect();
      requestAnimationFrame(() => setTimeout(() => resolve(Date.now())));
    };
    const changes = new MutationObserver(look);
    changes.observe(document.body, { subtree: true, childList: true, characterData: true });
    look();
  })`);

export async function run({ quick, only = [] }: BenchOptions): Promise<void> {
  const browser = await launchBrowser();
  try {
    for (const [name, measure] of Object.entries({ promotion, updates })) {
      if (only.length === 0 || only.includes(name)) table(await measure(browser, quick));
      console.log();
    }
  } finally {
    await browser.close();
  }
}

/** Kills primaries of a real cluster. The promotion is the first answer to ROLE that says so. */
async function promotion(browser: Browser, quick: boolean): Promise<TableRow[]> {
  const cluster = new WatchedCluster();
  const delaysMs: number[] = [];
  try {
    await cluster.start(slotmeshNode);
    const { page } = await openTab(browser, cluster.url);
    for (let round = 0; round < (quick ? 1 : 7); round++) {
      await page.getByRole('heading', { name: 'is in order' }).waitFor();
      const { primary, replica } = await cluster.shardOf([0, 8000, 16_383][round % 3]);
      const promotions = `document.querySelectorAll('.failover[data-state=done]').length`;
      const before = await page.evaluate(promotions);
      await primary.kill();
      const isPromoted = async (): Promise<number> => {
        if (!(await replica.text('ROLE')).startsWith('master')) throw new Error('a replica');
        return Date.now();
      };
      const [shownAtMs, promotedAtMs] = await Promise.all([
        drawn(page, `${promotions} > ${before}`),
        eventually('the promotion', isPromoted, { intervalMs: 5, timeoutMs: WAIT_MS }),
      ]);
      delaysMs.push(shownAtMs - promotedAtMs);
      await primary.start();
      await page.getByText('6 of 6 nodes answering').waitFor();
    }
    await page.close();
  } finally {
    await cluster.stop();
  }
  const figures = { 'median ms': median(delaysMs), 'worst ms': Math.max(...delaysMs) };
  return [{ 'delay of the page': 'after a promotion', failovers: delaysMs.length, ...figures }];
}

/** Feeds the updates of 100 nodes: one a second, with an event and a slow command, so that every history fills up. */
async function updates(browser: Browser, quick: boolean): Promise<TableRow[]> {
  const cluster = new MockCluster(50);
  const server = await startMockServer(cluster);
  const rows: TableRow[] = [];
  try {
    const { page } = await openTab(browser, server.url);
    const devtools = await page.context().newCDPSession(page);
    await devtools.send('Performance.enable', { timeDomain: 'threadTicks' });
    await page.getByText('Live').waitFor();
    let second = 0;
    const live = async (seconds: number): Promise<void> => {
      for (const end = second + seconds; second < end; ) cluster.busySecond(`key:${++second}:`);
      await drawn(
        page,
        `document.querySelector('.slow code')?.textContent.includes('key:${second}:')`,
      );
    };
    for (const minutes of quick ? [1] : [1, 15, 30, 60]) {
      const samples = quick ? 3 : 15;
      while (second < 60 * minutes - samples)
        await live(Math.min(60, 60 * minutes - samples - second));
      const cpuMs: number[] = [];
      for (let i = 0; i < samples; i++) {
        const before = await metricsOf(devtools);
        await live(1);
        cpuMs.push(1000 * ((await metricsOf(devtools)).TaskDuration - before.TaskDuration));
      }
      await devtools.send('HeapProfiler.collectGarbage');
      const { JSHeapUsedSize, Nodes } = await metricsOf(devtools);
      rows.push({
        '100 nodes, after': `${minutes} min`,
        'CPU ms per update and its frame': median(cpuMs).toFixed(1),
        worst: Math.max(...cpuMs).toFixed(1),
        'heap MB': (JSHeapUsedSize / 1e6).toFixed(1),
        'DOM nodes': Nodes,
      });
    }
    await page.close();
  } finally {
    await server.stop();
  }
  return rows;
}

/** `TaskDuration` is the CPU time of the page's main thread in seconds: scripts, style, layout and paint. */
async function metricsOf(devtools: CDPSession): Promise<Record<string, number>> {
  const { metrics } = await devtools.send('Performance.getMetrics');
  return Object.fromEntries(metrics.map(({ name, value }) => [name, value]));
}
