// Counts which rules a run checks, and how often an exemption excuses one. A search prints the sums.

import { countUp } from '../collections.ts';
import { EXEMPTIONS, type ExemptionName } from './exemptions.ts';

export class Tally {
  /** 1 for each rule that the run checks. */
  readonly armed: Map<string, number> = new Map();
  /** By rule and exemption: 'C5 forced-failover'. */
  readonly excused: Map<string, number> = new Map();

  arm(...rules: readonly string[]): void {
    for (const rule of rules) this.armed.set(rule, 1);
  }

  /** The rule would fail here without the exemption. Returns the verdict of a rule that holds. */
  excuse(rule: string, exemption: ExemptionName): null {
    // An invariant of a caller's own registry may name any assumption.
    const isListed = exemption.startsWith('beyond-') || EXEMPTIONS[exemption].rules.includes(rule);
    if (!isListed) throw new Error(`the exemption ${exemption} does not excuse ${rule}`);
    countUp(this.excused, `${rule} ${exemption}`);
    return null;
  }
}
