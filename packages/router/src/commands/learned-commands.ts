// The commands of a server, learned from its reply to COMMAND: modules, and commands that are newer than our own table.

import { type CommandFacts, CommandTable, type KeySpec } from '@slotmesh/command-table';
import type { Reply } from '@slotmesh/resp';
import { textOf } from '@slotmesh/resp/internal';
import { fieldsOf, listOf } from '../reply-fields.ts';

/** Only the server can tell where the keys are. */
const UNKNOWN: KeySpec = { kind: 'unspecified', flags: '' };

/** Reads the reply to COMMAND, of either protocol. @throws RouterError `ERROR_REPLY`, `UNEXPECTED_REPLY` */
export function readCommands(reply: Reply): CommandTable {
  return new CommandTable(listOf(reply).map(factsOf));
}

function factsOf(row: Reply): CommandFacts {
  // Redis 7.0 added the fields from the tips on.
  const [
    name,
    arity,
    flagList,
    first,
    last,
    step,
    categories = [],
    tips = [],
    specs = [],
    subcommands = [],
  ] = listOf(row);
  const flags = listOf(flagList).map(textOf);
  const described = listOf(specs).map(keySpecOf);
  const range: KeySpec = {
    ...{ kind: 'range', first: Number(first), last: Number(last), step: Number(step) },
    flags: '',
  };
  const keys = described.length > 0 ? described : range.first > 0 ? [range] : [];
  const facts: CommandFacts = {
    // The name of a subcommand contains that of its command, as in `client|list`.
    name: textOf(name).toLowerCase().replace(/^.*\|/, ''),
    arity: Number(arity),
    flags: flags.join(' '),
    categories: listOf(categories).map(textOf).join(' ').replaceAll('@', ''),
    tips: listOf(tips).map(textOf).join(' '),
    keys: areKnown(keys, flags) ? keys : [UNKNOWN],
    since: '',
    group: 'generic',
  };
  // RedisJSON declares only the first key, and answers null for those of other nodes.
  if (facts.name === 'json.mget' && keys[0]?.kind === 'range') {
    return { ...facts, keys: [{ ...keys[0], last: -2 }] };
  }
  const rows = listOf(subcommands).map(factsOf);
  return rows.length === 0 ? facts : { ...facts, subcommands: rows };
}

/**
 * Whether the specifications lead to all keys. If the keys are movable, there must be a count or a word that moves them.
 * Otherwise a function of the server or a module finds them.
 */
function areKnown(keys: readonly KeySpec[], flags: readonly string[]): boolean {
  if (keys.some(({ kind, flags }) => kind === 'unspecified' || flags.includes('incomplete'))) {
    return false;
  }
  return !flags.includes('movablekeys') || keys.some(({ kind }) => kind !== 'range');
}

/** A key specification of COMMAND, if `findKeys` can carry it out. See "Key specifications" in the documentation of Redis. */
function keySpecOf(reply: Reply): KeySpec {
  const spec = fieldsOf(reply);
  const begin = fieldsOf(spec.get('begin_search'));
  const find = fieldsOf(spec.get('find_keys'));
  const from = fieldsOf(begin.get('spec'));
  const how = fieldsOf(find.get('spec'));
  const flags = listOf(spec.get('flags')).map(textOf).join(' ');
  const index = Number(from.get('index'));
  const last = Number(how.get('lastkey'));
  const step = Number(how.get('keystep'));
  // 2: only the first half of the arguments are keys. 0 and 1: all of them.
  const limit = Number(how.get('limit'));
  switch (`${textOf(begin.get('type'))} ${textOf(find.get('type'))}`) {
    case 'index range':
      if (limit > 1) return UNKNOWN;
      return { kind: 'range', first: index, last: last < 0 ? last : index + last, step, flags };
    case 'index keynum': {
      const isPlain = Number(how.get('keynumidx')) === 0 && Number(how.get('firstkey')) === 1;
      if (!isPlain || !(step >= 1)) return UNKNOWN;
      return { kind: 'counted', countAt: index, flags, ...(step > 1 && { step }) };
    }
    case 'keyword range': {
      if (step !== 1 || limit > 2 || last < -1 || last > 0) return UNKNOWN;
      const extent = last === 0 ? 'one' : limit === 2 ? 'firstHalf' : 'all';
      const word = textOf(from.get('keyword')).toUpperCase();
      return { kind: 'afterWord', word, from: Number(from.get('startfrom')), extent, flags };
    }
    default:
      return UNKNOWN;
  }
}
