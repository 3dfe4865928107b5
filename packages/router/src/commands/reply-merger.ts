// Hot path: per split command. Makes one reply of the replies to its parts.
//
// If a part has failed, the client gets its error. An array with an error inside would surprise clients, which expect a value
// or null for each key. The other parts were executed nevertheless, so the error of a write says for how many keys.

import { CommandFlag } from '@slotmesh/command-table';
import {
  arrayHeaderLength,
  ReplyScanner,
  ReplyWriter,
  writeArrayHeader,
  writeBytes,
} from '@slotmesh/resp';
import type { Merging, SplitCommand } from './split-command.ts';

const MINUS = 0x2d;
const LF = 0x0a;
const ZERO = 0x30;
/** The first byte of a successful reply. */
const TYPES: Readonly<Record<Merging, number>> = { elements: 0x2a, sum: 0x3a, status: 0x2b };

/** Collects the replies to the parts of a {@link SplitCommand}. */
export class ReplyMerger {
  readonly #split: SplitCommand;
  readonly #replies: Uint8Array[];
  #missing: number;

  constructor(split: SplitCommand) {
    this.#split = split;
    this.#replies = new Array<Uint8Array>(split.parts.length);
    this.#missing = split.parts.length;
  }

  /**
   * Adds the reply `bytes[start, end)` to part `part`, as a copy. Returns whether all replies are there.
   */
  add(part: number, bytes: Uint8Array, start: number, end: number): boolean {
    this.#replies[part] = bytes.slice(start, end);
    return --this.#missing === 0;
  }

  /** The reply to the whole command. Call it once, when {@link add} has returned true. */
  merge(): Uint8Array {
    const { merging } = this.#split;
    const failed = this.#replies.find(([type]) => type !== TYPES[merging]);
    if (failed !== undefined) return this.#mergeErrors(failed);
    if (merging === 'elements') return this.#mergeElements();
    const writer = new ReplyWriter();
    if (merging === 'status') writer.simple('OK');
    else writer.integer(this.#replies.reduce((sum, reply) => sum + integerOf(reply), 0));
    return writer.take();
  }

  #mergeElements(): Uint8Array {
    const { partOfKey } = this.#split;
    const next = this.#replies.map((reply) => reply.indexOf(LF) + 1);
    const size = this.#replies.reduce((sum, { length }, part) => sum + length - next[part], 0);
    const merged = new Uint8Array(arrayHeaderLength(partOfKey.length) + size);
    const scanner = new ReplyScanner();
    let at = writeArrayHeader(merged, 0, partOfKey.length);
    for (const part of partOfKey) {
      const reply = this.#replies[part];
      const stop = scanner.find(reply, next[part], reply.length);
      at = writeBytes(merged, at, reply, next[part], stop);
      next[part] = stop;
    }
    return merged;
  }

  #mergeErrors(failed: Uint8Array): Uint8Array {
    const { command, merging, partOfKey } = this.#split;
    const writer = new ReplyWriter();
    const text =
      failed[0] === MINUS
        ? new TextDecoder().decode(failed.subarray(1, failed.length - 2))
        : 'ERR unexpected reply of a node';
    if ((command.flags & CommandFlag.write) === 0) {
      writer.error(text);
    } else {
      const isDone = (part: number) => this.#replies[part][0] === TYPES[merging];
      const doneKeys = partOfKey.filter(isDone).length;
      const name = command.fullName.toUpperCase();
      writer.error(
        `${text} (${name} was split by slot and succeeded for ${doneKeys} of ${partOfKey.length} keys)`,
      );
    }
    return writer.take();
  }
}

/** The value of a reply such as `:12`. */
function integerOf(reply: Uint8Array): number {
  let value = 0;
  for (let at = 1; at < reply.length - 2; at++) value = value * 10 + reply[at] - ZERO;
  return value;
}
