// The static playground in Chromium. Every test also fails on a console error, an alert, or a request to another host.

import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { describeInChromium } from '../../../../apps/dashboard/test/browser/support/suite.ts';
import {
  accessibilityFindings,
  pressByKeyboard,
} from '../../../../apps/dashboard/test/browser/support/tab.ts';
import { runScenario } from '../../src/index.ts';
import { type Site, serveSite } from './support/site.ts';

const MARKUP = '<img src=x onerror=alert(1)>';
const FAILOVER = `title en: A failover
  title zh: 故障转移
  en: A dies, and \`${MARKUP}\` is text.
  zh: A 宕机。
  speed 10
  kill A
  wait until all see A fail
  en: D takes over.
  zh: D 接管。
  wait until cluster is healthy
  show elapsed`;
/** The machine may be very busy. */
const TEST = { timeout: 300_000 };

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const printed = (page: Page, text: string | RegExp) =>
  page.getByRole('log').getByText(text).last().waitFor();
/** A node of the picture, by the beginning of its label. */
const node = (page: Page, label: string) =>
  page.getByRole('button', { name: new RegExp(`^${label}`) });

async function type(page: Page, line: string): Promise<void> {
  await page.getByLabel('Command', { exact: true }).fill(line);
  await page.keyboard.press('Enter');
}

describeInChromium('the playground', (open) => {
  let site: Site;
  beforeAll(async () => {
    site = await serveSite({ failover: FAILOVER, wrong: 'en: Untrue.\nexpect A is down' });
  }, TEST.timeout);
  afterAll(() => site?.close());

  it('takes commands and moves slots, and shows replies as text', TEST, async () => {
    const { page } = await open(site.url);
    await page.getByText('6 of 6 nodes answering').waitFor();
    await type(page, `SET b "${MARKUP}"`);
    await printed(page, /^OK$/);
    await page.getByLabel('Send to').selectOption('B');
    await type(page, 'GET b');
    await printed(page, '(error) MOVED 3300 10.0.0.1:6379');

    await page.getByLabel('Slots to move').fill('3300');
    await page.getByLabel('Way of moving').selectOption('atomic');
    await button(page, 'Move').click();
    await printed(page, 'Done: 1 slots and 1 keys');
    await page.getByLabel('Follow').check();
    await page.getByLabel('Command', { exact: true }).press('ArrowUp');
    await page.keyboard.press('Enter');
    await printed(page, 'MOVED: slot 3300 is at C');
    await printed(page, /^"<img src=x/);
    expect(await page.locator('main img').count()).toBe(0);

    await type(page, 'BLPOP list 0');
    await button(page, 'Hang up (1 waiting)').click();
    await printed(page, 'the client has hung up');
  });

  it('steps through an election, and draws its messages', TEST, async () => {
    const { page } = await open(site.url, { reducedMotion: 'reduce' });
    const isPainted = `(({ width, height }) => document.querySelector('.pg-stage canvas').getContext('2d')
      .getImageData(0, 0, width, height).data.some(Boolean))(document.querySelector('.pg-stage canvas'))`;
    await button(page, 'Stop time').click();
    await pressByKeyboard(page, 'Kill');
    await node(page, 'A .* down').waitFor();
    expect(await page.evaluate(isPainted)).toBe(false);

    await button(page, 'Step to the next message that is no PING or PONG').click();
    await node(page, 'A .* FAIL ×').waitFor();
    await button(page, 'Run time').waitFor();
    // FAIL hangs in the air while time is stopped.
    await page.waitForFunction(isPainted);
    expect(await node(page, 'D replica of A').count()).toBe(1);
    expect(await accessibilityFindings(page)).toEqual([]);

    await page.getByLabel('Speed').selectOption('10');
    await button(page, 'Run time').click();
    await node(page, 'D 5,461 slots').waitFor();
    await button(page, 'Start').click();
    await node(page, 'A replica of D').waitFor();
    await page.getByText('6 of 6 nodes answering').waitFor();
  });

  it('plays a scenario as its test runs it, in Chinese and on a phone', TEST, async () => {
    const phone = { viewport: { width: 360, height: 740 }, colorScheme: 'dark' } as const;
    const { page } = await open(`${site.url}?scenario=failover&lang=zh`, phone);
    await page.getByText('A 宕机。').waitFor();
    await button(page, '开始').click();
    await button(page, '下一步').click();
    await page.getByText('场景结束').waitFor();
    const elapsed = runScenario(FAILOVER).trim().split(/\s+/).at(-1);
    expect(await page.getByRole('log').locator('pre').last().textContent()).toBe(elapsed);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);
    expect(await accessibilityFindings(page)).toEqual([]);

    await page.getByLabel('English').click();
    await button(page, 'Start over').click();
    await page.getByText(`A dies, and ${MARKUP} is text.`).waitFor();
    await page.getByRole('combobox', { name: 'Scenario' }).selectOption('wrong');
    await page.waitForURL(`${site.url}?scenario=wrong`);
    await button(page, 'Start').click();
    await printed(page, 'line 2: expected: A is down, but A is up');

    await page.goto(`${site.url}?scenario=missing`);
    await page.getByRole('alert').getByText('There is no scenario missing.').waitFor();
  });

  it('plays recordings, and refuses other files', TEST, async () => {
    const { page } = await open(site.url);
    const choose = (buffer: Buffer) =>
      page.getByLabel('Open a file').setInputFiles({ name: 'run.msgpack', mimeType: '', buffer });
    const example = site.files.get('example.msgpack') as Buffer;
    await page.getByLabel('Recordings').click();
    await node(page, 'n5').waitFor();

    await choose(example.subarray(0, 1000));
    await page
      .getByRole('alert')
      .getByText('no recording of the simulator, or it is incomplete')
      .waitFor();
    await choose(Buffer.alloc((16 << 20) + 1));
    await page
      .getByRole('alert')
      .getByText('The file has 17 MB. The player reads up to 16 MB.')
      .waitFor();

    await choose(example);
    await page.getByText('run.msgpack, seed 7').waitFor();
    await page.getByLabel('Position').press('End');
    await button(page, 'Run time').waitFor();
    await page.getByLabel('Position').fill('2000');
    await page.getByRole('timer').getByText('0:02.000').waitFor();
    await page
      .getByRole('log')
      .locator('pre:last-child', { hasText: /^0:0[012]\./ })
      .waitFor();
    expect(await accessibilityFindings(page)).toEqual([]);
  });

  it('survives an endless script', TEST, async () => {
    const { page } = await open(site.url);
    await type(page, 'A> EVAL "while true do end" 0');
    await page.getByRole('alert').getByText('One command has kept the cluster busy').waitFor();
    await button(page, 'Start again').click();
    await node(page, 'F replica of C').waitFor();
    await type(page, 'A> PING');
    await printed(page, /^PONG$/);
    expect(await page.getByRole('alert').count()).toBe(0);
  });
});
