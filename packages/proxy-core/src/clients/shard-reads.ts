// DBSIZE, KEYS, SCAN and RANDOMKEY in a single shard. One node has all keys there, so they stay in their client's pipeline.
//
// A node that was replaced would still answer them. So each is sent together with a command with a key, whose refusal the router follows.

import { keyForSlot } from '@slotmesh/crc16-slots';
import { type Arguments, encodeCommand } from '@slotmesh/resp';
import type { CommandRule, NodesRule } from '../commands/rule.ts';
import { concatBytes } from '../runtime/bytes.ts';
import { ONLY_SLOT } from '../single-shard/mode.ts';
import { isAllowed } from './call-nodes.ts';
import type { CommandClient } from './command-client.ts';

const PROOF: readonly string[] = ['EXISTS', keyForSlot(ONLY_SLOT)];
const PROOF_BYTES: Uint8Array = encodeCommand(PROOF);

export function isShardRead(rule: CommandRule | null): boolean {
  return rule?.kind === 'nodes' && rule.inShard !== undefined;
}

/** Returns false if the command has to run alone. */
export function sendShardRead(
  { caller, identity, mode, proxy, nowMs }: CommandClient,
  rule: NodesRule,
  args: Arguments,
): boolean {
  const { table, router } = proxy.cluster;
  if (!mode.isSingleShard || rule.inShard === undefined || !isAllowed(identity, PROOF))
    return false;
  const read = rule.inShard(args, proxy, () => table.shardOf(ONLY_SLOT)?.primary);
  if (read === null) return false;
  const place = caller.reserve();
  router.sendBatch(nowMs, caller, {
    slot: ONLY_SLOT,
    bytes: concatBytes([PROOF_BYTES, read.command]),
    replyCount: 2,
    isRead: true,
    needsPrimary: true,
    onReply: (bytes, start, end) => place.answer(read.finish(bytes.slice(start, end))),
  });
  return true;
}
