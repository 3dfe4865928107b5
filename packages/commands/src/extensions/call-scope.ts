// Hot path: what the keys of one call of a handler share; bench in apps/node/bench/bloom.bench.ts.

import { BufferCell } from '@slotmesh/collections';
import { CommandError } from '@slotmesh/extension';
import type { Arguments } from '@slotmesh/resp';
import { DATABASE_FULL, type HalfChangedError } from '../data/errors.ts';
import type { CommandContext } from '../engine/context.ts';
import { EDITS } from './edit-log.ts';
import type { SavedElement } from './saved-elements.ts';

/** Any command may exceed `maxmemory` by the size of its arguments. A handler may allocate this much more without a check. */
const UNCHECKED_BYTES = 1024 * 1024;

/** For the first new value of a call. Null while a call uses it. */
let spareCell: BufferCell | null = new BufferCell();

export class CallScope {
  readonly context: CommandContext;
  readonly args: Arguments;
  /** The keyspace notification for changes through the keys' own methods. */
  readonly event: string | null;
  /** Where the edits of this call begin in their log. */
  readonly firstEdit: number = EDITS.length;
  /** The call has opened a level of the undo log. */
  hasUndoLevel = false;
  readonly savedElements: SavedElement[] = [];
  /** Data are half changed. The process has to end, also if the handler catches the error. */
  fatalError: HalfChangedError | null = null;
  /** Running the command again elsewhere would have the same result. */
  isRepeatable: boolean;
  isClosed = false;
  editCount = 0;
  /** The argument whose key the database has found last; 0 = none. */
  foundArgument = 0;
  #cell: BufferCell | null = null;
  #grownBytes = 0;
  #roomBytes: number | null = null;

  constructor(
    context: CommandContext,
    args: Arguments,
    isDeterministic: boolean,
    event: string | null,
  ) {
    this.event = event;
    this.context = context;
    this.args = args;
    this.isRepeatable = isDeterministic;
  }

  get isReplayed(): boolean {
    return this.context.isFromNode;
  }

  /** An empty cell for a new value. Most calls need one, which saves the allocation of a buffer. */
  newCell(): BufferCell {
    if (spareCell === null) return new BufferCell();
    this.#cell = spareCell;
    spareCell = null;
    return this.#cell;
  }

  /** From now on, the undo log holds back what others would see of this call. */
  openUndoLevel(): void {
    if (!this.hasUndoLevel) this.context.server.undo.open();
    this.hasUndoLevel = true;
  }

  close(): void {
    this.isClosed = true;
    EDITS.truncate(this.firstEdit);
    if (this.#cell === null) return;
    this.#cell.clear();
    spareCell = this.#cell;
  }

  /** A value is about to get another length. A short command may ask for gigabytes, so the checks before the call are not enough. */
  resize(from: number, to: number): void {
    const { context, args } = this;
    if (to > from && to > context.stringBytesMax) {
      throw new CommandError('ERR the value would exceed the maximum size (proto-max-bulk-len)');
    }
    const grownBytes = this.#grownBytes + to - from;
    if (to > from && grownBytes > UNCHECKED_BYTES + args.ends[args.count - 1] - args.starts[0]) {
      if (context.server.keyspace.hasRoom?.(to - from, this.isReplayed) === false) {
        throw new CommandError(DATABASE_FULL);
      }
      this.#roomBytes ??= this.#room();
      if (grownBytes > this.#roomBytes) {
        throw new CommandError("OOM the value would not fit into 'maxmemory'.");
      }
    }
    this.#grownBytes = grownBytes;
  }

  #room(): number {
    const { memoryLimit, countedBytes = 0, otherBytes } = this.context.server.keyspace;
    const { maxMemoryBytes, policy } = memoryLimit;
    if (maxMemoryBytes === 0 || this.isReplayed) return Number.POSITIVE_INFINITY;
    return maxMemoryBytes - otherBytes - (policy === 'noeviction' ? countedBytes : 0);
  }
}
