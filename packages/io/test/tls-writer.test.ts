import type { Socket } from 'node:net';
import { expect, test } from 'vitest';
import { PIECE_BYTES, TlsWriter } from '../src/tls/writer.ts';

test('a TLS writer sends long and short writes in pieces, and shows its progress', () => {
  const pieces: Buffer[] = [];
  const callbacks: (() => void)[] = [];
  const socket = {
    write(bytes: Uint8Array, done: () => void) {
      pieces.push(Buffer.from(bytes));
      callbacks.push(done);
    },
  };
  let takenCount = 0;
  const listener = { taken: () => takenCount++, failed: () => undefined };
  const writer = new TlsWriter(socket as unknown as Socket, listener);
  writer.start();
  const sizes = [3 * PIECE_BYTES + 5, ...new Array<number>(100).fill(7001), PIECE_BYTES];
  const written = sizes.map((size, i) => Buffer.alloc(size, `write ${i}`));
  for (const bytes of written) writer.write(bytes);
  while (!writer.isIdle) {
    const before = writer.waitingBytes;
    expect(takenCount).toBe(0);
    callbacks.shift()?.();
    expect(writer.waitingBytes).toBeLessThan(before);
  }
  expect(takenCount).toBe(1);
  expect(Math.max(...pieces.map(({ length }) => length))).toBe(PIECE_BYTES);
  expect(Buffer.concat(pieces).equals(Buffer.concat(written))).toBe(true);
});
