// Reads a file that a person has named. It may be a pipe, a device without end, or a large file that was named by mistake.

import { closeSync, openSync, readSync } from 'node:fs';

/**
 * The content of a path or an open descriptor.
 * @throws an error with the code `EFBIG` beyond `bytesMax`, or that of the OS
 */
export function readSmallFile(file: string | number, bytesMax: number): Uint8Array {
  const descriptor = typeof file === 'number' ? file : openSync(file, 'r');
  try {
    // The pages of the buffer take no memory until they are written.
    const buffer = Buffer.allocUnsafeSlow(bytesMax + 1);
    for (let length = 0; length <= bytesMax; ) {
      const count = readSync(descriptor, buffer, length, buffer.length - length, null);
      if (count === 0) return Uint8Array.from(buffer.subarray(0, length));
      length += count;
    }
    throw Object.assign(new Error(`the file has more than ${bytesMax} bytes`), { code: 'EFBIG' });
  } finally {
    if (descriptor !== file) closeSync(descriptor);
  }
}
