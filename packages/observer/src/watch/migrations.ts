// The slots that are moving: atomic migrations as their leaders list them, and the open slots of a move key by key.

import { SlotSet } from '@slotmesh/crc16-slots';
import { fieldsOf, listOf, textOf } from '@slotmesh/resp/internal';
import type { ClusterReply, ClusterView } from '@slotmesh/slot-migration';
import type { Command } from '../nodes/access.ts';
import { numberOf } from '../nodes/replies.ts';
import { rangesOf } from '../view/slot-range.ts';
import type { MigrationView } from '../view/view.ts';
import type { Product } from './server-name.ts';

const ENDED = /^(success|completed|failed|cancell?ed)$/;

export function listMigrationsOn(product: Product): Command {
  return product === 'Redis'
    ? ['CLUSTER', 'MIGRATION', 'STATUS', 'ALL']
    : ['CLUSTER', 'GETSLOTMIGRATIONS'];
}

/** The running migrations that a node leads. With slotmesh and Valkey the source leads, with Redis the target. */
export function atomicMigrationsOf(reply: ClusterReply): MigrationView[] {
  return listOf(reply)
    .map(fieldsOf)
    .flatMap((job): MigrationView[] => {
      const field = (name: string, inRedis = name) => textOf(job.get(name) ?? job.get(inRedis));
      const isLeader = ['EXPORT', 'import'].includes(field('operation'));
      if (!isLeader || ENDED.test(field('state'))) return [];
      const keysDone = job.has('keys_done') ? numberOf(job.get('keys_done')) : null;
      return [
        {
          source: field('source_node', 'source'),
          target: field('target_node', 'dest'),
          slots: rangesOf(SlotSet.parse(field('slot_ranges', 'slots'))),
          method: 'atomic',
          keysDone,
          keysTotal: keysDone === null ? null : keysDone + numberOf(job.get('keys_left')),
          message: field('message', 'last_error'),
        },
      ];
    });
}

/** One entry for each target of the slots that a node has marked as migrating. */
export function openMigrationsOf({ self, migrating }: ClusterView): MigrationView[] {
  return [...new Set(migrating.values())].map((target) => ({
    source: self,
    target,
    slots: rangesOf(
      SlotSet.from([...migrating.keys()].filter((one) => migrating.get(one) === target)),
    ),
    method: 'keys',
    keysDone: null,
    keysTotal: null,
    message: '',
  }));
}
