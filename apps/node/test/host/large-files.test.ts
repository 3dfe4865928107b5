// Large files are read ahead and written behind: the bytes stay the same, and every end closes the source.

import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import { testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { NodeFileReader } from '../../src/host/file-reader.ts';
import { batchesOf } from '../../src/host/write-batches.ts';

const MIB = 1024 * 1024;

/** Overwrites each piece when the next one is asked for, as a snapshot does. */
function sourceOf(pieces: readonly (Buffer | Error)[]) {
  const left = [...pieces];
  let lent: Buffer | null = null;
  const next = vi.fn(() => {
    lent?.fill(0);
    const piece = left.shift() ?? null;
    if (piece instanceof Error) throw piece;
    lent = piece && Buffer.from(piece);
    return lent;
  });
  return { next, close: vi.fn() };
}

async function turns(count: number): Promise<void> {
  for (let i = 0; i < count; i++) await nextTurn();
}

it('writes pieces of any size, while a slow disk holds a batch', async () => {
  const pieces = [5, 0, MIB - 5, 0, 3 * MIB + 1, 70_000, 1].map((size) => randomBytes(size));
  const source = sourceOf(pieces);
  const written: Buffer[] = [];
  for await (const batch of batchesOf(source)) {
    await turns(20);
    written.push(Buffer.from(batch));
  }
  expect(Buffer.concat(written).equals(Buffer.concat(pieces))).toBe(true);
  expect(source.close).toHaveBeenCalledOnce();
});

it('reports a failure of the source that happens during a write', async () => {
  const source = sourceOf([randomBytes(MIB), new Error('cancelled')]);
  const batches = batchesOf(source);
  await batches.next();
  await turns(5);
  await expect(batches.next()).rejects.toThrow('cancelled');
  expect(source.close).toHaveBeenCalledOnce();
});

it('asks for no more pieces after a write has failed', async () => {
  const source = sourceOf([randomBytes(MIB), randomBytes(1)]);
  const batches = batchesOf(source);
  await batches.next();
  await batches.return();
  await turns(5);
  expect(source.next).toHaveBeenCalledOnce();
  expect(source.close).toHaveBeenCalledOnce();
});

it('reads a file in order, each piece in a later turn', async () => {
  const directory = testFolder();
  const path = join(directory, 'file');
  const content = randomBytes(2 * MIB + 7);
  writeFileSync(path, content);
  const reader = new NodeFileReader(path);
  const pieces: Uint8Array[] = [];
  for (;;) {
    let isLater = false;
    const taken = new Promise<Uint8Array | null>((resolve, reject) =>
      reader.next((piece, failure) =>
        failure === null && isLater ? resolve(piece) : reject(failure),
      ),
    );
    isLater = true;
    const piece = await taken;
    if (piece === null) break;
    pieces.push(piece);
    await turns(pieces.length % 2 === 0 ? 0 : 200);
  }
  reader.close();
  expect(Buffer.concat(pieces).equals(content)).toBe(true);
});
