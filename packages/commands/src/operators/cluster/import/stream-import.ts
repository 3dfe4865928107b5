// Hot path (per command of an import); bench in apps/cluster/bench/import.bench.ts. Executes the replication stream of a source at a primary.
// Every shard gets the whole stream, and runs the commands on its own keys.

import { type Command, CommandFlag, FoundKeys, findKeys } from '@slotmesh/command-table';
import { keySlotOfRange, SLOT_COUNT, type SlotSet } from '@slotmesh/crc16-slots';
import {
  type Arguments,
  CommandDecoder,
  DEFAULT_COMMAND_LIMITS,
  ProtocolError,
} from '@slotmesh/resp';
import { type ImportPosition, indexChangeOf } from '@slotmesh/slot-migration/internal';
import { ArgumentQueue } from '../../../bytes/argument-queue.ts';
import { copyOf, integerOf, isWord, latin1 } from '../../../bytes/bytes.ts';
import { CommandBuffer } from '../../../bytes/command-buffer.ts';
import { shownKey } from '../../../dataset/errors.ts';
import type { CommandContext } from '../../../engine/context.ts';
import { slotFlushesOf } from '../../../engine/slot-flushes.ts';
import { isEvictionHint, unknownCommandText } from '../../../engine/unknown-command.ts';
import type { ImportTransfer } from '../../../services/import-state.ts';
import { targetDatabase } from '../../../services/named-databases.ts';
import { innerSession } from '../../../sessions/inner-session.ts';
import { failure, wrongPosition } from './errors.ts';

/** The source has accepted these commands, so the limits for clients do not apply. */
const LIMITS = {
  ...DEFAULT_COMMAND_LIMITS,
  bulkBytesMax: 2 ** 31 - 1,
  commandBytesMax: 2 ** 31 - 1,
};
/** What an error begins with. */
const MINUS = 0x2d;
/** Commands that do the same for each of their keys: the command for one key, and its number of arguments. */
const BY_KEY: ReadonlyMap<string, readonly [name: string, count: number]> = new Map([
  ['del', ['DEL', 1]],
  ['unlink', ['UNLINK', 1]],
  ['mset', ['SET', 2]],
  ['msetnx', ['SET', 2]],
] as const);

/** The keys that commands have named, for the tool to compare them again. */
export class NamedKeys {
  readonly keys: [database: number, key: Uint8Array][] = [];
  /** A command without keys has changed data, as FLUSHALL does. */
  isAll = false;
}

export interface StreamSlots {
  /** Those of the source's primary. */
  readonly source: SlotSet;
  readonly own: SlotSet;
}

export class StreamImport implements ImportTransfer {
  /** The offset of the next byte. */
  receivedOffset: number;
  /** Behind the last whole command or transaction. */
  #appliedOffset: number;
  #database: number;
  readonly #slots: StreamSlots;
  readonly #decoder = new CommandDecoder(LIMITS);
  readonly #session = innerSession('import', true);
  readonly #found = new FoundKeys();
  /** A transaction runs when its EXEC has arrived. */
  #queue: ArgumentQueue | null = null;
  #named: NamedKeys | null = null;
  /** The first slot of the present command or transaction, and whether it has others. */
  #unitSlot = -1;
  #isUnitCrossing = false;

  constructor({ offset, database }: ImportPosition, slots: StreamSlots) {
    this.receivedOffset = offset;
    this.#appliedOffset = offset;
    this.#database = database;
    this.#slots = slots;
  }

  /** Bytes that have arrived and have not run. */
  get pendingBytes(): number {
    return this.receivedOffset - this.#appliedOffset;
  }

