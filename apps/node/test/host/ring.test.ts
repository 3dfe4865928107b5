import { expect, test } from 'vitest';
import { numbersFrom } from '../../../../packages/commands/test/support/corpus.ts';
import {
  createRing,
  RECORD_BYTES_MAX,
  RingReader,
  RingWriter,
} from '../../src/host/threads/ring.ts';

function newRing() {
  const memory = createRing();
  return { writer: new RingWriter(memory), reader: new RingReader(memory) };
}

test('records of all sizes arrive whole and in order, over many rounds of the ring', () => {
  const { writer, reader } = newRing();
  const below = numbersFrom(35);
  const source = Buffer.from(Array.from({ length: 2 * RECORD_BYTES_MAX }, () => below(256)));
  const expected = [];
  let refused = 0;
  for (let id = 1; id < 20_000; id++) {
    const length = [below(10), below(300), below(RECORD_BYTES_MAX), RECORD_BYTES_MAX][below(4)];
    const bytes = source.subarray(id % 999, (id % 999) + length);
    if (writer.write(1 + (id % 255), id, bytes)) expected.push({ id, bytes });
    else refused++;
    if (below(10) === 0) writer.publish();
    if (below(40) > 0 || !reader.acquire()) continue;
    while (reader.next()) {
      const next = expected.shift();
      expect([reader.kind, reader.id]).toEqual([1 + (next.id % 255), next.id]);
      expect(next.bytes.equals(reader.bytes)).toBe(true);
    }
    reader.release();
  }
  expect(refused).toBeGreaterThan(100);
});

test('a reader is woken once, and only while it sleeps', () => {
  const { writer, reader } = newRing();
  const send = () => writer.write(1, 1, Uint8Array.of(7)) && writer.publish();
  expect([writer.publish(), send(), send()]).toEqual([false, true, false]);
  expect(reader.sleep()).toBe(false);
  while (reader.next());
  expect(reader.sleep()).toBe(true);
  expect(send()).toBe(true);
});

test('a writer that has found the ring full is woken when there is room', () => {
  const { writer, reader } = newRing();
  const bytes = new Uint8Array(RECORD_BYTES_MAX);
  while (writer.write(1, 1, bytes));
  writer.publish();
  reader.acquire();
  while (reader.next());
  expect([reader.release(), reader.release()]).toEqual([true, false]);
  expect(writer.write(1, 1, bytes)).toBe(true);
});
