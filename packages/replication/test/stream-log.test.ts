import { expect, test } from 'vitest';
import { StreamLog } from '../src/stream-log.ts';
import { UnappliedBytes } from '../src/unapplied.ts';

const CHUNK_BYTES = 65_536;

test('a large command joins the log of a replica without a copy, and the log continues after it', () => {
  const log = new StreamLog(1 << 30, 0);
  const unapplied = new UnappliedBytes();
  const chunks = Array.from({ length: 20 }, (_, i) => new Uint8Array(CHUNK_BYTES).fill(i + 1));
  for (const chunk of chunks) unapplied.push(chunk);
  for (const count of [10, 19.5 * CHUNK_BYTES - 10, 0.5 * CHUNK_BYTES])
    unapplied.moveTo(log, count);
  log.invariants();
  let copied = 0;
  for (let at = 0; at < log.end; ) {
    const bytes = log.read(at + 1, 1000);
    const chunk = chunks[Math.floor(at / CHUNK_BYTES)];
    expect(bytes[0]).toBe(chunk[0]);
    if (bytes.buffer !== chunk.buffer) copied += bytes.length;
    at += bytes.length;
  }
  expect([log.end, copied]).toEqual([20 * CHUNK_BYTES, 10 + 0.5 * CHUNK_BYTES]);
});
