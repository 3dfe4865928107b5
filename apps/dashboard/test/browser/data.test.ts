// The key browser and the console in Chromium, with `slotmesh dashboard` as a process.

import type { Page } from 'playwright-core';
import { startCluster, type TestCluster } from 'slotmesh/testing';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { endAll, Program } from '../../../slotmesh/test/support/program.ts';
import { describeInChromium } from './support/suite.ts';
import { accessibilityFindings, type Tab } from './support/tab.ts';

const KEY = '<img src=x onerror=alert(1)>';
const VALUE = '<script>alert("2")</script>';
/** The machine may be very busy. */
const TEST = { timeout: 300_000 };

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const printed = (page: Page, text: string) => page.getByRole('log').getByText(text).waitFor();
const shown = (page: Page, text: string) =>
  page.getByLabel('Contents').getByText(text, { exact: true }).waitFor();

async function enter(page: Page, label: string, text: string): Promise<void> {
  await page.getByLabel(label, { exact: true }).fill(text);
  await page.keyboard.press('Enter');
}

/** Chromium logs each refusal as an error. */
async function expectRefusals({ problems }: Tab, count: number): Promise<void> {
  await expect.poll(() => problems, TEST).toHaveLength(count);
  expect(problems.splice(0)).toEqual(Array(count).fill(expect.stringContaining('403')));
}

describeInChromium('the data page', (open) => {
  let cluster: TestCluster;
  const stored = () => cluster.nodeOf(KEY).call('GET', KEY);
  beforeAll(async () => {
    cluster = await startCluster({ replicas: 0, data: { long: `${'a'.repeat(16_384)}end` } });
  });
  beforeEach(async () => void (await cluster.nodeOf(KEY).call('SET', KEY, VALUE)));
  afterAll(async () => {
    await endAll();
    await cluster?.stop();
  });

  async function openWith(...flags: string[]): Promise<Tab> {
    const program = new Program(process.cwd(), 'dashboard', cluster.url, '--port', '0', ...flags);
    await program.printed('Ctrl-C');
    const tab = await open(/http\S+/.exec(program.stdout)![0]);
    await tab.page.getByText('3 of 3 nodes answering').waitFor();
    await tab.page.getByRole('radio', { name: 'Data' }).check();
    return tab;
  }

  it('browses and changes a key, and shows its markup as text', TEST, async () => {
    const { page } = await openWith('--allow-data', '--allow-actions');
    await button(page, 'long').click();
    await page.getByRole('region', { name: 'Value' }).getByText('Next').click();
    await shown(page, 'end');
    await enter(page, 'Pattern', '<img*');
    await page.getByText('Page 1: 1 key').waitFor();
    expect(await page.getByRole('row', { name: KEY }).getByRole('cell').allTextContents()).toEqual([
      ...[KEY, 'string', expect.stringMatching(/^\d+ B$/), 'never'],
      ...[String(cluster.slotOf(KEY)), ` 127.0.0.1:${cluster.nodeOf(KEY).port}`],
    ]);
    await button(page, KEY).click();
    await shown(page, VALUE);

    await button(page, 'Edit').click();
    await page.keyboard.insertText(KEY);
    await page.keyboard.press('Enter');
    await shown(page, KEY);
    expect(await stored()).toBe(KEY);
    expect(await page.locator('main img, main script').count()).toBe(0);
    expect(await accessibilityFindings(page)).toEqual([]);

    await page.keyboard.insertText('lran');
    await page.keyboard.press('Tab');
    await page.getByText('key start stop').waitFor();
    await page.setViewportSize({ width: 390, height: 800 });
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
    await button(page, 'Delete').click();
    await page.keyboard.press('Enter');
    await page.getByText('The key does not exist').waitFor();
    expect(await cluster.nodeOf(KEY).call('EXISTS', KEY)).toBe(0);
  });

  it('shows a document as text, and the facts of a filter', TEST, async () => {
    await cluster.nodeOf('document').call('JSON.SET', 'document', '$', JSON.stringify({ a: KEY }));
    await cluster.nodeOf('filter').call('BF.RESERVE', 'filter', '0.01', '4321');
    const { page } = await openWith('--allow-data');
    await button(page, 'document').click();
    await shown(page, `{ "a": "${KEY}" }`);
    expect(await page.locator('main img').count()).toBe(0);
    await button(page, 'filter').click();
    await shown(page, '4321');
  });

  it('only reads without --allow-actions', TEST, async () => {
    const tab = await openWith('--allow-data');
    await button(tab.page, KEY).click();
    await shown(tab.page, VALUE);
    expect(await button(tab.page, 'Edit').count()).toBe(0);
    await enter(tab.page, 'Command', `SET "${KEY}" changed`);
    await printed(tab.page, 'start the dashboard with --allow-actions');
    expect(await stored()).toBe(VALUE);
    await expectRefusals(tab, 1);
  });

  it('shows no data without --allow-data', TEST, async () => {
    const tab = await openWith();
    await tab.page.getByRole('alert').getByText('--allow-data').waitFor();
    await enter(tab.page, 'Command', `GET "${KEY}"`);
    await printed(tab.page, 'start the dashboard with --allow-data');
    expect(await tab.page.locator('main').textContent()).not.toContain(VALUE);
    await expectRefusals(tab, 2);
  });
});
