// Commands grown from what the command table says of their arguments, so that a new command is tried at once.

import type { ArgumentSpec, CommandFacts } from '@slotmesh/command-table';
import { SERVED_COMMANDS } from '../../../packages/commands/src/served-commands.ts';
import { NUMBERS } from '../../../packages/commands/test/support/corpus.ts';

type Below = (limit: number) => number;

/**
 * Left out: what ends, blocks or reconfigures the server, what the fuzzer sends in forms of its own (CLIENT, MONITOR,
 * WAIT), and what tells of the server itself, or answers by chance.
 */
const LEFT_OUT = new Set(
  (
    'shutdown debug config replicaof slaveof psync sync replconf failover save bgsave lastsave role client monitor wait ' +
    'info command time scan keys randomkey dbsize memory latency slowlog lolwut cluster object function hello auth dump ' +
    'restore acl commandlog clusterscan module script bgrewriteaof lostwrites quit reset subscribe psubscribe ssubscribe pubsub ' +
    'spop srandmember hrandfield zrandmember'
  ).split(' '),
);

/** Commands and options that Valkey does not have. The tests of `commands` cover them. */
const ONLY_IN_REDIS = new Set(
  (
    'delex digest increx xdelex xackdel xnack xcfgset xidmprecord ' +
    'lmovem blmovem zmove bzmove zmovemember sunioncard sdiffcard ' +
    'IFNE IFDEQ IFDNE DIFF DIFF1 ANDOR ONE KEEPREF DELREF ACKED IDMP IDMPAUTO CLAIM MAXCOUNT MAXSIZE'
  ).split(' '),
);

const KEYS = ['k1', 'k2', 'k3', 'n', '', '\x00\xff'];
const VALUES = ['v', '', '1', 'a b', '\r\n', 'x'.repeat(100)];

const COMMANDS: readonly CommandFacts[] = SERVED_COMMANDS.table.index.commands
  .map(({ facts }) => facts)
  .filter(({ name, arguments: args, subcommands }) => {
    const isUsable = args !== undefined && subcommands === undefined;
    return isUsable && !LEFT_OUT.has(name) && !ONLY_IN_REDIS.has(name);
  });

/** Whether Valkey has this argument. `COUNT` is an ordinary word, except as a way to aggregate. */
function isInReference(spec: ArgumentSpec): boolean {
  if (spec.type === 'oneof') return spec.arguments!.some(isInReference);
  if (spec.type === 'block') return spec.arguments!.every(isInReference);
  if (spec.token === 'COUNT') return spec.since !== '8.8.0';
  return !ONLY_IN_REDIS.has(spec.token ?? '');
}

/** A command whose form is right; what its values mean need not be. Null where its reply would depend on the time. */
export function growFromTable(below: Below): string[] | null {
  const spec = COMMANDS[below(COMMANDS.length)];
  const words = [spec.name, ...(spec.arguments ?? []).flatMap((one) => grow(one, below))];
  return dependsOnTime(words) || isHuge(words) ? null : words;
}

function grow(spec: ArgumentSpec, below: Below): string[] {
  const flags = spec.flags ?? '';
  if (!isInReference(spec)) return [];
  if (/\boptional\b/.test(flags) && below(3) > 0) return [];
  const words: string[] = [];
  for (let left = /\bmultiple\b/.test(flags) ? 1 + below(3) : 1; left > 0; left--) {
    if (spec.token !== undefined && spec.type !== 'pure-token') words.push(spec.token);
    words.push(...growValue(spec, below));
  }
  return words;
}

function growValue(spec: ArgumentSpec, below: Below): string[] {
  const pick = (list: readonly string[]): string[] => [list[below(list.length)]];
  switch (spec.type) {
    case 'key':
      return pick(KEYS);
    case 'pure-token':
      return [spec.token ?? spec.name];
    case 'oneof': {
      const choices = spec.arguments!.filter(isInReference);
      return grow({ ...choices[below(choices.length)], flags: '' }, below);
    }
    case 'block':
      return spec.arguments!.flatMap((one) => grow(one, below));
    case 'integer':
    case 'double':
      return below(3) === 0 ? pick(NUMBERS) : [String(below(20))];
    case 'unix-time':
      return below(3) === 0 ? pick(NUMBERS) : ['9999999999'];
    default:
      return pick(VALUES);
  }
}

/**
 * Keys that expire within a minute may be there for one server and gone for the other. XADD with `*` makes the id of the time.
 */
function dependsOnTime(words: readonly string[]): boolean {
  const text = words.join(' ');
  if (words[0] === 'xadd' && words.includes('*')) return true;
  return /\b(ex|px|setex|psetex|h?p?expire)\b/i.test(text) && /\s\d{1,5}(\s|$)/.test(text);
}

/** Strings of hundreds of megabytes cost too much. */
function isHuge(words: readonly string[]): boolean {
  return (
    /^(setbit|setrange|bitfield)$/.test(words[0]) && words.some((word) => /^\d{7,}$/.test(word))
  );
}
