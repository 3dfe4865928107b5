import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import fc from 'fast-check';
import { expect, test } from 'vitest';

const TIME_MS_MAX = 60_000;

test(
  'the parsers and loaders accept or refuse mutated input, within a heap of 128 MB',
  async () => {
    const { stdout } = await promisify(execFile)(
      process.execPath,
      [
        '--max-old-space-size=128',
        `--import=${new URL('../../../scripts/lib/register-ts.mjs', import.meta.url)}`,
        fileURLToPath(new URL('support/fuzz.ts', import.meta.url)),
        String(fc.sample(fc.noBias(fc.nat()), 1)),
        '2000',
      ],
      { timeout: TIME_MS_MAX },
    );
    const counts = Object.values(JSON.parse(stdout)).flat();
    expect(counts).toHaveLength(14);
    expect(Math.min(...counts)).toBeGreaterThan(10);
  },
  2 * TIME_MS_MAX,
);
