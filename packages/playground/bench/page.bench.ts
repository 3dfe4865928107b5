// The playground in Chromium: how soon it is ready, and what ten idle nodes cost.
//
// Chromium runs without a GPU, so the CPU also does all the drawing. The files come from the same machine.

import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import type { Browser, Page } from 'playwright-core';
import { launchBrowser, openTab } from '../../../apps/dashboard/test/browser/support/tab.ts';
import { median, table } from '../../../scripts/bench-kit.ts';
import { findBrowser } from '../../../scripts/testing/browser.ts';
import { serveSite } from '../test/browser/support/site.ts';

const TEN_NODES = `?${new URLSearchParams({ cluster: 'primaries=5 replicas=1 timeout=4s' })}`;
/** The time since the navigation began, once the picture and the dashboard show the cluster. */
const READY = `document.querySelector('.pg-node') && document.querySelector('.panels').textContent.includes('nodes answering')
  && performance.now()`;

export async function run({ quick }: { quick: boolean }): Promise<void> {
  if (findBrowser() === null) return console.log('chromium is not installed');
  const site = await serveSite();
  const browser = await launchBrowser();
  try {
    const sizeKb = ['page.js', 'page.css', 'worker.js', 'inter.woff2']
      .map((name) => gzipSync(site.files.get(name) as Buffer).length / 1000)
      .reduce((sum, size) => sum + size);
    const starts = [];
    for (let i = 0; i < (quick ? 1 : 5); i++) starts.push(await measureStart(browser, site.url));
    table([
      {
        'ready, ms': Math.round(median(starts.map(({ readyMs }) => readyMs))),
        'CPU until then, ms': Math.round(median(starts.map(({ cpuMs }) => cpuMs))),
        'download with gzip, kB': Math.round(sizeKb),
      },
    ]);

    const { page } = await openTab(browser, site.url + TEN_NODES);
    await page.waitForFunction(READY);
    const spanMs = quick ? 200 : 20_000;
    // The first seconds compile the nodes' code, and draw every heartbeat.
    await sleep(spanMs);
    const rows = [await measureIdle('heartbeats drawn', browser, page, spanMs)];
    await page.getByLabel('Heartbeats').uncheck();
    rows.push(await measureIdle('heartbeats hidden', browser, page, spanMs));
    await page.getByLabel('Stop time').click();
    rows.push(await measureIdle('time stopped', browser, page, spanMs));
    table(rows);
  } finally {
    await browser.close();
    await site.close();
  }
}

/** Each tab has an empty cache. */
async function measureStart(browser: Browser, url: string) {
  const { page } = await openTab(browser, 'about:blank');
  const before = await cpuMsByProcess(browser);
  await page.goto(url);
  const readyMs = Number(
    await (await page.waitForFunction(READY, null, { polling: 20 })).jsonValue(),
  );
  const cpuMs = usedMs(before, await cpuMsByProcess(browser));
  await page.close();
  return { readyMs, cpuMs };
}

/** The last column shows whether the machine has kept up with real time. */
async function measureIdle(name: string, browser: Browser, page: Page, spanMs: number) {
  const virtualS = async (): Promise<number> => {
    const [minutes, seconds] = String(await page.getByRole('timer').textContent()).split(':');
    return 60 * Number(minutes) + Number(seconds);
  };
  const [fromS, before, startMs] = [
    await virtualS(),
    await cpuMsByProcess(browser),
    performance.now(),
  ];
  await sleep(spanMs);
  const cpuMs = usedMs(before, await cpuMsByProcess(browser));
  const realMs = performance.now() - startMs;
  return {
    'ten idle nodes': name,
    '% of a core': ((100 * cpuMs) / realMs).toFixed(1),
    'virtual s / real s': `${Math.round((await virtualS()) - fromS)} / ${Math.round(realMs / 1000)}`,
  };
}

/** All processes of the browser count: the tab with its worker, the compositor, and the rest. */
async function cpuMsByProcess(browser: Browser): Promise<Map<number, number>> {
  const session = await browser.newBrowserCDPSession();
  const { processInfo } = await session.send('SystemInfo.getProcessInfo');
  await session.detach();
  return new Map(processInfo.map(({ id, cpuTime }) => [id, 1000 * cpuTime]));
}

function usedMs(before: ReadonlyMap<number, number>, after: ReadonlyMap<number, number>): number {
  return [...after].reduce((sum, [id, ms]) => sum + ms - (before.get(id) ?? 0), 0);
}
