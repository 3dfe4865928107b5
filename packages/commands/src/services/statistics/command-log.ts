// One log of COMMANDLOG: commands that were slow, were large, or had large replies. SLOWLOG shows the first of these.
//
// A log may have millions of entries, so they are bytes off the JavaScript heap, in blocks that are dropped as a whole.

import type { Arguments } from '@slotmesh/resp';
import { ArgumentQueue } from '../../bytes/argument-queue.ts';
import { latin1, latin1Bytes, latin1Of } from '../../bytes/bytes.ts';
import { CommandBuffer } from '../../bytes/command-buffer.ts';
import { LOGGED_TEXT_MAX } from '../../sessions/client-line.ts';

export type CommandLogType = 'slow' | 'large-request' | 'large-reply';

export interface CommandLogEntry {
  readonly id: number;
  readonly unixSeconds: number;
  /** Microseconds in the slow log, bytes in the others. */
  readonly value: number;
  readonly args: readonly Uint8Array[];
  readonly address: string;
  readonly name: string;
}

const BLOCK_ENTRIES = 64;
/** A record has the client's address and name, and then the arguments. */
const FIRST_ARGUMENT = 2;

const ENCODER = new TextEncoder();
const DECODER = new TextDecoder();

export class CommandLog {
  length = 0;
  /** The oldest first. All but the last are full, and the first may have entries that no longer count. */
  #blocks: ArgumentQueue[] = [];
  #nextId = 0;
  readonly #record = new CommandBuffer();

  /** The id of the latest entry; 0 if the log is empty. */
  get lastId(): number {
    return this.length === 0 ? 0 : this.#nextId - 1;
  }

  /** Up to `count` entries, the latest first. */
  *entries(count: number): Generator<CommandLogEntry> {
    let left = Math.min(count, this.length);
    let firstId = this.#nextId;
    for (let i = this.#blocks.length - 1; left > 0; i--) {
      firstId -= this.#blocks[i].length;
      const entries = entriesOf(this.#blocks[i], firstId).reverse().slice(0, left);
      left -= entries.length;
      yield* entries;
    }
  }

  add(entry: Omit<CommandLogEntry, 'id'>, limit: number): void {
    if (limit === 0) return;
    // The path of a unix socket may have any characters.
    const address = ENCODER.encode(entry.address);
    const record = this.#record.clear().bytes(address, 0, address.length);
    record.word(entry.name.slice(0, LOGGED_TEXT_MAX));
    for (const bytes of entry.args) record.bytes(bytes, 0, bytes.length);
    const blocks = this.#blocks;
    if ((blocks.at(-1)?.length ?? BLOCK_ENTRIES) === BLOCK_ENTRIES)
      blocks.push(new ArgumentQueue());
    const last = blocks[blocks.length - 1];
    last.add(record, Math.max(0, entry.unixSeconds), entry.value);
    this.#nextId++;
    this.length = Math.min(this.length + 1, limit);
    const needed = 1 + Math.max(0, Math.ceil((this.length - last.length) / BLOCK_ENTRIES));
    if (blocks.length > needed) blocks.splice(0, blocks.length - needed);
  }

  clear(): void {
    this.#blocks = [];
    this.length = 0;
  }
}

function entriesOf(block: ArgumentQueue, firstId: number): CommandLogEntry[] {
  const entries: CommandLogEntry[] = [];
  for (const record = block.read(); record.next(); ) {
    const { buffer, starts, ends } = record;
    entries.push({
      id: firstId + entries.length,
      unixSeconds: record.kind,
      value: record.number,
      address: DECODER.decode(buffer.subarray(starts[0], ends[0])),
      name: latin1Of(record, 1),
      args: Array.from({ length: record.count - FIRST_ARGUMENT }, (_, i) =>
        buffer.subarray(starts[FIRST_ARGUMENT + i], ends[FIRST_ARGUMENT + i]),
      ),
    });
  }
  return entries;
}

interface ArgumentLimits {
  readonly slowArgumentsMax: number;
  readonly slowArgumentBytesMax: number;
}

/** What is kept of arguments, partly as views of them; `isSecret` tells which are left out. */
export function shortened(
  args: Arguments,
  { slowArgumentsMax, slowArgumentBytesMax }: ArgumentLimits,
  isSecret: (i: number) => boolean,
): readonly Uint8Array[] {
  const { buffer, starts, ends, count } = args;
  const kept: Uint8Array[] = [];
  const shown = count > slowArgumentsMax ? slowArgumentsMax - 1 : count;
  for (let i = 0; i < shown; i++) {
    const more = ends[i] - starts[i] - slowArgumentBytesMax;
    if (isSecret(i)) kept.push(latin1Bytes('(redacted)'));
    else if (more <= 0) kept.push(buffer.subarray(starts[i], ends[i]));
    else {
      const text = latin1(buffer, starts[i], starts[i] + slowArgumentBytesMax);
      kept.push(latin1Bytes(`${text}... (${more} more bytes)`));
    }
  }
  if (shown < count) kept.push(latin1Bytes(`... (${count - shown} more arguments)`));
  return kept;
}
