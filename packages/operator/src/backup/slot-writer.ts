// Sends commands on keys to the owners of their slots, in any database.

import { SLOT_COUNT, SlotSet } from '@slotmesh/crc16-slots';
import { ReplyError } from '@slotmesh/resp';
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

/** What one node gets of a batch. */
interface Order {
  readonly node: string;
  readonly commands: Command[];
  /** For each command, its place in the batch. -1 for a SELECT. */
  readonly places: number[];
  database: number;
}

/** Returns a function that sends each command to the owner of its slot, and returns their replies. A redirection is an error that passes. */
export function writerOf(cluster: ClusterAccess, primaries: readonly LiveNode[]) {
  const owners = ownerTable(primaries);
  return function* write(batch: readonly KeyCommand[]): ClusterTask<ClusterReply[]> {
    const orders = ordersOf(batch, owners);
    const replies = yield* cluster.exchange(orders, BATCH_MS_MAX);
    const results = new Array<ClusterReply>(batch.length).fill(null);
    const singles: KeyCommand[] = [];
    let i = 0;
    for (const { node, commands, places } of orders) {
      for (const [k, command] of commands.entries()) {
        const reply = replies[i++];
        if (places[k] >= 0) results[places[k]] = reply;
        if (!isFailure(reply) || isHarmless(command, reply)) continue;
        if (!lacksMset(command, reply))
          throw errorOf(reply, cluster.nameOf(node), command.slice(0, 1));
        for (let at = 1; at < command.length; at += 2)
          singles.push({ ...batch[places[k]], command: ['SET', command[at], command[at + 1]] });
      }
    }
    if (singles.length > 0) yield* write(singles);
    return results;
  };
}

/** A user who may run SET, or a server that has renamed MSET, still gets its keys. */
function lacksMset([name]: Command, reply: ClusterReply): boolean {
  const isRefusal = name === 'MSET' && reply instanceof ReplyError;
  return isRefusal && /^(NOPERM|ERR unknown command)/.test(reply.message);
}

/** Each order leaves its connection in database 0. */
function ordersOf(batch: readonly KeyCommand[], owners: readonly string[]): Order[] {
  const orders = new Map<string, Order>();
  const select = (order: Order, database: number): void => {
    if (order.database === database) return;
    order.commands.push(['SELECT', String(database)]);
    order.places.push(-1);
    order.database = database;
  };
  for (const [place, { slot, database, command }] of batch.entries()) {
    const node = owners[slot];
    let order = orders.get(node);
    if (order === undefined) {
      order = { node, commands: [], places: [], database: 0 };
      orders.set(node, order);
    }
    select(order, database);
    order.commands.push(command);
    order.places.push(place);
  }
  for (const order of orders.values()) select(order, 0);
  return [...orders.values()];
}
