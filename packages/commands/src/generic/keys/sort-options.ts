// The options of SORT, in the order in which Valkey finds mistakes.

import type { Arguments } from '@slotmesh/resp';
import { integerOf, isWord, latin1Of } from '../../bytes/bytes.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR, TRY_AGAIN } from '../../data/errors.ts';
import type { CommandContext } from '../../engine/context.ts';
import { slotOfPattern } from './pattern-slot.ts';

/** The keys that a pattern leads to are not checked one by one. */
const NOT_PERMITTED = 'option of SORT denied due to insufficient ACL permissions.';
const OTHER_SLOTS =
  'option of SORT denied in Cluster mode when keys formed by the pattern may be in different slots.';
const STAR = 0x2a;

export interface SortOptions {
  isDescending: boolean;
  /** Texts are compared, not numbers. */
  isAlphabetic: boolean;
  /** The elements stay in the order of the collection. */
  keepsOrder: boolean;
  first: number;
  /** Negative: all. */
  count: number;
  /** Numbers of the arguments behind BY and STORE; 0 = none. */
  by: number;
  store: number;
  /** Numbers of the arguments behind each GET. */
  get: number[];
}

/** Null: the client has got an error. */
export function sortOptions(context: CommandContext, args: Arguments): SortOptions | null {
  const options: SortOptions = {
    isDescending: false,
    isAlphabetic: false,
    keepsOrder: false,
    first: 0,
    count: -1,
    by: 0,
    store: 0,
    get: [],
  };
  const mayStore = context.command.fullName === 'sort';
  const refuse = (error: string): null => {
    context.error(error);
    return null;
  };
  for (let i = 2; i < args.count; i++) {
    const following = args.count - i - 1;
    if (isWord(args, i, 'ASC')) options.isDescending = false;
    else if (isWord(args, i, 'DESC')) options.isDescending = true;
    else if (isWord(args, i, 'ALPHA')) options.isAlphabetic = true;
    else if (isWord(args, i, 'LIMIT') && following >= 2) {
      const first = integerOf(args, ++i);
      const count = first === null ? null : integerOf(args, ++i);
      if (first === null || count === null) return refuse(NOT_AN_INTEGER);
      options.first = Number(first);
      options.count = Number(count);
    } else if (mayStore && isWord(args, i, 'STORE') && following >= 1) options.store = ++i;
    else if (isWord(args, i, 'BY') && following >= 1) {
      options.by = ++i;
      if (starOf(args, i) < 0) options.keepsOrder = true;
      const refusal = starOf(args, i) < 0 ? null : patternRefusal(context, args, i, 'BY');
      if (refusal !== null) return refuse(refusal);
    } else if (isWord(args, i, 'GET') && following >= 1) {
      const refusal = patternRefusal(context, args, i + 1, 'GET');
      if (refusal !== null) return refuse(refusal);
      options.get.push(++i);
    } else return refuse(SYNTAX_ERROR);
  }
  return options;
}

/** Why the keys that the pattern of argument `i` leads to may not be read. Null if they may. */
function patternRefusal(
  context: CommandContext,
  args: Arguments,
  i: number,
  option: string,
): string | null {
  const { server, session, command, isReplayed } = context;
  const { cluster } = server.ports;
  if (cluster !== null && latin1Of(args, i) !== '#') {
    const slot = context.slotOf(args, 1);
    if (slotOfPattern(args, i) !== slot) {
      if (!context.mayCrossSlots) return `ERR ${option} ${OTHER_SLOTS}`;
      context.noteCrossing();
    }
    // Some of the keys may be at the other node, and would count as missing.
    const { migratingSlots, importingSlots } = cluster.topology;
    if (!isReplayed && (migratingSlots.has(slot) || importingSlots.has(slot))) return TRY_AGAIN;
  }
  const mayRead = session.rights?.mayReadAllKeys(command, args, session.database) ?? true;
  return mayRead ? null : `ERR ${option} ${NOT_PERMITTED}`;
}

/** Where argument `i` has its first `*`, in the buffer. -1 if it has none. Patterns end at a zero byte. */
export function starOf({ buffer, starts, ends }: Arguments, i: number): number {
  for (let at = starts[i]; at < ends[i] && buffer[at] !== 0; at++) {
    if (buffer[at] === STAR) return at;
  }
  return -1;
}
