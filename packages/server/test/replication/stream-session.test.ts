import { encodeCommands } from '@slotmesh/resp';
import { expect, it } from 'vitest';
import { StreamSession } from '../../src/replication/stream-session.ts';
import { LoneServer } from '../support/lone-server.ts';

const COUNT = 20;
/** Each creates a key. */
const BYTES = encodeCommands(
  Array.from({ length: COUNT }, (_, i) => ['SETRANGE', `key:${10 + i}`, '0', 'x']),
);

/** A stream whose commands take long. */
function slowStream() {
  const node = LoneServer.running();
  node.slowDown();
  const { processor, clocks, clients, guard } = node.server;
  const events: string[] = [];
  let appliedBytes = 0;
  const stream = new StreamSession({
    processor,
    clocks,
    time: node.hostTime,
    guard,
    clientId: clients.nextId(),
    address: '192.0.2.11:6379',
    database: 0,
    setReading: (on) => events.push(on ? 'resumed' : 'paused'),
    killed: () => events.push('killed'),
    failed: (reason) => events.push(reason),
    applied: (bytes) => {
      appliedBytes += bytes;
    },
  });
  return { node, stream, events, appliedBytes: () => appliedBytes };
}

it('is executed in slices, and the link is not read meanwhile', () => {
  const { node, stream, events, appliedBytes } = slowStream();
  for (let at = 0; at < BYTES.length; at += 100) stream.receive(BYTES.slice(at, at + 100));
  stream.finish(() => events.push('finished'));
  expect(events).toEqual(['paused']);
  expect(appliedBytes()).toBeLessThan(BYTES.length / 2);
  node.settle();
  expect(events).toEqual(['paused', 'resumed', 'finished']);
  expect(appliedBytes()).toBe(BYTES.length);
});

it.each(['closed', 'killed by a client'])('counts what it has executed when it is %s', (end) => {
  const { node, stream, events, appliedBytes } = slowStream();
  stream.receive(BYTES);
  stream.finish(() => events.push('finished'));
  if (end === 'closed') stream.close();
  else expect(node.run('CLIENT KILL TYPE master')).toBe(':1\r\n');
  node.settle();
  expect(events).not.toContain('finished');
  const executed = (COUNT * appliedBytes()) / BYTES.length;
  expect(executed).toBeLessThan(COUNT);
  expect(node.run('DBSIZE')).toBe(`:${executed}\r\n`);
});

it('tells of a command that it cannot execute after those before it', () => {
  const { node, stream, events, appliedBytes } = slowStream();
  stream.receive(BYTES);
  stream.receive(new TextEncoder().encode('*1\r\n!4\r\n'));
  node.settle();
  expect(events).toEqual(['paused', "Protocol error: expected '$', got '!'"]);
  expect(appliedBytes()).toBe(BYTES.length);
  expect(node.run('DBSIZE')).toBe(`:${COUNT}\r\n`);
});
