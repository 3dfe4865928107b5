// The tool's connections against a server that sends what each test wants.

import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import type { AdminTask } from '@slotmesh/operator';
import { ReplyError } from '@slotmesh/resp';
import { type ClusterReply, type ClusterTask, NoReply } from '@slotmesh/slot-migration';
import { expect, it, onTestFinished } from 'vitest';
import { forTest } from '../../../scripts/testing/lifetimes.ts';
import { NodeConnections } from '../src/connections.ts';

/** `serve` gets each chunk that the client sends, and the number of the connection. */
async function listen(
  serve: (text: string, socket: Socket, connection: number) => void,
): Promise<Server> {
  let connections = 0;
  const server = createServer((socket) => {
    const connection = ++connections;
    socket.on('error', () => undefined);
    socket.on('data', (chunk) => serve(String(chunk), socket, connection));
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  return server;
}

function* calls(
  server: Server,
  names: readonly string[],
  timeoutMs = 60_000,
  meant: { node?: string } = {},
): ClusterTask<readonly ClusterReply[]> {
  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const { replies } = yield {
    kind: 'call',
    calls: names.map((name) => ({ address, command: [name], timeoutMs, ...meant })),
  };
  return replies;
}

function connect(login: readonly string[] | null = null): NodeConnections {
  return forTest(new NodeConnections(login));
}

it('collects replies that come in parts', async () => {
  const server = await listen((_, socket) => {
    socket.write('+O');
    setImmediate(() => socket.write('K\r\n-ERR no\r'));
    setImmediate(() => setImmediate(() => socket.write('\n')));
  });
  expect(await connect().run(calls(server, ['A', 'B']))).toEqual(['OK', new ReplyError('ERR no')]);
});

it('says why there is no reply, and connects again', async () => {
  const server = await listen((_, socket, connection) => {
    if (connection === 1) socket.end('+first\r\n');
    else socket.write(connection === 2 ? 'HTTP/1.1 400\r\n' : '+again\r\n');
  });
  const connections = connect();
  const closed = new NoReply('the connection was closed');
  expect(await connections.run(calls(server, ['A', 'B']))).toEqual(['first', closed]);
  const [strange] = await connections.run(calls(server, ['A']));
  expect((strange as NoReply).reason).toMatch(/^not a reply of a Redis server/);
  expect(await connections.run(calls(server, ['A']))).toEqual(['again']);
});

it('gives up after the time of the call', async () => {
  const server = await listen((text, socket) => text.includes('PING') && socket.write('+PONG\r\n'));
  const connections = connect();
  // The time would also limit the opening of the connection.
  await connections.run(calls(server, ['PING']));
  const replies = await connections.run(calls(server, ['A'], 10));
  expect(replies).toEqual([new NoReply('no reply in time')]);
});

it('logs in first, and passes a refusal on', async () => {
  const received: string[] = [];
  const server = await listen((text, socket, connection) => {
    received.push(
      text
        .replaceAll(/\r\n|[*$]\d+/g, ' ')
        .replaceAll(/ +/g, ' ')
        .trim(),
    );
    socket.write(connection === 1 ? '-WRONGPASS invalid\r\n' : '+OK\r\n');
  });
  const connections = connect(['AUTH', 'secret']);
  const refusal = new ReplyError('WRONGPASS invalid');
  expect(await connections.run(calls(server, ['A', 'B']))).toEqual([refusal, refusal]);
  expect(await connections.run(calls(server, ['A']))).toEqual(['OK']);
  expect(received).toEqual(['AUTH secret', 'AUTH secret', 'A']);
});

it('asks each connection once who answers, and sends nothing to another node', async () => {
  const received: string[] = [];
  const server = await listen((text, socket, connection) => {
    const name = text.split('\r\n').at(-2) as string;
    received.push(`${connection} ${name}`);
    if (name === 'BYE') socket.destroy();
    else socket.write(name === 'MYID' ? `+node${connection}\r\n` : '+OK\r\n');
  });
  const connections = connect();
  const send = (name: string) => connections.run(calls(server, [name], 60_000, { node: 'node1' }));
  expect(await send('A')).toEqual(['OK']);
  await send('BYE');
  expect(await send('B')).toEqual([new NoReply('another node has its address: node2')]);
  expect(received).toEqual(['1 MYID', '1 A', '1 BYE', '2 MYID']);
});

it('downloads nothing from another node', async () => {
  const received: string[] = [];
  const server = await listen((text, socket) => {
    received.push(text);
    socket.write('+other\r\n');
  });
  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const download = { address, node: 'own', greeting: [], command: ['SYNC'], timeoutMs: 60_000 };
  const { replies } = await connect().run(
    (function* () {
      return yield { kind: 'download', downloads: [{ ...download, receive: () => true }] } as const;
    })(),
  );
  expect(replies).toEqual([new NoReply('another node has its address: other')]);
  expect(received.join()).not.toContain('SYNC');
});

/** Downloads the answer to SYNC. */
function* sync(
  server: Server,
  receive: (chunk: Uint8Array) => boolean,
  timeoutMs = 60_000,
): AdminTask<readonly ClusterReply[]> {
  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const downloads = [{ address, greeting: [['HI']], command: ['SYNC'], timeoutMs, receive }];
  return (yield { kind: 'download', downloads }).replies;
}

it('downloads bytes after the greeting, and says why a download has ended early', async () => {
  const server = await listen((text, socket) => {
    if (text.includes('SYNC')) socket.end('no RESP');
    else socket.write('-ERR unknown\r\n');
  });
  let text = '';
  const until = (end: string) => (chunk: Uint8Array) => {
    text += Buffer.from(chunk);
    return text.endsWith(end);
  };
  expect(await connect().run(sync(server, until('RESP')))).toEqual([null]);
  expect(text).toBe('no RESP');
  const closed = new NoReply('the connection was closed');
  expect(await connect().run(sync(server, until('never')))).toEqual([closed]);
});

it('rejects with the error of a receiver or of a malformed command', async () => {
  const server = await listen((_, socket) => socket.write('+OK\r\n'));
  const connections = connect(['AUTH', 'secret']);
  const receive = (): never => {
    throw new Error('the disk is full');
  };
  await expect(connections.run(sync(server, receive))).rejects.toThrow('the disk is full');
  await expect(connections.run(calls(server, [null as never]))).rejects.toThrow(TypeError);
  expect(await connections.run(calls(server, ['A']))).toEqual(['OK']);
});

it('answers a call that is in flight when it is closed, and works again', async () => {
  const connections = connect();
  const server = await listen((_, socket, connection) =>
    connection === 1 ? connections.close() : socket.write('+OK\r\n'),
  );
  const closed = new NoReply('the connection was closed');
  expect(await connections.run(calls(server, ['A']))).toEqual([closed]);
  expect(await connections.run(calls(server, ['A']))).toEqual(['OK']);
});

it('keeps the replies of two tasks at the same node apart', async () => {
  const server = await listen((text, socket) => socket.write(`+${text.split('\r\n')[2]}\r\n`));
  const connections = connect();
  const both = () => Promise.all(['A', 'B'].map((name) => connections.run(calls(server, [name]))));
  expect([await both(), await both()].flat(2)).toEqual(['A', 'B', 'A', 'B']);
});
