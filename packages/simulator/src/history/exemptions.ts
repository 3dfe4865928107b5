// The cases in which a check accepts what its rule forbids. A check reports each one to the `Tally`, which takes only names of this table.

import { countUp } from '../collections.ts';
import type { LossCause } from './writes.ts';

export interface Exemption {
  /** The rules that it suspends. */
  readonly rules: readonly string[];
  /** What is accepted, and for which slots, keys or nodes. */
  readonly scope: string;
  readonly end: string;
  /** A bug just outside the scope or after the end, which one of the rules finds. */
  readonly mutant: string;
  /** A bug inside the scope, which only the end reveals. */
  readonly mutantAfterEnd?: string;
  /** It permits the loss of an acknowledged write, so docs/failover.md has a row with its name. */
  readonly isLoss?: true;
}

// biome-ignore format: several names a line
export type ExemptionName =
  | LossCause
  | 'waived' | 'no-lease' | 'forced-failover' | 'contested-slot' | 'released-slot' | 'replaced-source'
  | 'emptied-replica' | 'other-voters' | 'reclaimed-slots' | 'edited-file' | 'renamed-node' | 'moving-subscription'
  | 'corrected-watch' | 'ended-script' | 'unsure-definition' | 'unsaved-data-id'
  | 'beyond-tcp' | 'beyond-disk' | 'beyond-bus' | 'stray-keys'
  | 'unsynced' | 'file-off' | 'unreplicated' | 'stale-owner' | 'failing-disk' | 'unsettled-replica' | 'unheard-replica';

