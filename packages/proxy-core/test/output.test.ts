import { VirtualProcess, VirtualTime } from '@slotmesh/memory-host';
import { expect, it, vi } from 'vitest';
import { concatBytes, utf8Bytes, utf8Text } from '../src/runtime/bytes.ts';
import type { Connection } from '../src/runtime/host.ts';
import { BlockPool, Output } from '../src/runtime/output.ts';
import { Turn } from '../src/runtime/turn.ts';

const BLOCK_BYTES = 1024;

it('output for a peer that does not read fills its blocks, and leaves in order and in pieces', () => {
  const clock = new VirtualTime();
  const written: Uint8Array[] = [];
  const connection = {
    unsentBytes: 0,
    write(bytes: Uint8Array) {
      written.push(bytes);
      this.unsentBytes += bytes.length;
    },
  };
  const blocks = new BlockPool(BLOCK_BYTES);
  const taken = vi.spyOn(blocks, 'take');
  const turn = new Turn(new VirtualProcess(clock));
  const output = new Output(turn, blocks, connection as unknown as Connection);
  const messages = Array.from({ length: 1000 }, (_, i) => `message ${i};`);
  for (const message of messages) {
    output.append(utf8Bytes(message), 0, message.length);
    clock.advance(1);
  }
  expect(taken.mock.calls.length).toBeLessThan(messages.join('').length / BLOCK_BYTES + 2);

  const large = 'x'.repeat(2_000_000);
  output.appendLasting(utf8Bytes(large));
  output.append(utf8Bytes('end'), 0, 3);
  while (connection.unsentBytes > 0) {
    expect(connection.unsentBytes).toBeLessThan(600_000);
    connection.unsentBytes = 0;
    output.drained();
  }
  expect(utf8Text(concatBytes(written)) === `${messages.join('')}${large}end`).toBe(true);
});

/** An output whose peer reads everything at once. `written` has a copy of each write. */
function openOutput() {
  const clock = new VirtualTime();
  const written: string[] = [];
  const connection = {
    unsentBytes: 0,
    write: (bytes: Uint8Array) => written.push(utf8Text(bytes)),
  };
  const turn = new Turn(new VirtualProcess(clock));
  const output = new Output(turn, new BlockPool(BLOCK_BYTES), connection as unknown as Connection);
  return { clock, written, connection, output };
}

it('bytes that would fill many blocks take one write, in their order', () => {
  const { clock, written, output } = openOutput();
  const texts = ['first', 'x'.repeat(6 * BLOCK_BYTES), 'last'];
  const endsInBlock = texts.map((text) => {
    output.append(utf8Bytes(`(${text})`), 1, text.length + 1);
    return output.endsInBlock;
  });
  clock.advance(1);
  expect(written).toEqual(texts);
  expect(endsInBlock).toEqual([true, false, true]);
});

it('long bytes that wait for the peer are a copy', () => {
  const { written, connection, output } = openOutput();
  const text = 'x'.repeat(6 * BLOCK_BYTES);
  const bytes = Buffer.from(text);
  connection.unsentBytes = 1_000_000;
  output.append(bytes, 0, bytes.length);
  bytes.fill(0);
  connection.unsentBytes = 0;
  output.drained();
  expect(written).toEqual([text]);
});

it('short parts of a reply share a write', () => {
  const { clock, written, output } = openOutput();
  for (const part of ['a', 'b', 'c']) output.appendLasting(utf8Bytes(part));
  clock.advance(1);
  expect(written).toEqual(['abc']);
});
