// Seeded cases for all write commands. A case fills keys of its own and changes them, so a key that differs names its cause.

import type { ArgumentSpec, Command } from '@slotmesh/command-table';
import { SERVED_COMMANDS } from '../../../../../packages/commands/src/served-commands.ts';
import {
  Dice,
  randomCommand,
} from '../../../../../packages/commands/test/support/random-arguments.ts';

export type Words = readonly string[];

/** All cases are filled before the first one writes. Some keys and fields expire in between. */
export type Case = readonly [filling: Words[], writes: Words[]];

/** They need another server or a payload, or reach beyond the keys of a case. The test has fixed lines for them. */
const NOT_GROWN = /^(flush|swapdb|migrate|restore|function|cluster)/;
const WRITES = SERVED_COMMANDS.table.all.filter(
  ({ facts, fullName }) => /\bwrite\b/.test(facts.flags ?? '') && !NOT_GROWN.test(fullName),
);
const KEYS = ['@a', '@b', '@c'];
/** Their sum depends on their order. */
const FLOATS = '0.1|0.2|0.3|0.7|1|1|-1|1e16|-1e16|3.3e-7';
const SMALL = '0|1|1|2|3|5';
const IDS = '1-1|2-1|3-1|4-1|5-1|6-1|8-1|9-1|12-1';
const PLACE = '13|13|13.01|12.99|13.5 52|52|52.01|51.7';

/** By `group name`, name or type of an argument. A time is far away, or has passed when the copies are compared. */
const VALUES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    key: '@a|@a|@b|@c',
    string: SMALL,
    integer: `${SMALL}|-1`,
    double: FLOATS,
    pattern: '@w*|#|nosort',
    seconds: '0|9000|9000',
    milliseconds: '1|9000000',
    'unix-time-seconds': '1|4000000000',
    'unix-time-milliseconds': '1|4000000000123',
    timeout: '1',
    db: '1',
    'destination-db': '0|1',
    encoding: 'u8|i5|i64',
    subcommand: 'TODENSE|GETREG',
    longitude: '13|13.01',
    latitude: '52|52.01',
    radius: '2|90|9000',
    width: '2|90|9000',
    height: '2|90|9000',
    'bitmap value': '0|1',
    'stream key': '@a',
    'stream start': '0|3-1',
    'min-idle-time': '0',
    threshold: '0|2|5|7|20',
    group: 'g|g|h',
    groupname: 'g|h|i',
    id: IDS,
    'stream-id': IDS,
    'last-id': '9-1|12-1',
    max_deleted_entry_id: IDS,
  }),
);

/** What the command table seldom leads to, by group. A line is a case; `|` separates choices, and `_` the words of a choice. */
const SHAPES: Readonly<Record<string, readonly string[]>> = {
  string: [`INCRBYFLOAT @a ${FLOATS}; INCRBYFLOAT @a ${FLOATS}`],
  hash: [
    `HINCRBYFLOAT @a ${SMALL} ${FLOATS}; HINCRBY|HSETNX|HSET @a ${SMALL} 1`,
    'RENAME @a @b; RPUSH @c a b; SORT @c BY nosort GET @*->1 STORE @c',
  ],
  hyperloglog: ['PFCOUNT @a; PFMERGE @a|@c @b; PFCOUNT @a @c; PFADD @a x'],
  sort: [
    'SORT @a BY @w* ALPHA ASC|DESC LIMIT 0|0|3|20 1|5|12|-1 |GET_@w*_GET_# STORE @c',
    'SORT @a |BY_@w*|BY_nosort |ALPHA |DESC |LIMIT_2_9 STORE @c',
  ],
  'sorted-set': [
    `ZUNIONSTORE|ZINTERSTORE @c 3 @a|@b @b|@c @c|@a WEIGHTS ${FLOATS} ${FLOATS} ${FLOATS}`,
    'ZADD @a inf 1 -inf 2; ZUNIONSTORE|ZINTERSTORE @c 2 @a|@b @a WEIGHTS 0|1 0|-1 AGGREGATE SUM|MIN|MAX',
    'DEL @a; ZADD @a 0 a 0 b 0 c; ZRANGESTORE @c @a -|(a +|[b BYLEX; ZREMRANGEBYLEX @a -|(a +|[b',
  ],
  geo: [
    `GEOSEARCHSTORE @c @a FROMLONLAT ${PLACE} BYRADIUS_90|BYBOX_90_90 km |ASC|DESC COUNT 1|4|11 ||ANY |STOREDIST`,
    'GEORADIUSBYMEMBER_@a_1|GEORADIUS_@a_13_52 90 km |DESC COUNT 2|9 STORE|STOREDIST @c',
  ],
  stream: [
    'XADD @a |KEEPREF|DELREF|ACKED MAXLEN|MINID ~|= 0|2|5 *|9-* f v',
    'XTRIM @a MAXLEN|MINID ~ 0|2|5|20 |LIMIT_4 ||DELREF|ACKED',
    'XREADGROUP GROUP h 1 NOACK STREAMS @a >; XACK @a g 3-1 4-1 5-1; XTRIM @a MAXLEN|MINID 1|6 ACKED',
    'XREADGROUP GROUP g|h 1|2 |COUNT_2 |NOACK ||CLAIM_0 STREAMS @a >|>|0',
    'XADD @b 1 f v; XADD @b 2 f v; XGROUP CREATE @b g 0; XREADGROUP GROUP g 1 STREAMS @b >; XACK @b g 2; XTRIM @b MAXLEN 0 ACKED',
    'XCLAIM @a g 2 0 5-1 LASTID 7-1|8-1',
    'XADD @b 1-1 f v; XIDMPRECORD @b p 1 1-1; XSETID @b 2-1',
    'XTRIM @a MAXLEN 6; XNACK @a g SILENT|FAIL|FATAL IDS 2 1-1|2-1 5-1|9-1 |FORCE',
    'XTRIM @a MAXLEN 6; XCLAIM @a g 2 0 1-1 5-1 |FORCE |JUSTID',
    'XCFGSET @a IDMP-MAXSIZE 9; XADD @a IDMP p 1 * f v; XADD @a IDMP p 1|2 * f v',
  ],
};

