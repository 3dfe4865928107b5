// The replies to the commands of a script, in their order. A script that runs for too long is started again in the form that can be
// paused, and gets these replies for the commands that have run already. So it comes to the same place without doing anything twice.

import type { LuaValue } from '@slotmesh/lua';
import type { ReplyWriter } from '@slotmesh/resp';
import type { ReplyValues } from './reply-values.ts';

/** Replies are set aside in parts of this size. */
const PART_BYTES = 64 * 1024;
const LOG_BYTES_MAX: number = 64 * 1024 * 1024;

/** The log is not on the JavaScript heap, but it is in the container. */
const BUDGET_SHARE = 1 / 2;

export class ReplyLog {
  /** Whole replies. The newest ones are still in the writer. */
  #parts: Uint8Array[] = [];
  #bytes = 0;
  /** Where the next reply is to be read. */
  #part = 0;
  #at = 0;

  readonly #bytesMax: number;

  constructor(budgetBytes: number) {
    this.#bytesMax = Math.min(LOG_BYTES_MAX, budgetBytes * BUDGET_SHARE);
  }

  clear(): void {
    if (this.#bytes === 0) return;
    this.#parts = [];
    this.#bytes = 0;
    this.#part = 0;
    this.#at = 0;
  }

  /** To be called after each reply. Returns whether there is room for more. */
  add(writer: ReplyWriter): boolean {
    if (writer.length < PART_BYTES) return true;
    this.#setAside(writer);
    return this.#bytes <= this.#bytesMax;
  }

  #setAside(writer: ReplyWriter): void {
    const part = writer.read((bytes, start, end) => bytes.slice(start, end));
    writer.truncate(0);
    this.#parts.push(part);
    this.#bytes += part.length;
  }

  /** The script begins again. */
  rewind(writer: ReplyWriter): void {
    if (writer.length > 0) this.#setAside(writer);
  }

  /** There are replies that the script has not got again. */
  get hasMore(): boolean {
    return this.#part < this.#parts.length;
  }

  next(values: ReplyValues): LuaValue {
    const part = this.#parts[this.#part];
    const value = values.read(part, this.#at);
    this.#at = values.end;
    if (this.#at === part.length) {
      this.#part++;
      this.#at = 0;
    }
    return value;
  }
}
