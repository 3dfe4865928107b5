// CLUSTER SYNCSLOTS in the stream of a primary: it tells its replicas which slots migrate to it. Valkey 9 and this server send ESTABLISH and
// FINISH. Redis 8 sends CONF ASM-TASK.

import type { Arguments } from '@slotmesh/resp';
import { isWord, latin1Of, printedOf } from '../../bytes/bytes.ts';
import { SYNTAX_ERROR } from '../../data/errors.ts';
import { parseRedisTask } from '../../dataset/import-fields.ts';
import type { CommandContext } from '../../engine/context.ts';
import type { ShardImports } from '../../migration/shard-imports.ts';
import { SlotArgumentError, slotRangesAt } from './slot-migrations.ts';

/** Steps between source and target that Valkey passes on to the target's replicas. They change nothing there. */
const PASSED_ON: ReadonlySet<string> = new Set([
  'ACK',
  'CAPA',
  'SNAPSHOT-EOF',
  'PAUSED',
  'FAILOVER-GRANTED',
]);

/** @throws SlotArgumentError */
export function followSyncSlots({ server }: CommandContext, args: Arguments): void {
  // A replica outside of the cluster has no slots to hide.
  if (server.ports.cluster === null) return;
  const step = printedOf(args, 2).toUpperCase();
  const { shardImports } = server.moves;
  if (step === 'ESTABLISH') {
    const { slots } = slotRangesAt(args, valueAt(args, 'SLOTSRANGE'));
    shardImports.add({ name: latin1Of(args, valueAt(args, 'NAME')), slots });
  } else if (step === 'FINISH') {
    const isSuccess = isWord(args, valueAt(args, 'STATE'), 'SUCCESS');
    const messageAt = optionAt(args, 'MESSAGE');
    const message = messageAt === null ? '' : latin1Of(args, messageAt);
    shardImports.finish(latin1Of(args, valueAt(args, 'NAME')), isSuccess, message);
  } else if (step === 'CONF') followRedis(shardImports, args);
  else if (!PASSED_ON.has(step)) throw new SlotArgumentError(`unknown step '${step}'`);
}

/** The other options of CONF are hints, such as the size of a slot. */
function followRedis(imports: ShardImports, args: Arguments): void {
  for (let i = 3; i + 1 < args.count; i += 2) {
    if (!isWord(args, i, 'ASM-TASK')) continue;
    // Redis has one task at a time, and sends an empty text if there is none.
    const text = latin1Of(args, i + 1);
    const task = parseRedisTask(text);
    if (task === null && text !== '') throw new SlotArgumentError('unknown form of ASM-TASK');
    imports.set(task?.isImporting === true ? [task] : []);
  }
}

/** The index of the argument behind a keyword. */
function optionAt(args: Arguments, keyword: string): number | null {
  for (let i = 3; i + 1 < args.count; i += 2) if (isWord(args, i, keyword)) return i + 1;
  return null;
}

function valueAt(args: Arguments, keyword: string): number {
  const i = optionAt(args, keyword);
  if (i === null) throw new SlotArgumentError(SYNTAX_ERROR);
  return i;
}
