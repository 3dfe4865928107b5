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
