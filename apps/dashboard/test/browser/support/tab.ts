// A page in Chromium, and everything that it should never do.
// Code for the page is passed as text, because tests are compiled without the types of the DOM.

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core';
import { findBrowser } from '../../../../../scripts/testing/browser.ts';

/** Only a failing test waits this long. */
export const WAIT_MS = 60_000;

export interface Tab {
  readonly page: Page;
  /** Console errors, exceptions, alerts, and requests to other hosts. */
  readonly problems: string[];
}

export function launchBrowser(): Promise<Browser> {
  const executablePath = findBrowser();
  if (executablePath === null) throw new Error('chromium is not installed');
  return chromium.launch({ executablePath, args: ['--disable-gpu'] });
}

/** Closing the page also closes its context. */
export async function openTab(
  browser: Browser,
  url: string,
  options: BrowserContextOptions = {},
): Promise<Tab> {
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, ...options });
  const problems: string[] = [];
  page.setDefaultTimeout(WAIT_MS);
  page.on('pageerror', (error) => problems.push(`exception: ${error.stack}`));
  page.on('console', (message) => {
    if (message.type() === 'error') problems.push(`console: ${message.text()}`);
  });
  page.on('dialog', (dialog) => {
    problems.push(`alert: ${dialog.message()}`);
    void dialog.dismiss();
  });
  page.on('request', (request) => {
    if (new URL(request.url()).host !== new URL(url).host) problems.push(`to ${request.url()}`);
  });
  await page.goto(url);
  return { page, problems };
}

/** What axe-core finds against WCAG and its own best practices: contrast, names, roles, landmarks. */
export async function accessibilityFindings(page: Page): Promise<string[]> {
  const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
  await page.evaluate(`if (!window.axe) { ${axe} }`);
  return page.evaluate(`axe.run({ preload: false }).then(({ violations }) =>
    violations.flatMap(({ id, nodes }) => nodes.map((node) => [id, node.html, node.failureSummary].join(': '))))`);
}

/** Presses Tab until the button with this name has the focus, and then Enter. */
export async function pressByKeyboard(page: Page, name: string | RegExp): Promise<void> {
  const button = page.getByRole('button', { name, exact: true });
  await button.waitFor();
  for (let presses = 0; (await button.and(page.locator(':focus')).count()) === 0; presses++) {
    if (presses === 100) throw new Error(`the Tab key does not reach ${name}`);
    await page.keyboard.press('Tab');
  }
  await page.keyboard.press('Enter');
}
