// The keys of a run with imports, the writes of its applications, and what servers have of both.

import { keySlot } from '@slotmesh/crc16-slots';
import type { Server } from '@slotmesh/server';
import type { Commands } from '../applications/line.ts';
import { countUp } from '../collections.ts';
import { type KeyState, liveValue, stateOf } from '../judge/key-state.ts';
import type { Dice } from '../random.ts';

/** Keys with one hash tag in one database. Each shard of each shape has a group. */
export interface Group {
  readonly tag: string;
  readonly slot: number;
  readonly database: number;
}

export const GROUPS: readonly Group[] = ['b', 'c', 'a', 'd'].map((tag, i) => {
  return { tag, slot: keySlot(tag), database: i === 3 ? 1 : 0 };
});

export function keyOf({ tag }: Group, name: string): string {
  return `{${tag}}${name}`;
}

/** Keys that only grow, and show how often each write has run. */
const LEDGERS: Readonly<Record<string, (key: string, mark: string) => string[]>> = {
  list: (key, mark) => ['RPUSH', key, mark],
  text: (key, mark) => ['APPEND', key, mark],
  hash: (key, mark) => ['HINCRBY', key, mark, '1'],
  ranks: (key, mark) => ['ZINCRBY', key, '1', mark],
  stream: (key, mark) => ['XADD', key, '*', 'mark', mark],
};
const LARGE_NAMES = Array.from({ length: 12 }, (_, i) => `large${i}`);
const LARGE_BYTES = 40_000;
const WIDE_ELEMENTS = 1500;
/** No application writes `idle` or `extra`. */
const OTHER_NAMES = ['idle', 'extra', 'cache', 'copy', 'set', 'fields', 'queue', 'wide'];
const NAMES = [...Object.keys(LEDGERS), ...OTHER_NAMES, ...LARGE_NAMES];
/** Before the names of the keys that applications write after they have moved. */
export const MOVED_PREFIX = 'moved:';

/** It cannot be compressed. */
function noise(dice: Dice, length: number): string {
  const words = Array.from({ length: Math.ceil(length / 6) }, () => dice.uint32().toString(36));
  return words.join('').slice(0, length);
}

/** What a group has before the first import. */
export function firstKeys(group: Group, dice: Dice, isLarge: boolean): Commands {
  const key = (name: string): string => keyOf(group, name);
  const small = [
    ['SELECT', `${group.database}`],
    ['SET', key('idle'), noise(dice, dice.logarithmic(1, 20_000)), 'EX', '100000'],
    ['RPUSH', key('list'), 'first'],
  ];
  if (!isLarge) return small;
  const value = noise(dice, LARGE_BYTES);
  const large = LARGE_NAMES.map((name) => ['SET', key(name), value]);
  const words = Array.from({ length: WIDE_ELEMENTS }, (_, i) => [`${i}`, noise(dice, 80)]);
  const wide = [dice.pick(['HSET', 'ZADD', 'SADD', 'RPUSH']), key('wide'), ...words.flat()];
  return [...small, ...large, wide];
}

const ANY_COLLECTION = `local add = {hash = 'HSET', zset = 'ZADD', set = 'SADD', list = 'LPUSH'}
return redis.call(add[redis.call('TYPE', KEYS[1]).ok] or 'HSET', KEYS[1], ARGV[1], ARGV[2])`;

