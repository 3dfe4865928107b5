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
    seed: 110_001_238,
    settings: { judge: 'durable', singleShard: true },
    invariant: 'N1',
    known:
      'The proxy answers a read across slots with CROSSSLOT. Its table names a former primary that an operator resets meanwhile, and ' +
      'such a node has forgotten the mode. The proxy does not retry after CROSSSLOT. No write is lost, and no read is stale',
  },
];
