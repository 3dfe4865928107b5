// The rules that grant permissions: for commands, keys, channels and databases. A user's root permissions and each of its selectors have them.

import { PATTERN_BYTES_MAX } from '@slotmesh/glob';
import { TextMap, TextSet } from '@slotmesh/machine/internal';
import { type CommandCatalog, READ, WRITE } from './command-catalog.ts';
import { AclError, badRule } from './errors.ts';
import { isOneWord, lowerCase } from './text.ts';

/** Permissions while rules are being applied to them. */
export interface Grants {
  /** Whether the commands that no rule names are allowed. */
  allCommands: boolean;
  /** In lower case, without the rules that a later one has replaced: `+@read`, `-config|set`, `+select|0`. */
  commandRules: Set<string>;
  /** READ and WRITE by pattern; null: all keys. */
  keys: TextMap<number> | null;
  /** Null: all channels. */
  channels: TextSet | null;
  /** In ascending order; null: all databases. */
  databases: readonly number[] | null;
}

/** What the meaning of a rule depends on. */
export interface RuleContext {
  readonly catalog: CommandCatalog;
  readonly allChannelsByDefault: boolean;
  readonly keepsUnknownCommands: boolean;
}

const DATABASE_MAX = 2 ** 31 - 1;
const UNKNOWN = 'Unknown command or category name in ACL';
/** Categories and module commands of Redis 8 that this server lacks. A rule for one is kept, and has no effect. */
const MISSING_FEATURES =
  /^(@(search|timeseries|cuckoo|cms|topk|tdigest|array)|(_?ft|ts|cf|cms|topk|tdigest)\.\w+)$/;

export function noGrants({ allChannelsByDefault }: RuleContext): Grants {
  const channels = allChannelsByDefault ? null : new TextSet();
  return {
    allCommands: false,
    commandRules: new Set(),
    keys: new TextMap(),
    channels,
    databases: null,
  };
}

export function copyOfGrants(grants: Readonly<Grants>): Grants {
  const { keys, channels } = grants;
  const commandRules = new Set(grants.commandRules);
  return {
    ...grants,
    commandRules,
    keys: keys && new TextMap(keys),
    channels: channels && new TextSet(channels),
  };
}

/** The rules that are one fixed word. */
const WORDS: ReadonlyMap<string, () => Partial<Grants>> = new Map<string, () => Partial<Grants>>([
  ['allkeys', () => ({ keys: null })],
  ['~*', () => ({ keys: null })],
  ['resetkeys', () => ({ keys: new TextMap() })],
  ['allchannels', () => ({ channels: null })],
  ['&*', () => ({ channels: null })],
  ['resetchannels', () => ({ channels: new TextSet() })],
  ['alldbs', () => ({ databases: null })],
  ['resetdbs', () => ({ databases: [] })],
  ['allcommands', () => ({ allCommands: true, commandRules: new Set() })],
  ['+@all', () => ({ allCommands: true, commandRules: new Set() })],
  ['nocommands', () => ({ allCommands: false, commandRules: new Set() })],
  ['-@all', () => ({ allCommands: false, commandRules: new Set() })],
]);

/** @throws AclError */
export function applySelectorRule(grants: Grants, rule: string, context: RuleContext): void {
  const lower = lowerCase(rule);
  const word = WORDS.get(lower);
  if (word !== undefined) Object.assign(grants, word());
  else if (lower.startsWith('db=')) grants.databases = databasesOf(rule.slice(3));
  else if (rule[0] === '~' || rule[0] === '%') addKeys(grants, rule);
  else if (rule[0] === '&') addChannels(grants, rule.slice(1));
  else if (rule[0] === '+' || rule[0] === '-') addCommandRule(grants, lower, context);
  else throw badRule();
}

function databasesOf(list: string): number[] {
  const numbers = list.split(',').map((digits) => {
    if (!/^[+-]?\d+$/.test(digits)) throw badRule();
    const number = Number(digits);
    if (number < 0 || number > DATABASE_MAX)
      throw badRule('The provided database ID is out of range');
    return number;
  });
  return [...new Set(numbers)].sort((a, b) => a - b);
}

function addKeys({ keys }: Grants, rule: string): void {
  if (keys === null) throw patternAfterAll('keys', 'patterns');
  const prefix = /^(?:~|%(rw|wr|r|w)(?:~|$))/i.exec(rule);
  if (prefix === null) throw badRule();
  const letters = prefix[1]?.toLowerCase() ?? 'rw';
  const access = (letters.includes('r') ? READ : 0) | (letters.includes('w') ? WRITE : 0);
  const pattern = checkedPattern(rule.slice(prefix[0].length));
  keys.set(pattern, (keys.get(pattern) ?? 0) | access);
}

function addChannels({ channels }: Grants, pattern: string): void {
  if (channels === null) throw patternAfterAll('channels', 'channels');
  channels.add(checkedPattern(pattern));
}

function checkedPattern(pattern: string): string {
  if (!isOneWord(pattern)) throw badRule();
  if (pattern.length <= PATTERN_BYTES_MAX) return pattern;
  throw badRule(`A pattern has at most ${PATTERN_BYTES_MAX} bytes`);
}

function patternAfterAll(kind: string, listed: string): AclError {
  return badRule(
    `Adding a pattern after the * pattern (or the 'all${kind}' flag) is not valid and does not have any effect. ` +
      `Try 'reset${kind}' to start with an empty list of ${listed}`,
  );
}

/** A rule replaces the earlier ones for the same name, and those for its subcommands and first arguments. */
function addCommandRule(grants: Grants, rule: string, context: RuleContext): void {
  const name = rule.slice(1);
  if (!isKnown(rule, context.catalog) && !(context.keepsUnknownCommands && isOneWord(name))) {
    throw new AclError('UNKNOWN_COMMAND', UNKNOWN);
  }
  const rules = grants.commandRules;
  rules.delete(`+${name}`);
  rules.delete(`-${name}`);
  if (!name.includes('|')) {
    for (const old of rules) if (old.startsWith(`${name}|`, 1)) rules.delete(old);
  }
  rules.add(rule);
}

/** A command without subcommands can be allowed for one first argument, `+select|0`, but not forbidden for one. */
function isKnown(rule: string, catalog: CommandCatalog): boolean {
  if (catalog.named(rule.slice(1)) !== null || MISSING_FEATURES.test(rule.slice(1))) return true;
  const bar = rule.lastIndexOf('|');
  const command = rule[0] === '+' && bar > 0 ? catalog.find(rule.slice(1, bar)) : null;
  if (command === null) return false;
  if (command.parent !== null) throw badRule('Allowing first-arg of a subcommand is not supported');
  if (bar === rule.length - 1) throw badRule();
  if (command.subcommands !== null) return false;
  if (!isOneWord(rule)) throw badRule();
  return true;
}
