// Runs that are known to fail and are not settled yet: what fails, and what is known of it. The search
// of the tests asks that each still fails as is said here, so that the list stays true, and that no other
// run does.

import type { Settings } from '../src/settings.ts';

export interface OpenFinding {
  readonly seed: number;
  readonly settings: Settings;
  /** The invariant that is broken. */
  readonly invariant: string;
  /** What is known of it. */
  readonly known: string;
}

export const OPEN_FINDINGS: readonly OpenFinding[] = [
  {
    seed: 98_000_361,
    settings: { judge: 'durable', singleShard: true },
    invariant: 'N4',
    known:
      'The primary and a replica lose their power when only they have accepted that the mode is on. That replica is elected, and may not ' +
      'lead. The third node has all data, but knows the mode only as starting, so it does not stand. No write is lost',
  },
];
