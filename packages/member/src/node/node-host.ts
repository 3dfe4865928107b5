// The sockets, clocks and file of a member in a Node.js process.

import { randomInt } from 'node:crypto';
import { lookup } from 'node:dns';
import { performance } from 'node:perf_hooks';
import { clearTimeout, setImmediate, setTimeout } from 'node:timers';
import { normalizeIp } from '@slotmesh/gossip';
import {
  type Accept,
  type Listener,
  listenForSockets,
  TlsAcceptor,
  TlsClient,
  TlsServer,
} from '@slotmesh/io';
import { Connection } from '@slotmesh/io/internal';
import type { MemberHost } from '../host.ts';
import { type Folder, saveState } from './folder.ts';
import type { Settings } from './options.ts';

export function nodeHost({ secret, announceHost }: Settings, folder: Folder): MemberHost {
  const security = secret === undefined ? {} : { tls: TlsClient.withSecret(secret) };
  const family = announceHost.includes(':') ? 6 : 4;
  return {
    network: { connect: (target, handler) => Connection.open({ ...target, ...security }, handler) },
    time: {
      wallMs: () => performance.timeOrigin + performance.now(),
      monotonicMs: () => performance.now(),
      soon: (task) => setImmediate(task),
      after: (delayMs, task) => {
        const timer = setTimeout(task, delayMs);
        return { cancel: () => clearTimeout(timer) };
      },
    },
    isBuffer: Buffer.isBuffer,
    bufferOf,
    random: { uint32: () => randomInt(2 ** 32), below: (limit) => randomInt(limit) },
    save: (bytes, done) => saveState(folder, bytes).then(() => done(null), done),
    resolve: (host, done) =>
      lookup(host, { family, all: true }, (error, found) =>
        done(error ? [] : found.flatMap(({ address }) => normalizeIp(address) ?? [])),
      ),
  };
}

export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** Throws a `ListenError`. */
export function listen({ host, port, secret }: Settings, accept: Accept): Listener {
  if (secret === undefined)
    return listenForSockets({ host, port }, (socket) => Connection.accepted(socket, accept));
  const server = TlsServer.withSecrets([secret]);
  const handshakes = new TlsAcceptor();
  const listener = listenForSockets({ host, port }, (socket) =>
    handshakes.accept(socket, { server }, accept),
  );
  const close = (): void => {
    listener.close();
    handshakes.close();
  };
  return { port: listener.port, close };
}
