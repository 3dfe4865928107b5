import type { Browser, BrowserContextOptions } from 'playwright-core';
import { afterAll, beforeAll, expect, onTestFinished } from 'vitest';
import { findBrowser } from '../../../../../scripts/testing/browser.ts';
import { describeIfInstalled } from '../../../../../scripts/testing/installed.ts';
import { launchBrowser, openTab, type Tab } from './tab.ts';

/** Opens a tab for the current test. The test fails if the tab has problems at its end. */
export type Open = (url: string, options?: BrowserContextOptions) => Promise<Tab>;

/** A `describe` whose tests share one Chromium. */
export function describeInChromium(name: string, fn: (open: Open) => void): void {
  describeIfInstalled('chromium', findBrowser() !== null, name, () => {
    let browser: Browser;
    beforeAll(async () => {
      browser = await launchBrowser();
    });
    afterAll(() => browser?.close());
    fn(async (url, options) => {
      const tab = await openTab(browser, url, options);
      onTestFinished(async () => {
        await tab.page.close();
        expect(tab.problems).toEqual([]);
      });
      return tab;
    });
  });
}
