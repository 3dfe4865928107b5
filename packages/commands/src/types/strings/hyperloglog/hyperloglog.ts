// PFADD, PFCOUNT and PFMERGE.

import { HyperLogLog, REGISTER_COUNT } from '@slotmesh/collections';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { type DataContext, KeyEventClass } from '../../../data/context.ts';
import { findForRead, findForWrite } from '../../../data/lookup.ts';
import { answerDamage, guarded, openFound } from './lookup.ts';

/** The registers of all keys of the running command. */
const UNION = new Uint8Array(REGISTER_COUNT);

/** Creates an empty HyperLogLog, which the keyspace then has found. */
function create(context: DataContext, args: Arguments): void {
  const { database, nowMs, collections } = context;
  const slot = context.slotOf(args, 1);
  const { buffer, starts, ends } = args;
  context.creating(args, 1);
  database.reshape(slot, buffer, starts[1], ends[1], HyperLogLog.EMPTY_BYTES, nowMs);
  collections.hyperLogLog.create(database.foundCell);
}

export function pfaddCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const exists = findForWrite(context, args, 1);
  if (!exists) create(context, args);
  const hyperLogLog = openFound(context);
  if (hyperLogLog === null) return;
  const { buffer, starts, ends, count } = args;
  let hasChanged = !exists;
  try {
    if (count === 3) hasChanged = hyperLogLog.add(buffer, starts[2], ends[2]) || hasChanged;
    else hasChanged = addAll(hyperLogLog, args) || hasChanged;
  } catch (thrown) {
    answerDamage(context, thrown);
    return;
  }
  if (hasChanged) {
    hyperLogLog.markOutdated();
    context.changed(args, 1, KeyEventClass.string, 'pfadd');
  }
  reply.integer(hasChanged ? 1 : 0);
}

/** Returns whether a register has changed. */
function addAll(hyperLogLog: HyperLogLog, { buffer, starts, ends, count }: Arguments): boolean {
  let hasChanged = false;
  hyperLogLog.inOneStep(() => {
    for (let i = 2; i < count; i++) {
      if (hyperLogLog.add(buffer, starts[i], ends[i])) hasChanged = true;
    }
  });
  return hasChanged;
}

export function pfcountCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  // Storing the number would change the value, which the clients of a replica must not do.
  if (args.count > 2 || context.isAtReplica) {
    countTogether(context, args, reply);
    return;
  }
  if (!findForRead(context, args, 1)) {
    reply.integer(0);
    return;
  }
  const hyperLogLog = openFound(context);
  if (hyperLogLog === null) return;
  if (hyperLogLog.isCounted) {
    reply.integer(hyperLogLog.storedCount);
    return;
  }
  guarded(context, () => {
    reply.integer(hyperLogLog.count());
    // The stored number is part of the value, so replicas count as well.
    context.touched(args, 1);
  });
}

/** Counts what several HyperLogLogs have seen together, and changes none of them. */
function countTogether(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  guarded(context, () => {
    const registers = UNION.fill(0);
    for (let i = 1; i < args.count; i++) {
      if (!findForRead(context, args, i)) continue;
      const hyperLogLog = openFound(context);
      if (hyperLogLog === null) return;
      hyperLogLog.mergeInto(registers);
    }
    reply.integer(context.collections.hyperLogLog.countOf(registers));
  });
}

export function pfmergeCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  guarded(context, () => {
    const registers = UNION.fill(0);
    let isDense = false;
    for (let i = 1; i < args.count; i++) {
      if (!findForRead(context, args, i)) continue;
      const source = openFound(context);
      if (source === null) return;
      source.mergeInto(registers);
      isDense ||= source.isDense;
    }
    if (!findForWrite(context, args, 1)) create(context, args);
    const target = openFound(context);
    if (target === null) return;
    if (isDense) target.makeDense();
    target.merge(registers);
    target.markOutdated();
    context.changed(args, 1, KeyEventClass.string, 'pfadd');
    reply.simple('OK');
  });
}
