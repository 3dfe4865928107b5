// A real server as the replica of a primary that has no data and sends a given stream.

import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { CommandDecoder, encodeCommand } from '@slotmesh/resp';
import { expect, vi } from 'vitest';
import { wordsOf } from '../../../../scripts/testing/resp.ts';
import type { StreamCommand } from './test-replication.ts';
import { realReplies } from './transcript.ts';

/** Without keys. A checksum of zero is not checked. */
const EMPTY_RDB = `REDIS0009\xff${'\0'.repeat(8)}`;
let streamsSent = 0;

/** The server at `port` applies each stream as a replica, in the database of its index, and is promoted. It must not refuse any command. */
export async function applyOnRealReplica(
  port: number,
  streams: readonly (readonly StreamCommand[])[],
): Promise<void> {
  const end = `@@end-${++streamsSent}@@`;
  const commands = streams.flatMap((stream, i) => [
    ['SELECT', String(i)],
    ...stream.map(({ words }) => words),
  ]);
  commands.push(['SELECT', '0'], ['SET', end, '']);
  const primary = createServer((socket) => {
    const decoder = new CommandDecoder();
    socket.on('error', () => socket.destroy());
    socket.on('data', (chunk) => {
      decoder.push(chunk);
      while (decoder.next()) {
        const [name, option] = wordsOf(decoder);
        if (name === 'PSYNC') {
          socket.write(
            `+FULLRESYNC ${'a'.repeat(40)} 0\r\n$${EMPTY_RDB.length}\r\n${EMPTY_RDB}`,
            'latin1',
          );
          const encoded = commands.map((words) =>
            encodeCommand(words.map((word) => Buffer.from(word, 'latin1'))),
          );
          socket.write(Buffer.concat(encoded));
        } else if (option !== 'ACK') socket.write(name === 'PING' ? '+PONG\r\n' : '+OK\r\n');
      }
    });
  }).listen(0, '127.0.0.1');
  await once(primary, 'listening');
  try {
    await realReplies(port, [
      ['REPLICAOF', '127.0.0.1', String((primary.address() as AddressInfo).port)],
    ]);
    await vi.waitFor(
      async () => expect(await realReplies(port, [['EXISTS', end]])).toEqual([':1\r\n']),
      { timeout: 20_000 },
    );
    const [, stats] = await realReplies(port, [
      ['REPLICAOF', 'NO', 'ONE'],
      ['INFO', 'stats'],
    ]);
    expect(stats).toContain('unexpected_error_replies:0\r\n');
  } finally {
    primary.close();
  }
}
