// The options and the reply that all scans have.

import type { GlobPattern } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord, printedOf } from '../bytes/bytes.ts';
import { patternAt, slotAt } from './argument-readers.ts';
import type { DataContext } from './context.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from './errors.ts';
import type { CollectedReplies } from './results/collected-replies.ts';

const DEFAULT_COUNT = 10;
/** Programs for Upstash expect one SCAN with a filter to cover a small database. */
const UPSTASH_FILTER_COUNT = 1000;
const NAMES_ONLY = [
  { word: 'NOVALUES', command: 'HSCAN' },
  { word: 'NOSCORES', command: 'ZSCAN' },
] as const;

export interface ScanOptions {
  readonly count: number;
  readonly pattern: GlobPattern | null;
  /** The argument that has the pattern; -1 without one. */
  readonly patternAt: number;
  /** SLOT of CLUSTERSCAN; -1 without it. */
  readonly slot: number;
  /** As TYPE replies it, or null for every type. */
  readonly type: string | null;
  /** NOVALUES or NOSCORES. */
  readonly isNamesOnly: boolean;
}

/** Reads the options of a scan from argument `from` on; null: the client has got the error. Only a scan of keys has `typeNames`. */
export function scanOptions(
  context: DataContext,
  args: Arguments,
  from: number,
  typeNames?: readonly string[],
): ScanOptions | null {
  const command = context.command.fullName;
  const fail = (error: string): null => {
    context.error(error);
    return null;
  };
  let count = 0;
  let pattern: GlobPattern | null = null;
  let matchAt = -1;
  let slot = -1;
  let type: string | null = null;
  let isNamesOnly = false;
  for (let i = from; i < args.count; i++) {
    const hasValue = i + 1 < args.count;
    if (hasValue && isWord(args, i, 'COUNT')) {
      const value = integerOf(args, ++i);
      if (value === null) return fail(NOT_AN_INTEGER);
      if (value < 1) return fail(SYNTAX_ERROR);
      count = Number(value);
    } else if (hasValue && isWord(args, i, 'MATCH')) {
      matchAt = ++i;
      pattern = patternAt(context, args, matchAt);
      if (pattern === null) return null;
    } else if (hasValue && isWord(args, i, 'TYPE') && typeNames !== undefined) {
      const name = printedOf(args, ++i);
      type = typeNames.find((known) => known?.toLowerCase() === name.toLowerCase()) ?? null;
      if (type === null) return fail(`ERR unknown type name '${name}'`);
    } else if (hasValue && isWord(args, i, 'SLOT') && command === 'clusterscan') {
      if (slot >= 0) return fail('ERR SLOT option can only be specified once');
      slot = slotAt(args, ++i);
      if (slot < 0) return fail('ERR Invalid or out of range slot');
    } else {
      const option = NAMES_ONLY.find(({ word }) => isWord(args, i, word));
      if (option === undefined) return fail(SYNTAX_ERROR);
      if (option.command !== command.toUpperCase()) {
        return fail(`ERR ${option.word} option can only be used in ${option.command}`);
      }
      isNamesOnly = true;
    }
  }
  const isFiltered = command === 'scan' && (matchAt >= 0 || type !== null);
  count ||= isFiltered && context.isUpstash ? UPSTASH_FILTER_COUNT : DEFAULT_COUNT;
  return { count, pattern, patternAt: matchAt, slot, type, isNamesOnly };
}

/** The reply of a step of any scan. Without `elements` it has none. */
export function writeScan(reply: ReplyWriter, cursor: string, elements?: CollectedReplies): void {
  reply.array(2);
  reply.text(cursor);
  if (elements === undefined) reply.array(0);
  else elements.end();
}
