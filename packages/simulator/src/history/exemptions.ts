// The cases in which a check accepts what its rule forbids. A check reports each one to the `Tally`, which takes only names of this table.

export interface Exemption {
  /** The rules that it suspends. */
  readonly rules: readonly string[];
  /** What is accepted, and for which slots, keys or nodes. */
  readonly scope: string;
  readonly end: string;
  /** A bug just outside the scope or after the end, which one of the rules finds. */
  readonly mutant: string;
  /** It permits the loss of an acknowledged write, so docs/failover.md has a row with its name. */
  readonly isLoss?: true;
}

export type ExemptionName = 'beyond-tcp' | 'beyond-disk' | 'beyond-bus';

export const EXEMPTIONS: Readonly<Record<ExemptionName, Exemption>> = {
  'beyond-tcp': {
    rules: ['A10', 'A11', 'A17b', 'B1'],
    scope: 'a run whose connections lose, repeat or reorder messages',
    end: 'with that run',
    mutant: 'lease-by-receive-time',
  },
  'beyond-disk': {
    rules: 'A2 A4 A5 A7 A17 C3 C5 C7 C8 D1 M1 N9 Q8'.split(' '),
    scope: 'a run whose disks lose what they have confirmed',
    end: 'with that run',
    mutant: 'renamed-before-synced',
  },
  'beyond-bus': {
    rules: 'A2 A4 A5 A6 A10 A11 A15 A17b B1 C3 C5 C7 C8 D6 L6 M1 Q5 S31'.split(' '),
    scope: 'a run with forged messages on the links of members',
    end: 'with that run',
    mutant: 'names-are-believed',
  },
};
