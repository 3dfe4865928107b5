// Hot path: one set of permissions, made ready for checks; bench in apps/node/bench/users.bench.ts.

import { type Command, CommandFlag, FoundKeys, findKeys, isWord } from '@slotmesh/command-table';
import { GlobPattern, PATTERN_BYTES_MAX } from '@slotmesh/glob';
import { type Arguments, latin1 } from '@slotmesh/resp';
import {
  accessOf,
  type ChannelArguments,
  type CommandCatalog,
  type CommandNeeds,
  READ,
  WRITE,
} from './command-catalog.ts';
import { forbiddenDatabaseAt } from './databases.ts';
import type { Denial } from './denial.ts';
import type { Grants } from './selector-rules.ts';
import { bytesOf } from './text.ts';

/** The permissions of a user or of one selector, as ACL GETUSER shows them. */
export interface SelectorText {
  readonly commands: string;
  readonly keys: string;
  readonly channels: string;
  readonly databases: string;
}

/**
 * The outcome of a check: ALLOWED, or a reason and the argument at fault in one number. Of the verdicts of several selectors, the greatest
 * is reported: its selector came closest to allowing the command.
 */
export type Verdict = number;
export const ALLOWED = 0;

const REASONS: readonly Denial['reason'][] = ['database', 'command', 'key', 'channel'];
const POSITIONS = 2 ** 31;
const [DATABASE, COMMAND, KEY, CHANNEL] = REASONS.map((_, i) => (i + 1) * POSITIONS);

export const reasonOf = (verdict: Verdict): Denial['reason'] =>
  REASONS[Math.floor(verdict / POSITIONS) - 1];
export const positionOf = (verdict: Verdict): number => verdict % POSITIONS;

interface KeyPattern {
  readonly glob: GlobPattern;
  /** The bytes before the `*` of a pattern such as `cart:*`, which are compared directly. Null for any other pattern. */
  readonly prefix: Uint8Array | null;
  readonly access: number;
}

const found = new FoundKeys();

export class Selector {
  readonly grants: Readonly<Grants>;
  readonly #needs: readonly CommandNeeds[];
  /** By the `id` of a command: 1 if it is allowed. */
  readonly #commands: Uint8Array;
  /** By the `id` of a forbidden command: the first arguments with which it is allowed, in upper case. */
  readonly #firstArguments = new Map<number, string[]>();
  /** Null: all. */
  readonly #keys: readonly KeyPattern[] | null;
  readonly #channels: readonly GlobPattern[] | null;
  readonly #databases: readonly number[] | null;

  constructor(grants: Grants, catalog: CommandCatalog) {
    const { keys, channels } = grants;
    const globOf = (pattern: string) => new GlobPattern(bytesOf(pattern));
    this.grants = grants;
    this.#needs = catalog.needs;
    this.#commands = new Uint8Array(catalog.needs.length).fill(Number(grants.allCommands));
    for (const rule of grants.commandRules) this.#applyCommandRule(rule, catalog);
    this.#keys =
      keys &&
      Array.from(keys, ([pattern, access]) => ({
        glob: globOf(pattern),
        prefix: prefixOf(pattern),
        access,
      }));
    this.#channels = channels && Array.from(channels, globOf);
    this.#databases = grants.databases;
  }

