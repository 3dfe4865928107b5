// The commands of a restore, for files whose values are too large to be held at once.

import { SlotSet } from '@slotmesh/crc16-slots';
import { type RdbPendingEntry, type RdbValue, RdbWriter } from '@slotmesh/rdb';
import { latin1 } from '@slotmesh/resp';
import { expect, it } from 'vitest';
import { type CommandBatch, KeyCommands } from '../../src/backup/key-commands.ts';

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);

function batchesOf(value: RdbValue): CommandBatch[] {
  const writer = new RdbWriter();
  writer.entry(bytesOf('key'), 0, 3, value);
  writer.finish();
  const source = new KeyCommands({ slots: SlotSet.ALL, skip: 0, version: 11 });
  return [...source.batches(writer.take())];
}

function commandsOf(batches: readonly CommandBatch[]): string[][] {
  return batches.flatMap(({ commands }) =>
    commands.map(({ command }) =>
      command.map((word) => (word instanceof Uint8Array ? latin1(word) : String(word))),
    ),
  );
}

it('writes a long string in pieces and batches, and counts it with the last one', () => {
  const text = 'abcdefg'.repeat(700_000);
  const batches = batchesOf({ type: 'string', bytes: bytesOf(text), start: 0, end: text.length });
  expect(batches.map(({ keysDone }) => keysDone)).toEqual([0, 0, 1]);
  const [first, ...pieces] = commandsOf(batches);
  expect(first).toEqual(['UNLINK', 'key']);
  let restored = '';
  for (const [name, , offset, piece] of pieces.reverse()) {
    expect([name, Number(offset)]).toEqual(['SETRANGE', restored.length]);
    restored += piece;
  }
  expect(restored === text).toBe(true);
});

it('claims the pending entries of a large group together, each for its consumer', () => {
  const count = 201_000;
  const idOf = (i: number) => ({ ms: BigInt(i + 1), sequence: 0n });
  const pending = Array.from(
    { length: count },
    (_, i): RdbPendingEntry => ({
      id: idOf(i),
      ...{ deliveredAtMs: 5, deliveryCount: 1, consumer: Math.floor(i / 1000) % 2 },
    }),
  );
  const consumers = ['a', 'b'].map((name) => ({ name: bytesOf(name), seenAtMs: 1, activeAtMs: 1 }));
  const lastId = idOf(count);
  const groups = [{ name: bytesOf('group'), lastId, entriesRead: null, pending, consumers }];
  const batches = batchesOf({ type: 'stream', entries: [], lastId, history: null, groups });
  expect(batches.length).toBeGreaterThan(5);
  const commands = commandsOf(batches);
  expect(commands.length).toBeLessThan(count / 400);
  expect(commands[1]).toContain('MKSTREAM');
  const owners = new Array<string>(count);
  for (const [name, , , consumer, , ...rest] of commands) {
    if (name !== 'XCLAIM') continue;
    for (const id of rest.slice(0, -6)) owners[Number.parseInt(id, 10) - 1] = consumer;
  }
  expect(pending.every(({ consumer }, i) => owners[i] === 'ab'[consumer])).toBe(true);
});
