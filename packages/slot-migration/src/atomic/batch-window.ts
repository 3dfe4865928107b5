// The batches of an atomic migration that the target has not confirmed, as the commands that carry them. They are kept, so that a new
// connection can repeat them.
//
// A batch with one large element may exceed the target's proto-max-bulk-len. It travels in parts, which the target joins. Each part has a
// number of its own, and is confirmed like a batch.

import { encodeCommands } from '@slotmesh/resp';

/** Bytes that may be in flight without a confirmation. */
const UNCONFIRMED_BYTES_MAX = 1024 * 1024;
/** Half of the lowest proto-max-bulk-len and client-query-buffer-limit that a target can have. */
const PART_BYTES = 512 * 1024;

/** A batch of which not all bytes are in a command yet. */
interface OpenBatch {
  readonly bytes: Uint8Array;
  /** It has keys that had not been sent before. */
  readonly isCopy: boolean;
  sentBytes: number;
}

export class BatchWindow {
  /** Whether the target joins parts; null: it was not asked yet. Older targets take each batch in one piece. */
  takesParts: boolean | null = null;
  /** Oldest first. The first {@link #repeated} of them were sent on this connection. */
  readonly #unconfirmed: Uint8Array[] = [];
  #unconfirmedBytes = 0;
  #repeated = 0;
  /** Number of the last command. */
  #count = 0;
  /** Number of the last command with keys that had not been sent before. */
  #copyEnd = 0;
  #open: OpenBatch | null = null;

  get isEmpty(): boolean {
    return this.#unconfirmed.length === 0 && this.#open === null;
  }

  get isFull(): boolean {
    return this.#unconfirmedBytes >= UNCONFIRMED_BYTES_MAX;
  }

  /** The target has confirmed all copies. Only changes may be in flight. */
  get isCopyStored(): boolean {
    return this.#open === null && this.#count - this.#unconfirmed.length >= this.#copyEnd;
  }

  /** Bytes of changes that the target has not confirmed. Copies do not count. */
  get changesBytes(): number {
    const changes = this.#count - this.#copyEnd;
    if (changes === 0) return 0;
    return this.#unconfirmed.slice(-changes).reduce((sum, { length }) => sum + length, 0);
  }

  /** {@link next} has more of the last batch, so that batch must stay valid. */
  get hasOpenBatch(): boolean {
    return this.#open !== null;
  }

  /** {@link takesParts} has to be set before {@link next} is called. */
  get mustAskForParts(): boolean {
    return this.takesParts === null && (this.#open?.bytes.length ?? 0) > PART_BYTES;
  }

  add(bytes: Uint8Array, isCopy: boolean): void {
    this.#open = { bytes, isCopy, sentBytes: 0 };
  }

  /** The command with the open batch, or with its next part. Null if there is no such batch. */
  next(): Uint8Array | null {
    const open = this.#open;
    if (open === null) return null;
    const { bytes, sentBytes } = open;
    const number = String(++this.#count);
    if (open.isCopy) this.#copyEnd = this.#count;
    const isWhole = bytes.length <= PART_BYTES || this.takesParts !== true;
    const part = isWhole ? bytes : bytes.subarray(sentBytes, sentBytes + PART_BYTES);
    const words = isWhole ? ['KEYS', number] : ['PART', number, String(bytes.length)];
    const command = encodeCommands([['CLUSTER', 'SYNCSLOTS', ...words, part]]);
    open.sentBytes += part.length;
    if (open.sentBytes === bytes.length) this.#open = null;
    this.#unconfirmed.push(command);
    this.#unconfirmedBytes += command.length;
    this.#repeated++;
    return command;
  }

  /** The next command that was not sent on this connection yet; null if there is none. */
  repeat(): Uint8Array | null {
    return this.#repeated < this.#unconfirmed.length ? this.#unconfirmed[this.#repeated++] : null;
  }

  /** A new connection has to repeat all unconfirmed commands. */
  rewind(): void {
    this.#repeated = 0;
  }

  /** The target has confirmed the oldest command. Returns its length. */
  confirm(): number {
    const length = this.#unconfirmed.shift()?.length ?? 0;
    this.#unconfirmedBytes -= length;
    this.#repeated--;
    return length;
  }
}
