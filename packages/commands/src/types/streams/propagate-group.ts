// Hot path where there are replicas: what they are told when a client reads or claims entries of a group; bench in apps/node/bench/all-commands.
//
// Such a command depends on the time and on the order of clients. So replicas get what has happened to each entry, as an XCLAIM that does
// the same there. Every change of a group is sent, except the time at which a consumer has polled.

import type { StreamId } from '@slotmesh/collections';
import type { Arguments } from '@slotmesh/resp';
import { CommandBuffer } from '../../bytes/command-buffer.ts';
import type { DataContext } from '../../data/context.ts';
import { streamsOf } from './find-stream.ts';
import { addId } from './ids.ts';

const COMMAND = new CommandBuffer();

/** Where the names of the stream and the group stand among the arguments of the command. */
export interface GroupArguments {
  readonly args: Arguments;
  readonly key: number;
  readonly group: number;
}

/**
 * An entry is pending for a consumer now. Or it was pending, and is no longer: then replicas find out that the entry is gone. If the client
 * has named the entry, argument `idAt` is its id, else 0.
 */
export function propagateClaim(
  context: DataContext,
  { args, key, group }: GroupArguments,
  id: StreamId,
  idAt = 0,
): void {
  if (!context.isPropagated) return;
  const { groups } = streamsOf(context);
  groups.findPending(id);
  groups.showConsumerName(groups.owner);
  COMMAND.begin('XCLAIM').argument(args, key).argument(args, group);
  COMMAND.bytes(groups.nameBytes, groups.nameStart, groups.nameEnd).word('0');
  if (idAt > 0) COMMAND.argument(args, idAt);
  else addId(COMMAND, id);
  COMMAND.word('TIME').integer(groups.deliveredAtMs);
  COMMAND.word('RETRYCOUNT').integer(groups.deliveryCount);
  COMMAND.word('FORCE').word('JUSTID').word('LASTID');
  context.propagate(addId(COMMAND, groups.lastId));
}

/** The group has read up to another id. XCLAIM carries the id too, but not the number of entries read. */
export function propagateLastId(context: DataContext, { args, key, group }: GroupArguments): void {
  if (!context.isPropagated) return;
  const { groups } = streamsOf(context);
  COMMAND.begin('XGROUP').word('SETID').argument(args, key).argument(args, group);
  context.propagate(addId(COMMAND, groups.lastId).word('ENTRIESREAD').integer(groups.entriesRead));
}

/** The group has a new consumer, whose name follows that of the group. */
export function propagateConsumer(
  context: DataContext,
  { args, key, group }: GroupArguments,
): void {
  if (!context.isPropagated) return;
  COMMAND.begin('XGROUP').word('CREATECONSUMER').argument(args, key).argument(args, group);
  context.propagate(COMMAND.argument(args, group + 1));
}
