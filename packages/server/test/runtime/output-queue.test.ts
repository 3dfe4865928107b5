import { expect, it } from 'vitest';
import { OutputQueue } from '../../src/runtime/output-queue.ts';
import { Turn } from '../../src/runtime/turn.ts';
import { StubConnection } from '../support/stub-connection.ts';
import { surroundings } from '../support/surroundings.ts';

function queue() {
  const { time, hostTime, guard } = surroundings();
  const connection = new StubConnection();
  const output = new OutputQueue(new Turn(hostTime, guard), connection);
  const push = (text: string) => output.push(new TextEncoder().encode(text));
  return { time, connection, output, push };
}

it('writes what was pushed in one turn at its end, in one piece', () => {
  const { time, connection, output, push } = queue();
  push('one ');
  push('two ');
  push('three');
  expect(connection.written).toEqual([]);
  expect([output.queuedBytes, output.waitingBytes]).toEqual([13, 13]);
  time.advance(0);
  expect(connection.written).toEqual(['one two three']);
  expect(output.waitingBytes).toBe(0);
  push('four');
  time.advance(0);
  expect(connection.written).toEqual(['one two three', 'four']);
});

it('does not join long pieces', () => {
  const { time, connection, push } = queue();
  push('a'.repeat(60_000));
  push('b'.repeat(60_000));
  time.advance(0);
  expect(connection.written.map(({ length }) => length)).toEqual([60_000, 60_000]);
});

it('waits while the connection takes nothing, and keeps the order', () => {
  const { time, connection, output, push } = queue();
  connection.unsentBytes = 100;
  push('one ');
  time.advance(0);
  push('two');
  time.advance(0);
  expect(connection.written).toEqual([]);
  expect(output.waitingBytes).toBe(107);
  connection.unsentBytes = 0;
  output.flush();
  expect(connection.written).toEqual(['one two']);
});

it('ends the connection after everything that was pushed, also where the other side does not read', () => {
  const { time, connection, output, push } = queue();
  connection.unsentBytes = 100;
  push('the last ');
  push('words');
  output.end();
  expect([connection.written, connection.state]).toEqual([['the last words'], 'ended']);
  time.advance(0);
  expect(connection.written).toHaveLength(1);
});
