// The sockets, clocks and randomness of a cluster bus in a Node.js process.

import { randomInt } from 'node:crypto';
import { lookup } from 'node:dns';
import { performance } from 'node:perf_hooks';
import { clearTimeout, setImmediate, setTimeout } from 'node:timers';
import { type BusHost, normalizeIp } from '@slotmesh/gossip';
import {
  type Accept,
  type Listener,
  listenForSockets,
  TlsAcceptor,
  TlsClient,
  TlsServer,
} from '@slotmesh/io';
import { Connection } from '@slotmesh/io/internal';
import type { Random } from '@slotmesh/machine';
import type { Address } from './address.ts';

interface Endpoint extends Address {
  readonly announceHost: string;
  /** Encrypts all links. */
  readonly secret?: string | undefined;
}

export interface SocketHost extends BusHost<Connection> {
  readonly time: BusHost<Connection>['time'] & {
    /** Never goes backwards. */
    wallMs(): number;
    monotonicMs(): number;
    soon(task: () => void): void;
  };
  readonly random: Random;
  /** The IP addresses of a host in canonical form; none if it is unknown. */
  resolve(host: string, done: (addresses: readonly string[]) => void): void;
}

/** The host of a `ClusterBus` and its rules. */
export function socketHost({ secret, announceHost }: Endpoint): SocketHost {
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
    random: { uint32: () => randomInt(2 ** 32), below: (limit) => randomInt(limit) },
    resolve: (host, done) =>
      lookup(host, { family, all: true }, (error, found) =>
        done(error ? [] : found.flatMap(({ address }) => normalizeIp(address) ?? [])),
      ),
  };
}

/** Throws a `ListenError`. */
export function listen({ host, port, secret }: Endpoint, accept: Accept): Listener {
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
