// The commands that a transaction accepts only in a single shard. The node executes them as they are, with two exceptions:
//
// - SELECT would leave a shared connection in another database. So one more SELECT follows the client's commands.
// - SCAN has the proxy's cursors, so that a scan can continue outside of the transaction.

import type { Command } from '@slotmesh/command-table';
import { type Arguments, encodeCommand } from '@slotmesh/resp';
import { ScanOrder } from '../commands/scan.ts';
import type { Cluster } from '../nodes/cluster.ts';
import {
  decodeArguments,
  encodeArguments,
  integerAt,
  textAt,
  wordAt,
} from '../protocol/arguments.ts';
import {
  arrayOf,
  eachElement,
  elementsOf,
  nextOf,
  stringIn,
  stringReply,
} from '../protocol/merge-replies.ts';
import { latin1Bytes, utf8Text } from '../runtime/bytes.ts';
import type { Task } from '../runtime/task.ts';
import { ONLY_SLOT } from '../single-shard/mode.ts';
import { hasRun } from './slot-transaction.ts';
import { StepFlag, Steps } from './steps.ts';

const MINUS = 0x2d;
/** Not CONFIG SET and ACL SETUSER, which the replicas need too. */
const FOR_PRIMARY =
  /^(dbsize|keys|scan|randomkey|flush(all|db)|swapdb|select|unwatch|info|lastsave|wait(aof)?|pubsub\|\w+|script\|(load|exists|flush|show)|function\|(load|delete|flush|restore|stats))$/;

/** Whether the primary of a single shard can execute the command in a transaction, although the proxy has a rule for it. */
export function isForPrimary({ fullName }: Command): boolean {
  return FOR_PRIMARY.test(fullName);
}

/** Whether a transaction with this command needs {@link runAdapted}. */
export function needsAdapting({ fullName }: Command): boolean {
  return fullName === 'select' || fullName === 'scan';
}

/** Executes the steps with `run`, which returns the reply to EXEC. Leaves the client in the database that they have selected. */
export function* runAdapted(
  cluster: Cluster,
  client: { database: number },
  steps: Steps,
  run: (adapted: Steps) => Task<Uint8Array>,
): Task<Uint8Array> {
  const order = new ScanOrder({
    slots: [ONLY_SLOT],
    primaryOf: () => cluster.table.shardOf(ONLY_SLOT)?.primary ?? { host: '', port: 0 },
  });
  const adapted = new Steps();
  let selects = false;
  for (let i = 0; i < steps.count; i++) {
    const args = decodeArguments(steps.bytesOf(i));
    selects ||= wordAt(args, 0) === 'select';
    if (wordAt(args, 0) !== 'scan') adapted.addFrom(steps, i);
    else adapted.addEncoded(withNodeCursor(order, args), -1, StepFlag.read | StepFlag.mayBeSlow);
  }
  if (selects) adapted.addEncoded(encodeCommand(['SELECT', client.database]), -1, StepFlag.read);
  const reply = yield* run(adapted);
  if (!hasRun(reply)) return reply;
  let { database } = client;
  const replies = eachElement(reply);
  function* shown(): Generator<Uint8Array> {
    for (let i = 0; i < steps.count; i++) {
      const args = decodeArguments(steps.bytesOf(i));
      const one = nextOf(replies);
      const name = one[0] === MINUS ? '' : wordAt(args, 0);
      if (name === 'select') database = integerAt(args, 1) ?? database;
      yield name === 'scan' ? withProxyCursor(order, args, one) : one;
    }
  }
  const result = arrayOf(shown());
  client.database = database;
  return result;
}

function withNodeCursor(order: ScanOrder, args: Arguments): Uint8Array {
  const cursor = textAt(args, 1);
  if (!/^\d{1,20}$/.test(cursor)) return encodeArguments(args);
  return encodeArguments(args, 1, String(order.decode(BigInt(cursor)).nodeCursor));
}

function withProxyCursor(order: ScanOrder, args: Arguments, reply: Uint8Array): Uint8Array {
  const [next, keys] = elementsOf(reply);
  const nodeCursor = BigInt(utf8Text(stringIn(next)));
  if (nodeCursor === 0n) return reply;
  // The cursors of slotmesh always fit.
  const previous = textAt(args, 1);
  const cursor = order.encode(
    { index: 0, nodeCursor },
    /^\d+$/.test(previous) ? BigInt(previous) : 0n,
  );
  return arrayOf([stringReply(latin1Bytes(String(cursor))), keys]);
}
