// The bytes of a new base, made in slices from a snapshot: an RDB file, or commands with seals.

import { AofWriter, BASE_FIELDS } from '@slotmesh/aof';
import type { DatasetCommandSink } from '@slotmesh/commands';
import type { DatasetCommands } from '@slotmesh/commands/internal';
import type { Arguments } from '@slotmesh/resp';
import type { ByteSource, Host, HostTime } from '../../runtime/host.ts';
import { newSeed } from '../../runtime/random.ts';
import type { Persistence } from '../persistence.ts';
import type { SliceBudget } from '../slice-budget.ts';
import { atPaceOf, type SlicedWriter, SnapshotSource } from '../snapshot-source.ts';

/** Commands, in the form in which {@link SnapshotSource} takes the bytes of an RDB file. */
class CommandBytes implements SlicedWriter, DatasetCommandSink {
  readonly #commands: DatasetCommands;
  readonly #writer: AofWriter;
  readonly #timeMs: number;
  #pieces: Uint8Array[];
  #takenBytes = 0;
  /** The size of the file up to the end of the last seal. */
  #sealedBytes: number;
  /** The last bytes may be the middle of a command, where no seal can stand. */
  #isInCommand = false;

  constructor(commands: DatasetCommands, host: Host, nextSequence: number | undefined) {
    this.#commands = commands;
    this.#timeMs = host.time.wallMs();
    this.#writer = new AofWriter({ seed: newSeed(host) });
    this.#writer.timestamp(this.#timeMs);
    const facts = { timeMs: this.#timeMs, syncedBytes: 0, nextSequence };
    this.#pieces = this.#writer.seal({ ...facts, mark: 'open' });
    this.#sealedBytes = this.#writer.position;
  }

  get length(): number {
    return this.#writer.position + this.#writer.unsealedBytes - this.#takenBytes;
  }

  get writtenKeys(): number {
    return this.#commands.visitedKeys;
  }

  get isHurried(): boolean {
    return this.#commands.isHurried;
  }

  command(database: number, args: Arguments): void {
    this.#isInCommand = false;
    this.#writer.command(database, args);
  }

  commandPart(database: number, bytes: Uint8Array): void {
    this.#isInCommand = true;
    this.#writer.commandPart(database, bytes);
  }

  step(entries: number): boolean {
    if (this.#commands.step(entries, this)) return true;
    this.#seal();
    this.#seal('close');
    return false;
  }

  /** The file gets its name when all of it is synced, so each seal may report the bytes before it as synced. */
  #seal(mark?: 'close'): void {
    const writer = this.#writer;
    this.#pieces.push(
      ...writer.seal({ timeMs: this.#timeMs, syncedBytes: this.#sealedBytes, mark }),
    );
    this.#sealedBytes = writer.position;
  }

  take(): Uint8Array {
    if (this.#pieces.length === 0) {
      if (this.#isInCommand) this.#pieces = this.#writer.takeUnsealed();
      else this.#seal();
    }
    const piece = this.#pieces.shift() as Uint8Array;
    this.#takenBytes += piece.length;
    return piece;
  }

  recycle(): void {
    this.#writer.recycle(this.#takenBytes);
  }

  close(): void {
    this.#commands.close();
  }
}

export interface BaseOptions {
  readonly isRdb: boolean;
  /** That of the incremental file which continues the base. */
  readonly nextSequence: number | undefined;
  /** The clock by which slices end. */
  readonly time: HostTime;
  readonly budget?: SliceBudget | undefined;
}

export class BaseSource implements ByteSource {
  sizeBytes = 0;
  /** The next piece fails, so the file is given up. */
  isCancelled = false;
  readonly #source: ByteSource;
  #isClosed = false;

  /** Opens a snapshot of the data as they are now. */
  constructor(host: Host, persistence: Persistence, options: BaseOptions) {
    const { isRdb, nextSequence, time, budget } = options;
    const fields: [string, string][] = [[BASE_FIELDS.timeMs, `${Math.floor(host.time.wallMs())}`]];
    if (nextSequence !== undefined) fields.push([BASE_FIELDS.nextSequence, `${nextSequence}`]);
    const writer = isRdb
      ? persistence.openBase(fields)
      : new CommandBytes(persistence.openCommands(), host, nextSequence);
    this.#source = atPaceOf(time, new SnapshotSource(writer, time, persistence.keyDelayMs, budget));
  }

  get pauseMs(): number {
    return this.#source.pauseMs ?? 0;
  }

  next(): Uint8Array | null {
    if (this.isCancelled) throw new Error('the rewrite was cancelled');
    const piece = this.#source.next();
    this.sizeBytes += piece?.length ?? 0;
    return piece;
  }

  close(): void {
    if (!this.#isClosed) this.#source.close();
    this.#isClosed = true;
  }
}
