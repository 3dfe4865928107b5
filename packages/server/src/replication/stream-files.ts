// The memory of the replication stream. What waits for a lagging replica can grow to its output limit, above all during a full
// synchronization. So large blocks of it wait in temporary files. A block that the disk does not take stays in memory.

import { QUEUE_BUFFERS } from '@slotmesh/keyspace';
import type { ParkedBlock } from '@slotmesh/replication';
import { fileFailureText } from '../runtime/error-text.ts';
import type { Log, TemporaryFile } from '../runtime/host.ts';

/** Smaller blocks are not worth a file. The blocks of a long stream are larger, and grow with it, so there are few files. */
const FILE_BYTES_MIN: number = 512 * 1024;

export interface StreamFilesParts {
  readonly log: Log;
  /** See `Instruments.streamBlockBytes`. */
  readonly blockBytes?: number | undefined;
  /** A new file, or null if the stream is to stay in memory. Throws if the file cannot be made. */
  readonly open: () => TemporaryFile | null;
  /** A block that was asked for is in memory again. */
  readonly fetched: () => void;
  /** A block cannot be read back, so its replicas have to synchronize again. */
  readonly lost: () => void;
}

/** A block and its file. */
interface Stored {
  readonly file: TemporaryFile;
  readonly length: number;
  /** Null while only the file has them. */
  bytes: Uint8Array | null;
  /** The file is being written, holds the only copy, or is being read. `closed`: only the memory has the bytes. */
  state: 'writing' | 'written' | 'reading' | 'closed';
}

export class StreamFiles {
  /** Bytes that only the files have. */
  storedBytes = 0;
  readonly #parts: StreamFilesParts;
  readonly #open = new Set<Stored>();
  /** The disk has refused the latest block, and the log has said so. */
  #isFailing = false;

  constructor(parts: StreamFilesParts) {
    this.#parts = parts;
  }

  get blockBytes(): number | undefined {
    return this.#parts.blockBytes;
  }

  allocate(length: number, queuedBytes: number): Uint8Array {
    return QUEUE_BUFFERS.allocate(length, queuedBytes);
  }

  release(bytes: Uint8Array): void {
    QUEUE_BUFFERS.release(bytes);
  }

  park(bytes: Uint8Array): ParkedBlock | null {
    const isSmall = this.blockBytes === undefined && bytes.length < FILE_BYTES_MIN;
    const file = isSmall ? null : this.#openFile();
    if (file === null) return null;
    const block: Stored = { file, length: bytes.length, bytes, state: 'writing' };
    this.#open.add(block);
    file.write(bytes);
    file.whenWritten((failure) => {
      if (failure !== null) {
        this.#refused(failure);
        this.#closeFile(block);
        return;
      }
      this.#isFailing = false;
      this.#forgetBytes(block);
      block.state = 'written';
      this.storedBytes += block.length;
    });
    return {
      fetch: () => this.#fetch(block),
      drop: () => {
        this.#closeFile(block);
        this.#forgetBytes(block);
      },
    };
  }

  /** Deletes all files. */
  close(): void {
    for (const block of this.#open) this.#closeFile(block);
  }

  #openFile(): TemporaryFile | null {
    try {
      const file = this.#parts.open();
      if (file?.readInto !== undefined) return file;
      file?.close();
    } catch (error) {
      this.#refused(error);
    }
    return null;
  }

  #refused(error: unknown): void {
    if (this.#isFailing) return;
    this.#isFailing = true;
    const reason = fileFailureText(error);
    this.#parts.log.warning(`The stream for a lagging replica stays in memory: ${reason}`);
  }

  #fetch(block: Stored): Uint8Array | null {
    if (block.state === 'writing') this.#closeFile(block);
    else if (block.state === 'written') this.#read(block);
    return block.bytes;
  }

  #read(block: Stored): void {
    const { log, fetched, lost } = this.#parts;
    const bytes = this.allocate(block.length, this.storedBytes).subarray(0, block.length);
    block.state = 'reading';
    block.file.readInto?.(bytes, (failure) => {
      if (failure === null) {
        this.#closeFile(block);
        block.bytes = bytes;
        fetched();
        return;
      }
      block.state = 'written';
      log.warning(`Closing the connections of the replicas: ${fileFailureText(failure)}`);
      lost();
    });
  }

  #closeFile(block: Stored): void {
    if (!this.#open.delete(block)) return;
    if (block.state !== 'writing') this.storedBytes -= block.length;
    block.state = 'closed';
    block.file.close();
  }

  #forgetBytes(block: Stored): void {
    if (block.bytes !== null) this.release(new Uint8Array(block.bytes.buffer));
    block.bytes = null;
  }
}
