// Tests run each benchmark with tiny inputs, so that it cannot rot. Its results mean nothing then.

import { vi } from 'vitest';
import type { BenchOptions } from '../bench-kit.ts';

/** What the quick form of a benchmark prints. */
export async function quickOutput(
  run: (options: BenchOptions) => Promise<void>,
  only: readonly string[] = [],
): Promise<string> {
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  try {
    await run({ quick: true, only });
    return log.mock.calls.flat().join('\n');
  } finally {
    log.mockRestore();
  }
}
