// CLUSTER SINGLE-SHARD, which only slotmesh has: docs/single-shard.md.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { isWord } from '../../bytes/bytes.ts';
import { CLUSTER_DISABLED, SYNTAX_ERROR } from '../../data/errors.ts';
import type { CommandContext } from '../../engine/context.ts';

export function clusterSingleShardCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const singleShard = context.server.ports.cluster?.singleShard;
  const isOn = isWord(args, 2, 'ON');
  if (singleShard == null) context.error(CLUSTER_DISABLED);
  else if (!isOn && !isWord(args, 2, 'OFF')) context.error(SYNTAX_ERROR);
  else {
    const refusal = context.ordering(() => singleShard.order(isOn));
    if (refusal !== null) {
      context.error(`ERR ${refusal}`);
      return;
    }
    context.session.awaitsSave = 'changed';
    reply.simple('OK');
  }
}
