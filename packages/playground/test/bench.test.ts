import { expect, it, vi } from 'vitest';
import { findBrowser } from '../../../scripts/testing/browser.ts';
import { needProgram } from '../../../scripts/testing/installed.ts';
import { run } from '../bench/page.bench.ts';

it('the bench of the page runs', { timeout: 300_000 }, async ({ skip, onTestFinished }) => {
  needProgram('chromium', findBrowser() !== null, skip);
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  onTestFinished(() => log.mockRestore());
  await run({ quick: true });
  expect(log.mock.calls.join('\n')).toMatch(/heartbeats drawn\D+\d+\.\d/);
});
