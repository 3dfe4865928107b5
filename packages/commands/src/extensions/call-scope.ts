// Hot path: what the keys of one call of a handler share; bench in apps/node/bench/bloom.bench.ts.

import { BufferCell } from '@slotmesh/collections';
import { type Call, CommandError } from '@slotmesh/extension';
import type { Arguments } from '@slotmesh/resp';
import { DATABASE_FULL } from '../data/errors.ts';
import type { CommandContext } from '../engine/context.ts';
import { EditLog } from './edit-log.ts';

/** Any command may exceed `maxmemory` by the size of its arguments. A handler may allocate this much more without a check. */
const UNCHECKED_BYTES = 1024 * 1024;

/** Handlers neither pause nor nest, so one log serves all servers. */
const EDITS = new EditLog();

export class CallScope implements Call {
  readonly context: CommandContext;
  readonly args: Arguments;
  readonly edits: EditLog = EDITS;
  /** Running the command again elsewhere would have the same result. */
  isRepeatable: boolean;
  isClosed = false;
  editCount = 0;
  /** The argument whose key the database has found last; 0 = none. */
  foundArgument = 0;
  #usesDraft = false;
  #grownBytes = 0;
  #roomBytes: number | null = null;

  constructor(context: CommandContext, args: Arguments, isDeterministic: boolean) {
    this.context = context;
    this.args = args;
    this.isRepeatable = isDeterministic;
  }

  get nowMs(): number {
    this.isRepeatable = false;
    return this.context.nowMs;
  }

  get protocol(): 2 | 3 {
    return this.context.session.reply.protocol;
  }

  get isReplayed(): boolean {
    return this.context.isFromNode;
  }

  /** An empty cell for a new value. Most calls need one, which saves the allocation of a buffer. */
  newCell(): BufferCell {
    if (this.#usesDraft) return new BufferCell();
    this.#usesDraft = true;
    return this.context.collections.draft;
  }

  close(): void {
    this.isClosed = true;
    this.edits.clear();
    if (this.#usesDraft) this.context.collections.draft.clear();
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
