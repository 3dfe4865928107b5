// What must hold in a run with imports and Sentinel clients.

import { InvariantError, type Verdict } from '../invariants/invariant.ts';

export const IMPORT_RULES: Readonly<Record<string, string>> = {
  I1: 'After a cut-over the cluster has the data of the source, with each acknowledged write exactly once',
  I2: 'After a cut-over the source acknowledges no write',
  I3: 'The tool neither changes nor copies an unrelated server',
  I4: 'Before the fence, the source evicts and refuses nothing because of the tool',
  I5: 'The command that lifts a fence is printed before it is set, and a run that fails lifts it or says so',
  I6: 'The cluster never serves incomplete data',
  I7: 'After the faults the import succeeds, and no key differs without a cause',
  I8: 'Sentinel clients are never redirected, and after the faults they reach the primary and have been told of it',
};

export function demand(rule: string, verdict: Verdict | false): void {
  if (verdict) throw new InvariantError(rule, -1, verdict);
}
