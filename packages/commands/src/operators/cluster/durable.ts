// CLUSTER DURABLE, which only slotmesh has: docs/durable-writes.md.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { latin1Of } from '../../bytes/bytes.ts';
import { CLUSTER_DISABLED, SYNTAX_ERROR } from '../../data/errors.ts';
import type { CommandContext } from '../../engine/context.ts';
import type { DurableOrder } from '../../ports/durable-port.ts';
import { writeFields } from './cluster-views.ts';

const ORDERS: ReadonlyMap<string, DurableOrder> = new Map([
  ['ON', 'on'],
  ['OFF', 'off'],
  ['ACCEPT-LOSS', 'acceptLoss'],
]);

export function clusterDurableCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const durable = context.server.ports.cluster?.durable;
  const word = latin1Of(args, 2).toUpperCase();
  const order = ORDERS.get(word);
  if (durable == null) context.error(CLUSTER_DISABLED);
  else if (word === 'STATUS') {
    writeFields(
      reply,
      durable.fields().map(([name, value]) => [name, String(value)]),
    );
  } else if (order === undefined) context.error(SYNTAX_ERROR);
  else {
    const refusal = context.ordering(() => durable.order(order));
    if (refusal !== null) {
      context.error(`ERR ${refusal}`);
      return;
    }
    context.session.awaitsSave = 'changed';
    reply.simple('OK');
  }
}
