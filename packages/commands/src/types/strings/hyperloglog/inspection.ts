// PFDEBUG and PFSELFTEST, for tests.

import { BufferCell, HyperLogLog, REGISTER_COUNT } from '@slotmesh/collections';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { isWord, latin1Bytes, printedOf } from '../../../bytes/bytes.ts';
import type { DataContext } from '../../../data/context.ts';
import { findForWrite } from '../../../data/lookup.ts';
import { guarded, openFound } from './lookup.ts';

export function pfdebugCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  if (!findForWrite(context, args, 2)) {
    context.error('ERR The specified key does not exist');
    return;
  }
  const hyperLogLog = openFound(context);
  if (hyperLogLog === null) return;
  guarded(context, () => {
    if (isWord(args, 1, 'GETREG')) {
      if (hyperLogLog.makeDense()) context.dirty = true;
      const registers = new Uint8Array(REGISTER_COUNT);
      hyperLogLog.mergeInto(registers);
      reply.array(REGISTER_COUNT);
      for (const value of registers) reply.integer(value);
    } else if (isWord(args, 1, 'DECODE')) {
      if (hyperLogLog.isDense) context.error('ERR HLL encoding is not sparse');
      else reply.text(hyperLogLog.describeRuns());
    } else if (isWord(args, 1, 'ENCODING')) {
      reply.simple(hyperLogLog.isDense ? 'dense' : 'sparse');
    } else if (isWord(args, 1, 'TODENSE')) {
      const isConverted = hyperLogLog.makeDense();
      if (isConverted) context.dirty = true;
      reply.integer(isConverted ? 1 : 0);
    } else context.error(`ERR Unknown PFDEBUG subcommand '${printedOf(args, 1)}'`);
  });
}

const TESTED_ELEMENTS = 100_000;
/** The standard error of an estimate, and how many of them are accepted. */
const STANDARD_ERROR: number = 1.04 / Math.sqrt(REGISTER_COUNT);
const ERRORS_MAX = 6;

/** Adds elements to a HyperLogLog that begins sparse and to a dense one, and compares the estimates with the truth. */
export function pfselftestCommand(
  context: DataContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  const { limits } = context.collections;
  const [sparse, dense] = [new HyperLogLog(limits), new HyperLogLog(limits)];
  sparse.create(new BufferCell());
  dense.create(new BufferCell());
  dense.makeDense();
  const seed = context.random();
  for (let count = 1, next = 1; count <= TESTED_ELEMENTS; count++) {
    const element = latin1Bytes(`${seed}:${count}`);
    const isNew = sparse.add(element, 0, element.length);
    if (dense.add(element, 0, element.length) !== isNew) {
      context.error('TESTFAILED a sparse and a dense HyperLogLog disagree');
      return;
    }
    if (count < next) continue;
    next *= 10;
    const estimates = [sparse.count(), dense.count()];
    const errorMax = Math.ceil(STANDARD_ERROR * ERRORS_MAX * count);
    if (estimates.some((estimate) => Math.abs(estimate - count) > errorMax)) {
      context.error(`TESTFAILED ${count} elements were counted as ${estimates.join(' and ')}`);
      return;
    }
  }
  reply.simple('OK');
}
