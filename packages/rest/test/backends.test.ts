import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { connectDirectly, RestGateway } from '../src/internal/index.ts';

/** Returns what the client sees first, if the server begins to stop after it has answered the command `last`. */
async function stopAfter(last, url, body, closesAtOnce) {
  const seen = [];
  let isStopping = false;
  const accept = (connection) => ({
    onClosed() {},
    onData(bytes) {
      if (isStopping) return connection.end();
      connection.write(Buffer.from('+OK\r\n'));
      isStopping = Buffer.from(bytes).includes(last);
      if (isStopping && closesAtOnce) connection.end();
    },
  });
  const later = (connection) => {
    const { onData, onClosed } = accept(connection);
    return { onClosed, onData: (bytes) => setImmediate(bytes.slice()).then(onData) };
  };
  const socket = { destroy: () => seen.push('a network error') };
  const pipe = new RestGateway({ token: 't' })
    .openSession({
      connect: (replies) => connectDirectly(socket, replies, later, () => isStopping),
    })
    .request(
      { url, headers: { authorization: 'Bearer t' } },
      { respond: (status) => seen.push(status) },
    );
  pipe.write(Buffer.from(JSON.stringify(body)));
  pipe.close();
  while (seen.length === 0) await setImmediate();
  return seen[0];
}

it.each([
  ['HELLO', '/pipeline', [['INCR']], 'a network error'],
  ['MULTI', '/multi-exec', [['INCR']], 'a network error'],
  ['INCR', '/pipeline', [['INCR'], ['SELECT'], ['DECR']], 503],
])(
  'a stop after %s invites a retry only if no write has run',
  async (last, url, body, expected) => {
    for (const closesAtOnce of [false, true])
      expect(await stopAfter(last, url, body, closesAtOnce)).toBe(expected);
  },
);
