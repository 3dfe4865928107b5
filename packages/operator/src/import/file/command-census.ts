// Reads the commands of append-only files for the plan. It refuses those that the shards could not run, and notes what the others need.

import { CommandFlag, type CommandTable, FoundKeys, findKeys } from '@slotmesh/command-table';
import { keySlotOfRange } from '@slotmesh/crc16-slots';
import { parseFunctionPayload, RdbError } from '@slotmesh/rdb';
import type { Arguments } from '@slotmesh/resp';
import { isWord, textOf } from '@slotmesh/resp/internal';
import { indexChangeOf } from '@slotmesh/slot-migration/internal';
import { refuse } from '../errors.ts';
import type { Shard } from '../target.ts';
import type { FileSource } from './file-source.ts';

const REWRITE = 'Run BGREWRITEAOF or SAVE at the source, and import the result';
const CROSSES = 'uses keys of several shards, so it needs a single shard';
/** A shard runs its own part of these. */
const SPLIT = ['del', 'unlink', 'mset', 'msetnx'];
const WORD_BYTES_MAX = 128;
/** Further search indexes are not named. */
const SKIPPED_MAX = 1000;

/** It begins with the facts of the snapshot. */
export class CommandCensus {
  databaseMax: number;
  readonly extensions: Set<string>;
  /** As they are after the last command. The shards skip FUNCTION. */
  readonly libraries: Map<string, Uint8Array> = new Map();
  /** What the shards leave out, because it changes no key. */
  readonly skipped: Set<string>;
  readonly #source: FileSource;
  readonly #shards: readonly Shard[];
  readonly #found = new FoundKeys();
  #database = 0;
  #isMigrating = false;

  constructor(source: FileSource, shards: readonly Shard[]) {
    this.#source = source;
    this.#shards = shards;
    this.databaseMax = source.census.databaseMax;
    this.extensions = new Set(source.census.extensions);
    this.skipped = new Set(source.census.skipped);
    for (const code of source.census.libraries) this.#addLibrary(code);
  }

  /** `table` has the commands of the cluster. @throws ImportError */
  read(table: CommandTable): void {
    for (const report of this.#source.reports) {
      this.#database = 0;
      for (const args of this.#source.commands(report)) {
        const problem = this.#take(table, args);
        if (problem === null) continue;
        const place = `at byte ${args.entryStart} of ${report.name}`;
        refuse(`${JSON.stringify(wordOf(args, 0))} ${place} ${problem}. ${REWRITE}`);
      }
    }
    if (this.#isMigrating) refuse('slots were moving to the source. Let that finish first');
  }

  /** Returns why the command cannot be imported. */
  #take(table: CommandTable, args: Arguments): string | null {
    const command = table.resolve(args);
    if (command === null) return this.#skip(args);
    const { fullName: name, flags } = command;
    if (!command.accepts(args.count)) return 'has a wrong number of arguments';
    if ((flags & CommandFlag.script) !== 0)
      return 'runs a script, whose writes are not in the file';
    if (name === 'cluster|import') return 'belongs to an import into the source';
    if (name === 'discard' || command.facts.flags?.includes('blocking')) {
      return 'is not a command that servers write to their files';
    }
    if (name.startsWith('function|')) return this.#changeLibraries(name, args);
    if (name === 'select') {
      this.#database = databaseAt(args, 1);
      return Number.isNaN(this.#database) ? 'names no database' : null;
    }
    if (name === 'echo') {
      const [head, ...migrations] = wordOf(args, 1).split('\n');
      if (head === 'slotmesh-slot-imports') this.#isMigrating = migrations.length > 0;
    }
    if ((flags & CommandFlag.write) === 0 && name !== 'pfcount') return null;
    if (name === 'slotmesh.patch') this.extensions.add(wordOf(args, 2));
    this.databaseMax = Math.max(this.databaseMax, this.#database, otherDatabase(name, args));
    if (Number.isNaN(this.databaseMax)) return 'names no database';
    if (this.#shards.length === 1 || SPLIT.includes(name)) return null;
    findKeys(command, args, this.#found);
    return this.#crossesShards(args) || (name === 'sort' && readsOtherSlots(args)) ? CROSSES : null;
  }

  #skip(args: Arguments): string | null {
    const change = indexChangeOf(args);
    if (change === 'deletion') return 'drops a search index with its documents';
    if (change === null && !isWord(args, 0, 'BLESS')) return 'is a command that the cluster lacks';
    const isNamed =
      /create/i.test(wordOf(args, 0)) && args.count > 1 && this.skipped.size < SKIPPED_MAX;
    this.skipped.add(
      isNamed
        ? `the search index ${JSON.stringify(wordOf(args, 1))}`
        : wordOf(args, 0).toUpperCase(),
    );
    return null;
  }

  #crossesShards(args: Arguments): boolean {
    const { count, positions } = this.#found;
    if (count < 2) return false;
    const first = slotAt(args, positions[0]);
    const { slots } = this.#shards.find((shard) => shard.slots.has(first))!;
    for (let k = 1; k < count; k++) if (!slots.has(slotAt(args, positions[k]))) return true;
    return false;
  }

  #changeLibraries(name: string, args: Arguments): string | null {
    const last = args.count - 1;
    const isRestore = name === 'function|restore';
    if (name === 'function|load') this.#addLibrary(bytesOf(args, last));
    if (name === 'function|delete') this.libraries.delete(textOf(bytesOf(args, last)));
    if (name === 'function|flush' || (isRestore && isWord(args, last, 'FLUSH'))) {
      this.libraries.clear();
    }
    try {
      if (isRestore)
        for (const code of parseFunctionPayload(bytesOf(args, 2))) this.#addLibrary(code);
      return null;
    } catch (error) {
      if (!(error instanceof RdbError)) throw error;
      return `cannot be read: ${error.message}`;
    }
  }

  #addLibrary(code: Uint8Array): void {
    this.libraries.set(/name=["']?(\w+)/i.exec(textOf(code))?.[1] ?? '', new Uint8Array(code));
  }
}

function bytesOf({ buffer, starts, ends }: Arguments, i: number): Uint8Array {
  return buffer.subarray(starts[i], ends[i]);
}

function wordOf(args: Arguments, i: number): string {
  return textOf(bytesOf(args, i).subarray(0, WORD_BYTES_MAX));
}

function slotAt({ buffer, starts, ends }: Arguments, i: number): number {
  return keySlotOfRange(buffer, starts[i], ends[i]);
}

/** NaN if it is no number of a database. */
function databaseAt(args: Arguments, i: number): number {
  return Number(/^(0|[1-9]\d{0,8})$/.exec(wordOf(args, i))?.[0]);
}

/** The highest database that the arguments name, or 0. */
function otherDatabase(name: string, args: Arguments): number {
  if (name === 'swapdb') return Math.max(databaseAt(args, 1), databaseAt(args, 2));
  if (name === 'move') return databaseAt(args, 2);
  for (let i = args.count - 2; name === 'copy' && i >= 3; i--) {
    if (isWord(args, i, 'DB')) return databaseAt(args, i + 1);
  }
  return 0;
}

/** Whether a pattern of SORT lacks the hash tag of its key. */
function readsOtherSlots(args: Arguments): boolean {
  for (let i = 3; i < args.count; i++) {
    if (!isWord(args, i - 1, 'BY') && !isWord(args, i - 1, 'GET')) continue;
    const pattern = textOf(bytesOf(args, i));
    const isTagged = /^[^*{]*\{[^*}]+\}/.test(pattern) && slotAt(args, i) === slotAt(args, 1);
    if (pattern.includes('*') && !isTagged) return true;
  }
  return false;
}