/** A write that overwrites, deletes or expires. Only a comparison with the source can judge it. */
export function drawChange(group: Group, dice: Dice, crossesSlots: boolean): string[] {
  const key = (name: string): string => keyOf(group, name);
  const other = crossesSlots && group.database === 0 ? GROUPS[dice.below(3)] : group;
  const [value, member] = [noise(dice, dice.logarithmic(1, 300)), `${dice.below(12)}`];
  const lifeMs = `${Math.round(dice.logarithmic(5, 20_000))}`;
  return dice.pick([
    ['SET', key('cache'), value, 'PX', lifeMs],
    ['PEXPIRE', key(dice.pick(['cache', 'set', 'queue'])), lifeMs],
    ['PERSIST', key('cache')],
    ['COPY', key(dice.pick(['cache', 'set', 'ranks'])), key('copy'), 'REPLACE'],
    ['MSET', key('cache'), value, keyOf(other, 'copy'), member],
    ['DEL', key('cache'), keyOf(other, 'copy')],
    ['SADD', key('set'), member, value],
    ['SPOP', key('set')],
    ['HSETEX', key('fields'), 'PX', lifeMs, 'FIELDS', '1', member, value],
    ['LPUSH', key('queue'), value, member],
    ['RPOP', key('queue')],
    ['SETRANGE', key(dice.pick(LARGE_NAMES)), member, value],
    ['EVAL', ANY_COLLECTION, '1', key('wide'), member, value],
  ]);
}

/** A write to ledgers. */
export interface Entry {
  readonly group: Group;
  readonly keys: readonly string[];
  readonly mark: string;
  readonly commands: Commands;
  outcome: 'unknown' | 'acknowledged' | 'refused';
}

/** A command, a transaction or a script. */
export function drawEntry(group: Group, dice: Dice, number: number, prefix: string): Entry {
  const form = dice.pick(['plain', 'plain', 'transaction', 'script'] as const);
  const names = form === 'script' ? ['list', 'text'] : Object.keys(LEDGERS);
  const chosen = form === 'script' ? names : dice.sample(names, form === 'plain' ? 1 : 2);
  const keys = chosen.map((name) => keyOf(group, prefix + name));
  const mark = `<${number}>`;
  const plain = chosen.map((name, i) => LEDGERS[name](keys[i], mark));
  const lua = "redis.call('RPUSH', KEYS[1], ARGV[1]) return redis.call('APPEND', KEYS[2], ARGV[1])";
  const commands = {
    plain,
    transaction: [['MULTI'], ...plain, ['EXEC']],
    script: [['EVAL', lua, '2', ...keys, mark]],
  }[form];
  return { group, keys, mark, commands, outcome: 'unknown' };
}

/** The states of keys at one moment, by their names. */
export type Image = ReadonlyMap<string, KeyState>;

/** Reads the memory of servers, also of those that have ended. */
export function imageOf(serverOf: (slot: number) => Server, prefix = ''): Image {
  const image = new Map<string, KeyState>();
  for (const group of GROUPS) {
    const { keyspace, cluster } = serverOf(group.slot);
    const place = { keyspace, database: group.database, slot: cluster ? group.slot : 0 };
    for (const name of NAMES) {
      const key = keyOf(group, prefix + name);
      image.set(key, stateOf(place, key, 0));
    }
  }
  return image;
}

/** How often an image has each mark, by key and mark. */
export function marksIn(image: Image): Map<string, number> {
  const counts = new Map<string, number>();
  for (const [key, { value }] of image) {
    for (const [, mark, count = 1] of value.matchAll(/(<\d+>)(?:=(\d+))?/g)) {
      countUp(counts, key + mark, Number(count));
    }
  }
  return counts;
}

/** Null if the two are equal, apart from what has expired at that Unix time. */
export function differenceOf(wanted: Image, found: Image, nowMs: number): string | null {
  for (const [key, state] of wanted) {
    const [left, right] = [state, found.get(key) as KeyState].map((one) => textOf(one, nowMs));
    if (left !== right) return `${key} is '${right.slice(-80)}', and not '${left.slice(-80)}'`;
  }
  return null;
}

function textOf(state: KeyState, nowMs: number): string {
  const isLive = (field: string): boolean => (Number(field.split('@')[1]) || Infinity) >= nowMs;
  const value = liveValue(state, nowMs);
  const live = value.startsWith('hash ') ? value.slice(5).split(', ').filter(isLive).join() : value;
  return live && `${live} until ${state.expireAtMs}`;
}
