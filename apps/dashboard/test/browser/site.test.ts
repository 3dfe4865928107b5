// The site as `npm run site -- --serve` builds and serves it.

import { fileURLToPath } from 'node:url';
import { afterAll, expect, it } from 'vitest';
import { downloadEnvironment } from '../../../../scripts/testing/extra-certificates.ts';
import { endAll, Program } from '../../../slotmesh/test/support/program.ts';
import { describeInChromium } from './support/suite.ts';
import { WAIT_MS } from './support/tab.ts';

const bin = fileURLToPath(new URL('../../../../scripts/site.mjs', import.meta.url));
const RUNNING = /\d+ of \d+ nodes answering/;

describeInChromium('the served site', (open) => {
  afterAll(endAll);

  it('leads into the playground from its menu and from a scenario', {
    timeout: 900_000,
  }, async () => {
    const place = { directory: process.cwd(), bin, env: downloadEnvironment() };
    const site = new Program(place, '--serve', '--port', '0');
    await site.printed('Ctrl-C');
    const url = /Manual: (\S+)/.exec(site.stdout)![1];
    expect(new URL(url).hostname).toBe('127.0.0.1');

    const { page } = await open(`${url}playground.html`);
    await page.getByRole('heading', { name: 'Free play' }).waitFor();
    await page.getByRole('banner').getByRole('link', { name: 'Playground' }).click();
    await page.getByText(RUNNING).waitFor();
    await page.getByRole('button', { name: 'A (10.0.0.1)', exact: true }).waitFor();

    await page.goto(`${url}handbook/failover.html`);
    await page.waitForFunction('document.querySelector("#app").__vue_app__ !== undefined');
    await page.getByRole('button', { name: /^Run / }).first().click();
    await page.frameLocator('iframe').locator('.pg-narration').waitFor();
    const popup = page.waitForEvent('popup');
    await page.getByRole('link', { name: 'New tab' }).first().click();
    await (await popup).locator('.pg-narration').waitFor({ timeout: WAIT_MS });
  });
});
