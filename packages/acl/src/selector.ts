// Hot path: one set of permissions, made ready for checks; bench in apps/node/bench/users.bench.ts.

import { type Command, CommandFlag, FoundKeys, findKeys, isWord } from '@slotmesh/command-table';
import { PATTERN_BYTES_MAX } from '@slotmesh/glob';
import { type Arguments, latin1 } from '@slotmesh/resp';
import {
  accessOf,
  type ChannelArguments,
  type CommandCatalog,
  type CommandNeeds,
  ON_ALL_KEYS,
  READ,
  WRITE,
} from './command-catalog.ts';
import { forbiddenDatabaseAt } from './databases.ts';
import type { Denial } from './denial.ts';
import { Patterns } from './patterns.ts';
import type { Grants } from './selector-rules.ts';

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

const found = new FoundKeys();

export class Selector {
  readonly grants: Readonly<Grants>;
  readonly #needs: readonly CommandNeeds[];
  /** By the `id` of a command: 1 if it is allowed. */
  readonly #commands: Uint8Array;
  /** By the `id` of a forbidden command: the first arguments with which it is allowed, in upper case. */
  #firstArguments: Map<number, string[]> | null = null;
  /** Null: all. */
  readonly #keys: Patterns | null;
  readonly #channels: Patterns | null;
  readonly #databases: readonly number[] | null;

  constructor(grants: Grants, catalog: CommandCatalog) {
    const { keys, channels } = grants;
    this.grants = grants;
    this.#needs = catalog.needs;
    this.#commands = new Uint8Array(catalog.needs.length).fill(Number(grants.allCommands));
    for (const rule of grants.commandRules) this.#applyCommandRule(rule, catalog);
    this.#keys = keys && patternsOf([...keys.keys()], (pattern) => keys.get(pattern)!);
    this.#channels = channels && patternsOf([...channels], () => READ);
    this.#databases = grants.databases;
    if (this.#keys !== null && !(this.#keys.coversAll(READ) && this.#keys.coversAll(WRITE))) {
      for (const name of ON_ALL_KEYS) this.#applyCommandRule(`-${name}`, catalog);
    }
  }

  #applyCommandRule(rule: string, catalog: CommandCatalog): void {
    const named = catalog.named(rule.slice(1));
    const isAllowed = Number(rule[0] === '+');
    for (const { id, subcommands } of named ?? []) {
      this.#commands[id] = isAllowed;
      this.#firstArguments?.delete(id);
      for (const subcommand of subcommands?.commands ?? [])
        this.#commands[subcommand.id] = isAllowed;
    }
    if (named !== null || !isAllowed) return;
    const [name, argument] = rule.slice(1).split('|');
    const command = catalog.find(name);
    if (command === null || command.subcommands !== null) return;
    const upper = argument.replace(/[a-z]+/g, (letters) => letters.toUpperCase());
    this.#firstArguments ??= new Map();
    const words = this.#firstArguments.get(command.id) ?? [];
    words.push(upper);
    this.#firstArguments.set(command.id, words);
  }

  get allowsEverything(): boolean {
    const isLimited = this.#keys !== null || this.#channels !== null || this.#databases !== null;
    return !isLimited && !this.#commands.includes(0);
  }

  get readsAllKeys(): boolean {
    return this.#keys?.coversAll(READ) ?? true;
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
    const allowed = args.count > at + 1 ? this.#firstArguments?.get(id) : undefined;
    return allowed?.some((word) => isWord(args, at + 1, word)) ?? false;
  }

  #checkKeys(
    patterns: Patterns,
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
      if (!allowsKey(patterns, args, at + position, accessOf(found.flagsAt(i)) | extraAccess))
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
    if (!isPattern) return this.#channels.allows(bytes, start, end, READ);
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

const NO_PATTERNS = new Patterns([], () => 0);

function patternsOf(texts: readonly string[], accessOf: (pattern: string) => number): Patterns {
  return texts.length === 0 ? NO_PATTERNS : new Patterns(texts, accessOf);
}

function allowsKey(patterns: Patterns, args: Arguments, i: number, needed: number): boolean {
  return patterns.allows(args.buffer, args.starts[i], args.ends[i], needed);
}
