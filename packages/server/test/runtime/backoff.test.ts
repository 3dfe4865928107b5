import { seededRandom } from '@slotmesh/machine';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { Backoff } from '../../src/runtime/backoff.ts';

it('grows to its bound, never above it and never below half of it', () => {
  fc.assert(
    fc.property(
      fc.nat(),
      fc.integer({ min: 1, max: 500 }),
      fc.integer({ min: 500 }),
      (seed, baseMs, maxMs) => {
        const backoff = new Backoff(seededRandom(seed), { baseMs, maxMs });
        for (let failure = 0; failure < 40; failure++) {
          const boundMs = Math.min(maxMs, baseMs * 2 ** Math.min(failure, 30));
          const waitMs = backoff.failed();
          expect(waitMs).toBeGreaterThanOrEqual(Math.floor(boundMs / 2));
          expect(waitMs).toBeLessThanOrEqual(boundMs);
        }
        backoff.succeeded();
        expect(backoff.failed()).toBeLessThanOrEqual(baseMs);
      },
    ),
    { numRuns: 50 },
  );
});
