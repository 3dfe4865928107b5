// The option `rest`: Upstash's HTTP protocol in front of a server or proxy in memory.

import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import type { RestBackend } from '@slotmesh/rest';
import { connectByStream, RestServer } from '@slotmesh/rest/internal';
import type { TestRest } from './api.ts';
import type { Security } from './secure-listener.ts';

export interface RestPort {
  readonly rest: TestRest;
  close(): void;
}

interface RestTarget {
  readonly host: string;
  readonly password: string;
  readonly security: Security | undefined;
  readonly log: (line: string) => void;
  connect(): Duplex;
  isDown(): boolean;
}

export async function openRestPort({
  host,
  password,
  security,
  log,
  connect,
  isDown,
}: RestTarget): Promise<RestPort> {
  const tokens = { token: randomUUID(), readOnlyToken: randomUUID() };
  const server = new RestServer({ ...tokens, warn: log });
  const backend: RestBackend = {
    connect: (replies) => connectByStream(connect(), replies),
    login: () => (password === '' ? [] : [password]),
  };
  const http = server.createHttpServer(backend, security?.identity);
  http.on('connection', (socket) => socket.unref());
  // As with a dead process, the client gets a network error, and tries again.
  http.prependListener('request', ({ socket }) => isDown() && socket.destroy());
  await once(http.listen({ host, port: 0, exclusive: true }), 'listening');
  http.unref();
  const url = `${security ? 'https' : 'http'}://${host}:${(http.address() as AddressInfo).port}`;
  return {
    rest: { url, ...tokens },
    close() {
      server.close();
      http.close();
      http.closeAllConnections();
    },
  };
}
