// A chat of two `socket.io` servers, which hear of each other's messages through `@socket.io/redis-streams-adapter`.

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createAdapter } from '@socket.io/redis-streams-adapter';
import { Server } from 'socket.io';
import { io as connect, type Socket } from 'socket.io-client';
import { expect } from 'vitest';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import type { Deployment } from './deployment.ts';

const MESSAGE_COUNT = 30;
/** The adapter ends when a read of its stream does. */
const BLOCK_MS = 100;

interface Client {
  quit?(): Promise<unknown>;
  close?(): Promise<unknown>;
}

async function startServer(redis: Client, streamName: string): Promise<Server> {
  const http = createServer();
  const server = new Server(http, {
    adapter: createAdapter(redis, {
      streamName,
      channelPrefix: streamName,
      blockTimeInMs: BLOCK_MS,
    }),
    connectionStateRecovery: {},
  });
  server.on('connection', (socket) => {
    socket.join('room');
    socket.on('say', (text: string) => {
      server.to('room').emit('said', text, Buffer.from(text));
    });
  });
  await once(http.listen(0, '127.0.0.1'), 'listening');
  return server;
}

/** Said until it arrives, and not counted. */
const GREETING = 'hello';

class User {
  readonly socket: Socket;
  isGreeted = false;
  readonly heard: string[] = [];

  constructor(server: Server) {
    const { port } = server.httpServer.address() as AddressInfo;
    this.socket = connect(`http://127.0.0.1:${port}`, {
      ...{ transports: ['websocket'], forceNew: true, reconnection: false },
    });
    this.socket.on('said', (text: string, bytes: Uint8Array) => {
      if (text === GREETING) this.isGreeted = true;
      else this.heard.push(String(bytes) === text ? text : `${text}, damaged`);
    });
  }

  say(texts: readonly string[]): void {
    for (const text of texts) this.socket.emit('say', text);
  }

  async hears(texts: readonly string[]): Promise<void> {
    await soon('the messages arrive', () => expect(this.heard).toEqual(texts));
  }
}

const soon = (what: string, check: () => unknown): Promise<unknown> =>
  eventually(what, check, { intervalMs: 10 });

async function untilConnected(alice: User, bob: User): Promise<void> {
  for (const [speaker, listener] of [
    [alice, bob],
    [bob, alice],
  ]) {
    listener.isGreeted = false;
    await soon('the servers hear each other', () => {
      speaker.say([GREETING]);
      expect(listener.isGreeted).toBe(true);
    });
  }
}

/** `connectRedis` makes the client of one server. */
export async function useChat(
  deployment: Deployment,
  connectRedis: (deployment: Deployment) => Promise<Client>,
  streamName: string,
): Promise<void> {
  const clients = [await connectRedis(deployment), await connectRedis(deployment)];
  const servers = await Promise.all(clients.map((client) => startServer(client, streamName)));
  const [alice, bob] = servers.map((server) => new User(server));
  try {
    // An adapter misses what is written before its first read of the stream.
    await untilConnected(alice, bob);
    await soon('each server knows the users of both', async () => {
      for (const server of servers) expect(await server.fetchSockets()).toHaveLength(2);
    });

    const texts = Array.from({ length: MESSAGE_COUNT }, (_, i) => `message ${i}`);
    const [before, missed] = [texts.slice(0, MESSAGE_COUNT / 2), texts.slice(MESSAGE_COUNT / 2)];
    alice.say(before);
    await bob.hears(before);

    if (deployment.disturb !== undefined) {
      await deployment.disturb(streamName);
      await untilConnected(alice, bob);
    }
    bob.socket.io.engine.close();
    await soon('bob has gone', () => expect(servers[1].sockets.sockets.size).toBe(0));
    alice.say(missed);
    await alice.hears(texts);
    bob.socket.connect();
    await bob.hears(texts);
    expect(bob.socket.recovered).toBe(true);
  } finally {
    for (const { socket } of [alice, bob]) socket.disconnect();
    for (const server of servers) await server.close();
    for (const client of clients) await (client.close ?? client.quit)?.call(client);
  }
}
