// The benchmark runs with tiny inputs, so that it cannot rot. Its results mean nothing here.

import { expect, it } from 'vitest';
import { findBrowser } from '../../../../scripts/testing/browser.ts';
import { describeIfInstalled } from '../../../../scripts/testing/installed.ts';
import { quickOutput } from '../../../../scripts/testing/quick-output.ts';
import { run } from '../../bench/page.bench.ts';

describeIfInstalled('chromium', findBrowser() !== null, 'the benchmark of the page', () => {
  it('prints its tables', { timeout: 300_000 }, async () => {
    const output = await quickOutput(run);
    expect(output).toMatch(/^after a promotion +1( +-?\d+){2}$/m);
    expect(output).toMatch(/^ *1 min( +[\d.]+){4}$/m);
  });
});
