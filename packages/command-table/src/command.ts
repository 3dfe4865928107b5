// The facts of a command made ready for use: flags as bits, the place of its keys, its subcommands by name.

import type { Arguments } from '@slotmesh/resp';
import { commandFlags } from './command-flags.ts';
import type { CommandFacts } from './facts.ts';
import type { KeyRange, KeySpec } from './key-spec.ts';
import { KEYS_BY_OPTIONS, type KeyFinder } from './keys-by-options.ts';
import { NameIndex } from './name-index.ts';

const BAR = 0x7c;

/** One command, or one subcommand. */
export class Command {
  /** Number within its table: what counters and handlers are kept by. */
  readonly id: number;
  readonly facts: CommandFacts;
  /** `get`, `client|list`. */
  readonly fullName: string;
  readonly parent: Command | null;
  /** Number of arguments with the name; negative: at least so many. */
  readonly arity: number;
  /** `CommandFlag` bits. */
  readonly flags: number;
  /** Empty: it has no keys. */
  readonly keys: readonly KeySpec[];
  /**
   * The keys that one range can express, as COMMAND INFO shows them in its fields 4 to 6; null where there are none. Commands
   * such as SORT and ZUNIONSTORE have more.
   */
  readonly keyRange: KeyRange | null;
  /** The argument that is its only key, whatever its other arguments are; 0 where there is none, or more. */
  readonly onlyKey: number;
  /** Finds its keys where {@link keys} cannot say what becomes of them; else null. */
  readonly findByOptions: KeyFinder | null;
  /** Of a container, by their names. */
  readonly subcommands: NameIndex<Command> | null;

  constructor(facts: CommandFacts, parent: Command | null, all: Command[]) {
    this.id = all.push(this) - 1;
    this.facts = facts;
    this.parent = parent;
    this.fullName = parent === null ? facts.name : `${parent.facts.name}|${facts.name}`;
    this.arity = facts.arity;
    this.flags = commandFlags(this.fullName, facts);
    this.keys = facts.keys ?? [];
    this.keyRange = joinedRange(this.keys);
    this.onlyKey = onlyKeyOf(this.keys);
    this.findByOptions = KEYS_BY_OPTIONS.get(this.fullName) ?? null;
    this.subcommands =
      facts.subcommands === undefined
        ? null
        : new NameIndex(facts.subcommands.map((row) => new Command(row, this, all)));
  }

  /** The same command with other {@link CommandFlag} bits. */
  withFlags(flags: number): Command {
    return Object.assign(Object.create(Command.prototype), this, { flags });
  }

  /** Whether it may have so many arguments, its name among them. */
  accepts(argumentCount: number): boolean {
    return this.arity >= 0 ? argumentCount === this.arity : argumentCount >= -this.arity;
  }
}

/** Ranges that follow one another (COPY's source and destination) are one. */
function joinedRange(keys: readonly KeySpec[]): KeyRange | null {
  let joined: KeyRange | null = null;
  for (const spec of keys) {
    if (spec.kind !== 'range') continue;
    if (joined === null) joined = spec;
    else if (spec.first === joined.last + 1) joined = { ...spec, first: joined.first };
    else break;
  }
  return joined;
}

function onlyKeyOf(keys: readonly KeySpec[]): number {
  const [spec] = keys;
  const isAlone = keys.length === 1 && spec.kind === 'range' && spec.first === spec.last;
  return isAlone ? spec.first : 0;
}

/** Commands by name and number. */
export class CommandTable {
  /** Commands and subcommands by their `id`. */
  readonly all: readonly Command[];
  /** Commands without their subcommands, in the order of the rows. */
  readonly index: NameIndex<Command>;

  constructor(rows: readonly CommandFacts[]) {
    const all: Command[] = [];
    this.index = new NameIndex(rows.map((row) => new Command(row, null, all)));
    this.all = all;
  }

  /** The same commands, with the same ids, found by the names that `namesOf` gives in lower case. A command may have none, or several. */
  withNames(namesOf: (command: Command) => readonly string[]): CommandTable {
    const { commands } = this.index;
    const named = commands.flatMap((command) => namesOf(command).map(() => command));
    const index = new NameIndex(named, commands.flatMap(namesOf));
    return Object.assign(Object.create(CommandTable.prototype), this, { index });
  }

  /**
   * The command that the arguments from `at` on name: a container's subcommand, or the container itself where it stands
   * alone; null if there is none.
   */
  resolve(args: Arguments, at = 0): Command | null {
    const { buffer, starts, ends } = args;
    const command = this.index.find(buffer, starts[at], ends[at]);
    if (command === null || command.subcommands === null || args.count - at === 1) return command;
    return command.subcommands.find(buffer, starts[at + 1], ends[at + 1]);
  }

  /** The command of a full name such as `get` or `client|list`, in any case; null if there is none. */
  findFullName(bytes: Uint8Array, start: number, end: number): Command | null {
    const bar = bytes.indexOf(BAR, start);
    if (bar < 0 || bar >= end) return this.index.find(bytes, start, end);
    return this.index.find(bytes, start, bar)?.subcommands?.find(bytes, bar + 1, end) ?? null;
  }
}
