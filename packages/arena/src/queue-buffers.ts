// Buffers for queues of bytes that are short most of the time, and very long now and then: behind a slow snapshot, for example.
// The C library would keep the memory of the longest queue for good, so a long queue grows in mapped buffers.

import { mappedBuffer } from './mapped-buffers.ts';
import { noteReleasedMemory } from './released-memory.ts';

const MAPPED_BYTES_MIN: number = 1024 * 1024;
/** A queue is long from this size on. Each further buffer adds this share, so that it has few mappings. */
const LONG_QUEUE_BYTES: number = 2 * MAPPED_BYTES_MIN;
const GROWTH_SHARE = 1 / 16;

/** Allocates the buffers of a queue, so that their memory returns to the OS when a long queue has drained. */
export interface QueueBuffers {
  /** At least `length` bytes for a queue that holds `queuedBytes`. */
  allocate(length: number, queuedBytes: number): Uint8Array;
  /** The queue has dropped a buffer. It is never used again, so views of it stay valid. */
  release(bytes: Uint8Array): void;
}

/** See {@link QueueBuffers}. */
export const QUEUE_BUFFERS: QueueBuffers = {
  allocate(length, queuedBytes) {
    if (queuedBytes < LONG_QUEUE_BYTES) return new Uint8Array(length);
    return new Uint8Array(
      mappedBuffer(Math.max(length, MAPPED_BYTES_MIN, Math.ceil(queuedBytes * GROWTH_SHARE))),
    );
  },
  release({ length }) {
    if (length >= MAPPED_BYTES_MIN) noteReleasedMemory(length, true);
  },
};