  /** Runs what is complete, and returns the new place. The bytes must not change any more. @throws ImportRefusal */
  push(
    context: CommandContext,
    bytes: Uint8Array,
    named: NamedKeys | null,
  ): Omit<ImportPosition, 'history'> {
    const decoder = this.#decoder;
    this.#named = named;
    this.receivedOffset += bytes.length;
    decoder.push(bytes);
    try {
      while (decoder.next()) {
        this.#take(context, decoder);
        if (this.#queue === null) this.#appliedOffset = this.receivedOffset - decoder.buffered;
      }
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      throw failure(`the stream of the source is malformed: ${error.message}`);
    }
    return { offset: this.#appliedOffset, database: this.#database };
  }

  close(): void {
    this.#queue = null;
  }

  #take(context: CommandContext, args: Arguments): void {
    const queue = this.#queue;
    this.#unitSlot = -1;
    this.#isUnitCrossing = false;
    if (queue === null) {
      if (isWord(args, 0, 'MULTI')) this.#queue = new ArgumentQueue();
      else this.#apply(context, args);
    } else if (isWord(args, 0, 'EXEC')) {
      this.#queue = null;
      for (const queued = queue.read(); queued.next(); ) this.#apply(context, queued);
      if (this.#isUnitCrossing) this.#countCrossing(context, args);
    } else queue.add(args);
  }

  #apply(context: CommandContext, args: Arguments): void {
    const table = context.server.names.forStreams;
    const command = table.resolve(args);
    if (command === null && slotFlushesOf(args) !== null) {
      throw wrongPosition('the source has emptied slots');
    }
    if (command === null && indexChangeOf(args) === 'deletion') {
      throw wrongPosition('the source has dropped a search index with its documents');
    }
    if (command === null && (isEvictionHint(args) || indexChangeOf(args) !== null)) return;
    if (command === null) throw failure(unknownCommandText(table, args));
    const { fullName, flags } = command;
    if (!command.accepts(args.count) || (flags & CommandFlag.script) !== 0) {
      throw failure(`the source has sent '${fullName}' in an unknown form`);
    }
    if (fullName === 'cluster|import') throw failure('the source has begun an import of its own');
    if (fullName === 'select') this.#database = Math.max(0, Number(integerOf(args, 1)));
    const isWrite = (flags & CommandFlag.write) !== 0 || fullName === 'pfcount';
    // The tool copies the function libraries.
    if (!isWrite || fullName.startsWith('function|')) return;
    findKeys(command, args, this.#found);
    if (this.#found.count > 0) this.#applyToKeys(context, command, args);
    // FLUSHALL of one source shard must not delete the keys of the others. A new snapshot replaces only its own.
    else if (this.#slots.source.count < SLOT_COUNT) {
      throw wrongPosition(`a shard of the source has run '${fullName}'`);
    } else {
      if (this.#named !== null) this.#named.isAll = true;
      this.#run(context, command, args);
    }
  }

  #applyToKeys(context: CommandContext, command: Command, args: Arguments): void {
    const { source, own } = this.#slots;
    const { count, positions } = this.#found;
    const mine: number[] = [];
    for (let k = 0; k < count; k++) {
      const i = positions[k];
      const slot = keySlotOfRange(args.buffer, args.starts[i], args.ends[i]);
      if (!source.has(slot)) throw failure(`slot ${slot} moves between shards of the source`);
      if (own.has(slot)) mine.push(i);
      if (this.#unitSlot < 0) this.#unitSlot = slot;
      this.#isUnitCrossing ||= slot !== this.#unitSlot;
    }
    if (mine.length === 0) return;
    this.#name(context, command, args, mine);
    if (mine.length === count) {
      this.#run(context, command, args);
      return;
    }
    const [name, words] = BY_KEY.get(command.fullName) ?? [];
    if (name === undefined || words === undefined) {
      const key = shownKey(copyOf(args, mine[0]));
      throw failure(
        `the source has run '${command.fullName}' on ${key} and a key of another shard. Import into a single shard`,
      );
    }
    this.#countCrossing(context, args);
    for (const i of mine) {
      const single = new CommandBuffer().begin(name);
      for (let j = i; j < Math.min(i + words, args.count); j++) single.argument(args, j);
      this.#run(context, context.server.names.forStreams.resolve(single)!, single);
    }
  }

  /** For what the engine does not see as a whole. Of all shards, that of the first key counts it. */
  #countCrossing({ server }: CommandContext, args: Arguments): void {
    if (!this.#slots.own.has(this.#unitSlot)) return;
    server.stats.crossings[server.names.forStreams.resolve(args)!.id]++;
  }

  #name({ server }: CommandContext, command: Command, args: Arguments, keys: number[]): void {
    if (this.#named === null) return;
    const database = this.#database;
    const other = targetDatabase(command, args, database, server.databases.length);
    for (const i of keys) {
      this.#named.keys.push([database, copyOf(args, i)]);
      if (other !== database) this.#named.keys.push([other, copyOf(args, i)]);
    }
  }

  #run(context: CommandContext, command: Command, args: Arguments): void {
    const session = this.#session;
    const { reply } = session;
    if (this.#database >= context.server.databases.length) {
      throw failure(`the source writes to database ${this.#database}: raise cluster-databases`);
    }
    session.database = this.#database;
    context.call(session, command, args);
    const error = reply.read((bytes, start, end) =>
      end > start && bytes[start] === MINUS ? latin1(bytes, start + 1, end - 2) : null,
    );
    reply.truncate(0);
    if (error !== null) throw failure(`'${command.fullName}' has failed: ${error}`);
  }
}
