// KEYS and SCAN.

import type { GlobPattern, KeyVisitor } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord, printedOf, unsignedOf } from '../../bytes/bytes.ts';
import { patternAt } from '../../data/argument-readers.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../data/errors.ts';
import { CollectedReplies } from '../../data/results/collected-replies.ts';
import type { CommandContext } from '../../engine/context.ts';
import { slotAt } from '../../operators/cluster/cluster-keys.ts';
import { slotOfPattern } from './pattern-slot.ts';

const DEFAULT_COUNT = 10;
const TYPES: ReadonlySet<string> = new Set(['string', 'list', 'set', 'zset', 'hash', 'stream']);
const NAMES_ONLY = [
  { word: 'NOVALUES', command: 'HSCAN' },
  { word: 'NOSCORES', command: 'ZSCAN' },
] as const;

export function keysCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  const pattern = patternAt(context, args, 1);
  if (pattern === null) return;
  const keys = new CollectedReplies(reply);
  const { database, nowMs } = context;
  const slot = onlySlotOf(context, args, 1);
  const collect: KeyVisitor = (key) => {
    if (pattern.matches(key)) addKey(keys, key);
  };
  context.withExpired(context.isReplayed ? 'keep' : 'hide', () => {
    if (slot < 0) database.forEachKey(nowMs, collect);
    else database.scan(0n, Number.POSITIVE_INFINITY, slot, nowMs, collect);
  });
  keys.end();
}

function addKey(keys: CollectedReplies, key: Uint8Array): void {
  keys.writer.bulk(key);
  keys.count++;
}

/** The one slot that has to be searched for the pattern of argument `i`; -1 = all. A search of all leaves hidden slots out. */
function onlySlotOf({ server, database }: CommandContext, args: Arguments, i: number): number {
  const slot = server.ports.cluster === null ? -1 : slotOfPattern(args, i);
  return slot >= 0 && database.hiddenSlots.has(slot) ? -1 : slot;
}

export interface ScanOptions {
  readonly count: number;
  readonly pattern: GlobPattern | null;
  /** The argument that has the pattern; -1 without one. */
  readonly patternAt: number;
  /** SLOT of CLUSTERSCAN; -1 without it. */
  readonly slot: number;
  /** Lower case, or null for every type. */
  readonly type: string | null;
  /** NOVALUES or NOSCORES. */
  readonly isNamesOnly: boolean;
}

/** Reads the options of a scan from argument `from` on; null: the client has got the error. */
export function scanOptions(
  context: CommandContext,
  args: Arguments,
  from: number,
): ScanOptions | null {
  const command = context.command.fullName.toUpperCase();
  const fail = (error: string): null => {
    context.error(error);
    return null;
  };
  let count = DEFAULT_COUNT;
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
    } else if (hasValue && isWord(args, i, 'TYPE') && from === 2) {
      const name = printedOf(args, ++i);
      type = name.toLowerCase();
      if (!TYPES.has(type)) return fail(`ERR unknown type name '${name}'`);
    } else if (hasValue && isWord(args, i, 'SLOT') && command === 'CLUSTERSCAN') {
      if (slot >= 0) return fail('ERR SLOT option can only be specified once');
      slot = slotAt(args, ++i);
      if (slot < 0) return fail('ERR Invalid or out of range slot');
    } else {
      const option = NAMES_ONLY.find(({ word }) => isWord(args, i, word));
      if (option === undefined) return fail(SYNTAX_ERROR);
      if (option.command !== command) {
        return fail(`ERR ${option.word} option can only be used in ${option.command}`);
      }
      isNamesOnly = true;
    }
  }
  return { count, pattern, patternAt: matchAt, slot, type, isNamesOnly };
}

export function scanCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  const cursor = unsignedOf(args, 1);
  if (cursor === null) {
    context.error('ERR invalid cursor');
    return;
  }
  const options = scanOptions(context, args, 2);
  if (options === null) return;
  const keys = new CollectedReplies(reply);
  const collect = collectMatches(options, keys);
  const slot = onlySlotOf(context, args, options.patternAt);
  const next = context.walkingKeys(() =>
    context.database.scan(cursor, options.count, slot, context.nowMs, collect),
  );
  writeScan(reply, String(next), keys);
}

/** Adds the keys that MATCH and TYPE allow. */
export function collectMatches(options: ScanOptions, keys: CollectedReplies): KeyVisitor {
  return (key, type) => {
    if (options.pattern !== null && !options.pattern.matches(key)) return;
    if (options.type === null || options.type === type) addKey(keys, key);
  };
}

/** The reply of a step of any scan. Without `elements` it has none. */
export function writeScan(reply: ReplyWriter, cursor: string, elements?: CollectedReplies): void {
  reply.array(2);
  reply.text(cursor);
  if (elements === undefined) reply.array(0);
  else elements.end();
}
