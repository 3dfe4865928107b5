// SUBSCRIBE and its kin, PUBLISH, and PUBSUB.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { copyOf, latin1Of } from '../../bytes/bytes.ts';
import { isPattern, patternAt } from '../../data/argument-readers.ts';
import type { CommandContext } from '../../engine/context.ts';
import { kindOf, type SubscriptionKind } from '../../services/notifications/subscriptions.ts';

export function subscribeCommand(context: CommandContext, args: Arguments): void {
  subscribe(context, args, 'channels');
}

export function ssubscribeCommand(context: CommandContext, args: Arguments): void {
  if (context.isInner) context.error("ERR SSUBSCRIBE isn't allowed for a DENY BLOCKING client");
  else subscribe(context, args, 'shardChannels');
}

export function psubscribeCommand(context: CommandContext, args: Arguments): void {
  for (let i = 1; i < args.count; i++) if (!isPattern(context, args, i)) return;
  subscribe(context, args, 'patterns');
}

/** Subscribes to all names, or to none. */
function subscribe(context: CommandContext, args: Arguments, kind: SubscriptionKind): void {
  const { session } = context;
  const { pubsub, messages, clientBudget } = context.server;
  const bytes = pubsub.tables[kind].growthBytes(session, 0, args, 1, args.count - 1);
  const refusal =
    messages.refusal(session, kind) ?? clientBudget.refusal(session, bytes, 'these subscriptions');
  if (refusal !== null) {
    context.error(refusal);
    return;
  }
  for (let i = 1; i < args.count; i++) {
    pubsub.add(session, kind, args.buffer, args.starts[i], args.ends[i]);
  }
  if (!context.isInner) messages.subscribed(session, args);
}

export function unsubscribeCommand(context: CommandContext, args: Arguments): void {
  unsubscribe(context, args, 'channels');
}

export function sunsubscribeCommand(context: CommandContext, args: Arguments): void {
  unsubscribe(context, args, 'shardChannels');
}

export function punsubscribeCommand(context: CommandContext, args: Arguments): void {
  unsubscribe(context, args, 'patterns');
}

function unsubscribe(context: CommandContext, args: Arguments, kind: SubscriptionKind): void {
  const { session } = context;
  const { pubsub } = context.server;
  if (args.count === 1) pubsub.unsubscribeAll(session, kind);
  for (let i = 1; i < args.count; i++) {
    pubsub.remove(session, kind, args.buffer, args.starts[i], args.ends[i]);
  }
}

export function publishCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  publish(context, args, reply, false);
}

export function spublishCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  publish(context, args, reply, true);
}

/** The reply counts the subscribers of this node only; a client's own copy of the message comes before it. */
function publish(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
  sharded: boolean,
): void {
  const channel = copyOf(args, 1);
  const isAlone = context.server.ports.cluster === null;
  // Only the cluster bus may keep the message after the command.
  const message = isAlone ? args.buffer.subarray(args.starts[2], args.ends[2]) : copyOf(args, 2);
  context.server.messages.holdReply(context.session, sharded);
  const receivers = context.server.publishToCluster(sharded, channel, message);
  // In a cluster the bus reaches the replicas.
  if (isAlone) context.dirty = true;
  reply.integer(receivers);
}

export function pubsubChannelsCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  replyWithChannels(context, args, reply, false);
}

export function pubsubShardchannelsCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  replyWithChannels(context, args, reply, true);
}

function replyWithChannels(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
  sharded: boolean,
): void {
  if (args.count > 3) {
    context.subcommandError(latin1Of(args, 1));
    return;
  }
  const pattern = args.count === 3 ? patternAt(context, args, 2) : null;
  if (context.failed) return;
  const { names } = context.server.pubsub.tables[kindOf(sharded)];
  const listed = new Int32Array(names.size);
  let count = 0;
  for (let id = 0; id < names.end; id++) {
    if (!names.has(id)) continue;
    if (pattern?.matches(names.buffer, names.startOf(id), names.endOf(id)) ?? true) {
      listed[count++] = id;
    }
  }
  reply.array(count);
  for (const id of listed.subarray(0, count)) {
    reply.bulk(names.buffer, names.startOf(id), names.endOf(id));
  }
}

export function pubsubNumsubCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  replyWithCounts(context, args, reply, false);
}

export function pubsubShardnumsubCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  replyWithCounts(context, args, reply, true);
}

/** A flat array in both protocols: a channel may be asked for twice. */
function replyWithCounts(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
  sharded: boolean,
): void {
  const table = context.server.pubsub.tables[kindOf(sharded)];
  reply.array((args.count - 2) * 2);
  for (let i = 2; i < args.count; i++) {
    reply.bulk(args.buffer, args.starts[i], args.ends[i]);
    reply.integer(table.countOf(table.names.find(0, args.buffer, args.starts[i], args.ends[i])));
  }
}

export function pubsubNumpatCommand(
  context: CommandContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  reply.integer(context.server.pubsub.patternCount);
}
