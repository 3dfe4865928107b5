import { expect, it } from 'vitest';
import { findBrowser } from '../../../scripts/testing/browser.ts';
import { needProgram } from '../../../scripts/testing/installed.ts';
import { quickOutput } from '../../../scripts/testing/quick-output.ts';
import { run } from '../bench/page.bench.ts';

it('the bench of the page runs', { timeout: 300_000 }, async ({ skip }) => {
  needProgram('chromium', findBrowser() !== null, skip);
  expect(await quickOutput(run)).toMatch(/heartbeats drawn\D+\d+\.\d/);
});