  #applyCommandRule(rule: string, catalog: CommandCatalog): void {
    const named = catalog.named(rule.slice(1));
    const isAllowed = Number(rule[0] === '+');
    for (const { id, subcommands } of named ?? []) {
      this.#commands[id] = isAllowed;
      this.#firstArguments.delete(id);
      for (const subcommand of subcommands?.commands ?? [])
        this.#commands[subcommand.id] = isAllowed;
    }
    if (named !== null || !isAllowed) return;
    const [name, argument] = rule.slice(1).split('|');
    const command = catalog.find(name);
    if (command === null || command.subcommands !== null) return;
    const upper = argument.replace(/[a-z]+/g, (letters) => letters.toUpperCase());
    this.#firstArguments.set(command.id, [...(this.#firstArguments.get(command.id) ?? []), upper]);
  }

  get allowsEverything(): boolean {
    const isLimited = this.#keys !== null || this.#channels !== null || this.#databases !== null;
    return !isLimited && !this.#commands.includes(0);
  }

  get readsAllKeys(): boolean {
    return this.#keys?.some(({ glob, access }) => glob.matchesAll && (access & READ) !== 0) ?? true;
  }

  /** `at` is the argument that holds the command's name. */
  check(
    command: Command,
    args: Arguments,
    at: number,
    database: number,
    databaseCount: number,
  ): Verdict {
    const needs = this.#needs[command.id];
    if (this.#databases !== null) {
      const selected = needs.usesDatabase ? database : -1;
      const position = forbiddenDatabaseAt(
        this.#databases,
        command,
        args,
        at,
        selected,
        databaseCount,
      );
      if (position >= 0) return DATABASE + position;
    }
    if (this.#commands[command.id] === 0 && !this.#isException(command, args, at)) return COMMAND;
    if (needs.hasKeys)
      return this.#keys === null ? ALLOWED : this.#checkKeys(this.#keys, command, needs, args, at);
    return needs.channels === 'none' ? ALLOWED : this.#checkChannels(needs.channels, args, at);
  }

  /** No rule can forbid the commands that log in. */
  #isException({ id, flags }: Command, args: Arguments, at: number): boolean {
    if ((flags & CommandFlag.noAuth) !== 0) return true;
    const allowed = args.count > at + 1 ? this.#firstArguments.get(id) : undefined;
    return allowed?.some((word) => isWord(args, at + 1, word)) ?? false;
  }

  #checkKeys(
    patterns: readonly KeyPattern[],
    command: Command,
    { onlyKeyAccess, extraAccess }: CommandNeeds,
    args: Arguments,
    at: number,
  ): Verdict {
    const { onlyKey } = command;
    if (onlyKeyAccess >= 0) {
      return allowsKey(patterns, args, at + onlyKey, onlyKeyAccess) ? ALLOWED : KEY + onlyKey;
    }
    // Most patterns allow reading and writing. Then the access that the options demand does not matter.
    if (onlyKey > 0 && allowsKey(patterns, args, at + onlyKey, READ | WRITE)) return ALLOWED;
    // A command whose keys cannot be found fails before it touches any.
    findKeys(command, args, found, at);
    for (let i = 0; i < found.count; i++) {
      const position = found.positions[i];
      if (allowsKey(patterns, args, at + position, READ | WRITE)) continue;
      if (!allowsKey(patterns, args, at + position, accessOf(found.flags[i]) | extraAccess))
        return KEY + position;
    }
    return ALLOWED;
  }

  #checkChannels(kind: ChannelArguments, args: Arguments, at: number): Verdict {
    const { buffer, starts, ends } = args;
    const end = kind === 'first' ? at + 2 : args.count;
    for (let i = at + 1; i < end; i++) {
      if (!this.allowsChannel(buffer, starts[i], ends[i], kind === 'patterns'))
        return CHANNEL + i - at;
    }
    return ALLOWED;
  }

  /** A pattern is allowed only by a rule with the same text. */
  allowsChannel(bytes: Uint8Array, start: number, end: number, isPattern: boolean): boolean {
    if (this.#channels === null) return true;
    if (!isPattern) return this.#channels.some((glob) => glob.matches(bytes, start, end));
    return end - start <= PATTERN_BYTES_MAX && this.grants.channels!.has(latin1(bytes, start, end));
  }

  get text(): SelectorText {
    return {
      commands: this.#commandRules().join(' '),
      keys: this.#keyRules().join(' '),
      channels: this.#channelRules().join(' '),
      databases:
        this.#databases === null
          ? 'alldbs'
          : this.#databases.length === 0
            ? ''
            : `db=${this.#databases}`,
    };
  }

  /** The rules that make these permissions from none, whatever `acl-pubsub-default` is. */
  get rules(): string[] {
    return [
      ...this.#keyRules(),
      ...(this.#channels === null ? [] : ['resetchannels']),
      ...this.#channelRules(),
      ...(this.#databases === null ? [] : [this.text.databases || 'resetdbs']),
      ...this.#commandRules(),
    ];
  }

  #commandRules(): string[] {
    return [this.grants.allCommands ? '+@all' : '-@all', ...this.grants.commandRules];
  }

  #keyRules(): string[] {
    const { keys } = this.grants;
    if (keys === null) return ['~*'];
    return Array.from(keys, ([pattern, access]) => {
      if (access !== (READ | WRITE)) return `%${access === READ ? 'R' : 'W'}~${pattern}`;
      // `~*` is a rule of its own, which removes the patterns before it and forbids those after it.
      return pattern === '*' && keys.size > 1 ? '%RW~*' : `~${pattern}`;
    });
  }

  #channelRules(): string[] {
    return Array.from(this.grants.channels ?? ['*'], (pattern) => `&${pattern}`);
  }
}

function allowsKey(
  patterns: readonly KeyPattern[],
  args: Arguments,
  i: number,
  needed: number,
): boolean {
  const start = args.starts[i];
  const end = args.ends[i];
  for (let p = 0; p < patterns.length; p++) {
    const { glob, prefix, access } = patterns[p];
    if ((access & needed) !== needed) continue;
    if (prefix !== null) {
      if (startsWith(args.buffer, start, end, prefix)) return true;
    } else if (glob.matches(args.buffer, start, end)) {
      // As in Redis, `%R~*` does not cover the key with the empty name.
      if (start < end || !glob.matchesAll) return true;
    }
  }
  return false;
}

function prefixOf(pattern: string): Uint8Array | null {
  return /^[^*?[\\]+\*$/.test(pattern) ? bytesOf(pattern.slice(0, -1)) : null;
}

function startsWith(bytes: Uint8Array, start: number, end: number, prefix: Uint8Array): boolean {
  if (end - start < prefix.length) return false;
  for (let i = 0; i < prefix.length; i++) if (bytes[start + i] !== prefix[i]) return false;
  return true;
}
