// Batches that are summed in steps.

import { CommandDecoder } from '@slotmesh/resp';
import { expect, test } from 'vitest';
import { AofReader, AofWriter } from '../src/index.ts';
import { bytesOf, check, chunksOf, resp, textOf } from './support/files.ts';

const MIB = 1024 * 1024;
const FACTS = { timeMs: 1000, syncedBytes: 0 };
const COMMAND = bytesOf(resp(['SET', 'key', 'v'.repeat(3 * MIB)]));

function opened(): [writer: AofWriter, text: string] {
  const writer = new AofWriter({ seed: 7 });
  return [writer, textOf(Buffer.concat(writer.seal({ ...FACTS, mark: 'open' })))];
}

test('a large batch is summed piece by piece, while it is written', () => {
  let [writer, text] = opened();
  const reader = new AofReader();
  reader.push(COMMAND);
  reader.next();
  const pieces = [0, 1].flatMap(() => {
    writer.command(0, reader);
    return writer.sealInSteps(FACTS);
  });
  expect(Math.max(...pieces.map(({ length }) => length))).toBeLessThan(MIB + 400);
  expect(check(text + textOf(Buffer.concat(pieces))).flaw?.kind).toBe('checksum');
  for (const piece of pieces) {
    writer.complete(text.length + piece.length);
    text += textOf(piece);
  }
  expect(check(text, [50_000])).toMatchObject({ flaw: null, commandCount: 3, uncheckedCount: 0 });
});

test('a large command of a client is not copied, and stays as it is while the next one arrives', () => {
  const [writer, text] = opened();
  const decoder = new CommandDecoder();
  const commands = resp(
    ['SET', 'a', 'a'.repeat(2 * MIB), 'GET'],
    ['SET', 'b', 'b'.repeat(2 * MIB)],
  );
  const buffers: ArrayBufferLike[] = [];
  for (const chunk of chunksOf(commands, [65_536])) {
    decoder.push(chunk);
    while (decoder.next()) {
      writer.command(-1, decoder);
      buffers.push(decoder.buffer.buffer);
    }
  }
  const pieces = writer.seal(FACTS);
  const copies = pieces.filter(({ buffer }) => !buffers.includes(buffer));
  expect(Buffer.concat(copies).length).toBeLessThan(300);
  const batch = textOf(Buffer.concat(pieces));
  expect(batch.startsWith(commands)).toBe(true);
  expect(check(text + batch, [50_000])).toMatchObject({ flaw: null, uncheckedCount: 0 });
});

test('a seal covers the parts of a command that were taken before it', () => {
  let [writer, text] = opened();
  for (let at = 0; at < COMMAND.length; at += 100_000) {
    writer.commandPart(0, COMMAND.subarray(at, at + 100_000));
    if (at < 2 * MIB) text += textOf(Buffer.concat(writer.takeUnsealed()));
  }
  text += textOf(Buffer.concat(writer.seal(FACTS)));
  expect(check(text, [50_000])).toMatchObject({ flaw: null, commandCount: 2, uncheckedCount: 0 });
  expect(check(text.replace('vvv', 'vwv'), [50_000]).flaw?.kind).toBe('checksum');
});
