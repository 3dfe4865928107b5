// Sends commands on keys to the owners of their slots, in any database.

import { SLOT_COUNT, SlotSet } from '@slotmesh/crc16-slots';
import { type ClusterReply, type ClusterTask, MigrationError } from '@slotmesh/slot-migration';
import {
  briefly,
  type ClusterAccess,
  type Command,
  errorOf,
  isFailure,
} from '@slotmesh/slot-migration/internal';
import type { LiveNode } from '../admin/survey.ts';
import type { KeyCommand } from './key-commands.ts';
import { isHarmless } from './staging.ts';

/** A large value needs time to arrive, and the node is silent meanwhile. */
const BATCH_MS_MAX = 60_000;

/** The id of the owner of each slot. @throws MigrationError if one has none */
export function ownerTable(primaries: readonly LiveNode[]): string[] {
  const owners = new Array<string>(SLOT_COUNT);
  let missing = SlotSet.ALL;
  for (const { id, slots } of primaries) {
    for (const slot of slots) owners[slot] = id;
    missing = missing.difference(slots);
  }
  if (missing.count === 0) return owners;
  const message = `the primary of slots ${briefly(missing)} does not answer. Start it again`;
  throw new MigrationError('NODE_UNREACHABLE', message);
}

/** Returns a function that sends each command to the owner of its slot, and returns their replies. A redirection is an error that passes. */
export function writerOf(cluster: ClusterAccess, primaries: readonly LiveNode[]) {
  const owners = ownerTable(primaries);
  return function* write(batch: readonly KeyCommand[]): ClusterTask<ClusterReply[]> {
    const orders = new Map<string, { node: string; commands: Command[]; database: number }>();
    const select = (order: { commands: Command[]; database: number }, database: number): void => {
      if (order.database !== database) order.commands.push(['SELECT', String(database)]);
      order.database = database;
    };
    for (const { slot, database, command } of batch) {
      const node = owners[slot];
      const order = orders.get(node) ?? { node, commands: [], database: 0 };
      orders.set(node, order);
      select(order, database);
      order.commands.push(command);
    }
    for (const order of orders.values()) select(order, 0);
    const replies = yield* cluster.exchange([...orders.values()], BATCH_MS_MAX);
    const byCommand = new Map<Command, ClusterReply>();
    let i = 0;
    for (const { node, commands } of orders.values()) {
      for (const command of commands) {
        const reply = replies[i++];
        if (isFailure(reply) && !isHarmless(command, reply))
          throw errorOf(reply, cluster.nameOf(node), command.slice(0, 1));
        byCommand.set(command, reply);
      }
    }
    return batch.map(({ command }) => byCommand.get(command) ?? null);
  };
}
