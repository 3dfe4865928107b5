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

export type ExemptionName =
  | 'beyond-tcp'
  | 'beyond-disk'
  | 'beyond-bus'
  | 'unsynced'
  | 'file-off'
  | 'unreplicated'
  | 'stale-owner'
  | 'failing-disk'
  | 'unsettled-replica'
  | 'unheard-replica';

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
  unsynced: {
    rules: ['P3', 'P10'],
    scope: 'writes that their own primary has lost with its cache, as far as appendfsync permits',
    end: 'with the load of its files',
    mutant: 'fsync-falls-behind',
    isLoss: true,
  },
  'file-off': {
    rules: ['P1', 'P10'],
    scope: 'writes after CONFIG SET appendonly no',
    end: 'when INFO reports the next base as complete',
    mutant: 'second-base-promises-nothing',
    isLoss: true,
  },
  unreplicated: {
    rules: ['P10'],
    scope: 'writes that a node of the shard holds, and its elected replica lacks',
    end: 'with the promotion',
    mutant: 'promotion-empties-open-slots',
    isLoss: true,
  },
  'stale-owner': {
    rules: ['P10'],
    scope: 'writes to a key that has left its shard, if the elected replica has not received that',
    end: 'when the running nodes agree on the owner of the slot',
    mutant: 'promotion-empties-open-slots',
    isLoss: true,
  },
  'failing-disk': {
    rules: ['P6'],
    scope: 'a start during which the disk has refused a system call',
    end: 'with that start',
    mutant: 'failed-fsync-is-repeated',
  },
  'unsettled-replica': {
    rules: ['P8'],
    scope:
      'a replica with a tiny backlog, or without 2.5 s of working fsyncs since its stream began',
    end: 'with its first synchronization after the restart',
    mutant: 'history-is-not-loaded',
  },
  'unheard-replica': {
    rules: ['P9'],
    scope:
      'a replica that starts 1.25 s after its primary, or a fault of the network after that start',
    end: 'with the first write of the primary',
    mutant: 'crashed-primary-leads',
  },
};