const times = (count: number, make: (i: number) => string): string =>
  Array.from({ length: count }, (_, i) => make(i)).join(' ');

function filling(group: string, dice: Dice): string {
  const size = (): number => dice.pick([4, 4, 7, 13, 45]);
  const both = (make: (key: string) => string): string => `${make('@a')}; ${make('@b')}`;
  switch (group) {
    case 'list':
      return both((key) => `RPUSH ${key} ${times(7, () => SMALL)}`);
    case 'hash':
      return `HSET @a ${times(4, (i) => `${i} ${SMALL}`)} |long_${'x'.repeat(70)}; HPEXPIRE @a 1|9000000 FIELDS 1 ${SMALL}`;
    case 'set':
      return both((key) => `SADD ${key} ${times(size(), String)} |x`);
    case 'sorted-set':
      return KEYS.map(
        (key) => `ZADD ${key} ${times(3 + dice.below(3), (i) => `${FLOATS} ${i}`)}`,
      ).join('; ');
    case 'geo':
      return `GEOADD @a ${times(size(), (i) => `${PLACE} ${i}`)}`;
    case 'hyperloglog':
      return `${both((key) => `PFADD ${key} ${times(size(), () => `${dice.below(999)}`)}`)}; PFDEBUG TODENSE|ENCODING @b`;
    case 'sort':
      return `RPUSH|RPUSH|SADD @a ${times(size(), () => `${dice.below(12)}`)}; MSET ${times(7, (i) => `@w${i} 1|2|3`)}`;
    case 'stream':
      return `${times(9, (i) => `XADD @a ${i + 1}-1 f v;`)} XGROUP CREATE @a g 0; XGROUP CREATE @a h 0|$; XREADGROUP GROUP g 1 COUNT 6 STREAMS @a >; XDEL @a ${IDS}|20-1|20-1; XTRIM @a MAXLEN 0|2|7|9|9`;
    default:
      return both((key) => `SET ${key} ${SMALL} |EX_9000`);
  }
}

function expand(line: string, dice: Dice): Words[] {
  const choose = (word: string): string[] => dice.pick(word.split('|')).split('_');
  return line.split('; ').map((command) => command.split(' ').flatMap(choose).filter(Boolean));
}

function filledFor(group: string, dice: Dice): Words[] {
  const expiry = dice.below(8) === 0 ? '; PEXPIRE @a|@b|@w1 1' : '';
  return expand(filling(group, dice) + expiry, dice);
}

function grown(command: Command, dice: Dice): Case {
  const { group } = command.facts;
  const value = ({ name, type }: ArgumentSpec): string => {
    const choices = VALUES.get(`${group} ${name}`) ?? VALUES.get(name) ?? VALUES.get(type)!;
    return dice.pick(choices.split('|'));
  };
  const writes = dice.some(6, 6, () => randomCommand(command, dice, value));
  const filled = filledFor(command.fullName === 'sort' ? 'sort' : group, dice);
  // Nothing blocks in a transaction.
  const mayBlock = /blocking/.test(command.facts.flags ?? '');
  return [filled, mayBlock ? [['MULTI'], ...writes, ['EXEC']] : writes];
}

/** The keys of case `n` begin with `{n}`. */
export function casesOf(seed: number, rounds: number): Case[] {
  const dice = new Dice(seed);
  // Only some cases have a tie that matters.
  const repeats = (group: string): number => rounds * (/sort|geo/.test(group) ? 10 : 3);
  const shaped = Object.entries(SHAPES).flatMap(([group, lines]) =>
    lines.flatMap((line) =>
      dice.some(
        repeats(group),
        repeats(group),
        (): Case => [filledFor(group, dice), expand(line, dice)],
      ),
    ),
  );
  const all = [
    ...shaped,
    ...WRITES.flatMap((one) => {
      // A new command does not change the cases of the others.
      const own = new Dice(
        [...one.fullName].reduce((sum, c) => Math.imul(sum, 31) + c.charCodeAt(0), seed),
      );
      return own.some(rounds, rounds, () => grown(one, own));
    }),
  ];
  const named = (commands: Words[], n: number): Words[] =>
    commands.map((words) => words.map((word) => word.replace('@', `{${n}}`)));
  return all.map(([filled, writes], n) => [named(filled, n), named(writes, n)]);
}
