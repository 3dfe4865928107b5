// Collects the pieces of a source into batches for the disk. The source fills one batch while the disk takes the other, so neither waits.

import { setTimeout as delay, setImmediate as nextTurn } from 'node:timers/promises';
import type { ByteSource } from '@slotmesh/server';

/** About ten milliseconds of a snapshot's work. Copying this much takes less time than one of its slices. */
const BATCH_BYTES = 1024 * 1024;

/** Asks for one piece per turn, so that clients are served in between. A batch is valid until the next one is asked for. */
export async function* batchesOf(source: ByteSource): AsyncGenerator<Uint8Array, void> {
  const buffers = [Buffer.allocUnsafeSlow(BATCH_BYTES), Buffer.allocUnsafeSlow(BATCH_BYTES)];
  /** What is left of the latest piece. Null at the end. */
  let rest: Uint8Array | null = new Uint8Array(0);

  async function fill(buffer: Uint8Array): Promise<Uint8Array> {
    let length = 0;
    while (rest !== null && length < buffer.length) {
      await (source.pauseMs ? delay(source.pauseMs) : nextTurn());
      if (rest?.length === 0) rest = source.next();
      if (rest === null) break;
      const part = rest.subarray(0, buffer.length - length);
      buffer.set(part, length);
      length += part.length;
      rest = rest.subarray(part.length);
    }
    return buffer.subarray(0, length);
  }

  try {
    let batch = await fill(buffers[0]);
    for (let i = 1; batch.length > 0; i++) {
      const next = fill(buffers[i % 2]);
      next.catch(() => undefined); // Thrown below, unless the write fails first.
      yield batch;
      batch = await next;
    }
  } finally {
    rest = null;
    source.close();
  }
}