export const EXEMPTIONS: Readonly<Record<ExemptionName, Exemption>> = {
  async: {
    rules: ['C1', 'C3'],
    scope: 'writes and moved keys that had not reached an elected replica',
    end: 'when all nodes agree on the owner',
    mutant: 'promotion-drops-moved-slot',
    isLoss: true,
  },
  minority: {
    rules: ['C1', 'C3'],
    scope: 'writes of a primary that has lost the majority, or was replaced',
    end: 'when all nodes agree on the owner',
    mutant: 'handover-does-not-wait',
    isLoss: true,
  },
  durability: {
    rules: ['C1', 'C3'],
    scope: 'writes that were not in the files of a primary whose process has ended',
    end: 'when all nodes agree on the owner',
    mutant: 'restart-drops-loaded-keys',
    isLoss: true,
  },
  admin: {
    rules: ['C1', 'C3'],
    scope: 'writes that a forced successor lacks, or the winner of a contested slot',
    end: 'when all nodes agree on the owner',
    mutant: 'added-slots-emptied-later',
    isLoss: true,
  },
  misled: {
    rules: ['A14', 'C3'],
    scope: 'the data of a replica that has reached another node at the address of its primary',
    end: 'when it has synchronized with its primary',
    mutant: 'once-misled-keeps-keys',
    isLoss: true,
  },
  'lost-target': {
    rules: ['C1', 'C3'],
    scope: 'writes of a target that failed before others learned that it has taken the slots',
    end: 'when all nodes agree on the owner',
    mutant: 'slots-return-without-keys',
    isLoss: true,
  },
  'doubled-key': {
    rules: ['C1', 'C3'],
    scope: 'a key that is at both nodes of an open slot, after a failed MIGRATE or a failover',
    end: 'when the key has moved, or the slot is closed',
    mutant: 'keys-in-transit-not-held',
    isLoss: true,
  },
  waived: {
    rules: ['N1', 'N2'],
    scope: 'slots for which an operator has sent DURABLE OFF, ACCEPT-LOSS or ADDSLOTS',
    end: 'when a leader serves them in a later generation',
    mutant: 'off-is-remembered',
    isLoss: true,
  },
  'no-lease': {
    rules: ['A10', 'A11', 'C5'],
    scope: 'nodes without lease or stall guard; C5: replaced primaries there, or if clocks drift',
    end: 'with the setting; C5: two node timeouts later, when all nodes agree on the owners',
    mutant: 'new-lease-too-long',
  },
  'forced-failover': {
    rules: ['C5'],
    scope: 'the slots that a replica has taken by FORCE or TAKEOVER',
    end: 'when all nodes agree on the owner',
    mutant: 'force-is-remembered',
  },
  'contested-slot': {
    rules: ['C5', 'C8'],
    scope: 'slots that an operator has given to a second node, or moves between durable shards',
    end: 'when all nodes agree on the owner',
    mutant: 'added-slots-redirect',
  },
  'released-slot': {
    rules: ['A14'],
    scope: 'the keys of slots that DELSLOTS has taken from the node or its primary',
    end: 'when the node adds the slots again, or restarts',
    mutant: 'added-slot-keeps-keys',
  },
  'replaced-source': {
    rules: ['M1'],
    scope: 'an open slot at a primary whose successor has a greater config epoch',
    end: 'when the primary learns of its successor',
    mutant: 'successor-does-not-ask',
  },
  'emptied-replica': {
    rules: ['C4'],
    scope: 'a replica of the node that has no replication history when the reply of WAIT leaves',
    end: 'when it has loaded the data of a primary',
    mutant: 'wait-counts-reloaded-replica',
  },
  'other-voters': {
    rules: ['A5'],
    scope: 'two winners of one epoch whose tables have different voters',
    end: 'with that epoch',
    mutant: 'winner-takes-next-epoch',
  },
  'reclaimed-slots': {
    rules: ['A6', 'A7'],
    scope: 'the change by which a durable leader takes the slots of its record, or gives up others',
    end: 'with that change',
    mutant: 'leader-ignores-epochs',
  },
  'edited-file': {
    rules: ['D1'],
    scope: 'a nodes.conf whose wrong checksum the node notices and takes for an edit',
    end: 'with that start',
    mutant: 'checksum-not-checked',
  },
  'renamed-node': {
    rules: ['B1'],
    scope: 'repeated and stray messages at a node whose id or address has changed',
    end: 'when the cluster rests',
    mutant: 'unmoved-node-delivers-twice',
  },
  'moving-subscription': {
    rules: ['C16'],
    scope: 'a repeated message for a subscriber of the proxy',
    end: 'when the cluster has healed',
    mutant: 'proxy-delivers-twice',
  },
  'corrected-watch': {
    rules: ['C2'],
    scope: 'a WATCH beside a paused script, or while its slot may lose writes or is corrected',
    end: 'with that transaction',
    mutant: 'watch-misses-changes',
  },
  'ended-script': {
    rules: ['C13'],
    scope: 'a transaction whose paused script ends because its node becomes a replica',
    end: 'with that transaction',
    mutant: 'paused-script-ends-transaction',
  },
  'unsure-definition': {
    rules: ['U2'],
    scope: 'a deletion that a change may have undone; confirmations of a node that has left',
    end: 'with the reply to that change; else when all nodes have the same definitions',
    mutant: 'change-outlives-deletion',
    mutantAfterEnd: 'second-creation-is-not-loaded',
  },
  'unsaved-data-id': {
    rules: ['N6'],
    scope: 'a node with a full disk, no history, or appendonly or appendfsync changed in this life',
    end: 'with the next start',
    mutant: 'data-id-never-restored',
  },
  'beyond-tcp': {
    rules: ['A10', 'A11', 'A17b', 'B1'],
    scope: 'a run with a fault that loses, repeats or reorders the messages of a connection',
    end: 'when the cluster has healed, and its old messages and leases have run out',
    mutant: 'lease-by-receive-time',
    mutantAfterEnd: 'twice-after-lossy-links',
  },
  'beyond-disk': {
    rules: 'A2 A4 A5 A7 A17 C3 C5 C7 C8 D1 M1 N9 Q8'.split(' '),
    scope: 'a run with a fault by which disks lose what they have confirmed',
    end: 'when the operator has given the rewound nodes new epochs, and all nodes agree',
    mutant: 'renamed-before-synced',
    mutantAfterEnd: 'vote-short-after-old-disks',
  },
  'beyond-bus': {
    rules: 'A2 A4 A5 A6 A10 A11 A15 A17b B1 C3 C5 C7 C8 D6 L6 M1 Q5 S31'.split(' '),
    scope: 'a run with a fault that forges messages on the links of members',
    end: 'when the operator has reset all nodes, and they are a cluster again',
    mutant: 'names-are-believed',
    mutantAfterEnd: 'vote-short-after-forgery',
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
  'stray-keys': {
    rules: ['Q9'],
    scope: 'keys that a primary with durable writes has kept of slots that it does not own',
    end: 'with the last restart, which may delete them',
    mutant: 'final-save-is-skipped',
  },
};

/** Counts which rules a run checks, and how often an exemption excuses one. A search prints the sums. */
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
