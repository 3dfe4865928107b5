// The functions that open sockets, with their older forms, which take a `TurnEnd`.

import type { Socket } from 'node:net';
import { Connection, type ConnectionHandler, type Target } from '../connection.ts';
import * as current from '../listener.ts';
import {
  type BufferedAccept,
  BufferedConnection,
  type BufferedHandler,
} from './buffered-connection.ts';
import type { TurnEnd } from './turn.ts';

type Accepting = [accept: current.Accept] | [turnEnd: TurnEnd, accept: BufferedAccept];
type OpeningHandler = BufferedHandler & { onConnected(): void };

function acceptOf(rest: Accepting): current.Accept {
  return rest.length === 1 ? rest[0] : BufferedConnection.acceptor(...rest);
}

/** Listens on a TCP address; it is open when this returns. Throws a `ListenError`. */
export function listenTcp(
  options: current.TcpListenOptions,
  accept: current.Accept,
): current.Listener;
/** @deprecated Leave out `turnEnd`. */
export function listenTcp(
  options: current.TcpListenOptions,
  turnEnd: TurnEnd,
  accept: BufferedAccept,
): Promise<current.Listener>;
export function listenTcp(
  options: current.TcpListenOptions,
  ...rest: Accepting
): current.Listener | Promise<current.Listener> {
  const listen = () => current.listenTcp(options, acceptOf(rest));
  return rest.length === 1 ? listen() : new Promise((resolve) => resolve(listen()));
}

/** Listens on a unix socket, and replaces a stale socket file. Rejects with a `ListenError`. */
export function listenUnix(
  options: current.UnixListenOptions,
  accept: current.Accept,
): Promise<current.Listener>;
/** @deprecated Leave out `turnEnd`. */
export function listenUnix(
  options: current.UnixListenOptions,
  turnEnd: TurnEnd,
  accept: BufferedAccept,
): Promise<current.Listener>;
export function listenUnix(
  options: current.UnixListenOptions,
  ...rest: Accepting
): Promise<current.Listener> {
  return current.listenUnix(options, acceptOf(rest));
}

/** One open socket. Its handler gets what arrives, and learns once why the connection ended. */
export class PublicConnection extends Connection {
  /** The instances are those of the base class. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    return value instanceof Connection || value instanceof BufferedConnection;
  }

  /** Takes over a socket that a server has accepted and paused. */
  static override accepted(raw: Socket, handlerOf: current.Accept): Connection;
  /** @deprecated Leave out `turnEnd`. */
  static override accepted(
    raw: Socket,
    turnEnd: TurnEnd,
    handlerOf: BufferedAccept,
  ): BufferedConnection;
  static override accepted(raw: Socket, ...rest: Accepting): Connection | BufferedConnection {
    return rest.length === 1
      ? Connection.accepted(raw, ...rest)
      : BufferedConnection.accepted(raw, ...rest);
  }

  /** Opens a connection. What is written before it is open is sent then. */
  static override open(target: Target, handler: ConnectionHandler): Connection;
  /** @deprecated Leave out `turnEnd`, and rename `onConnected` to `onOpened`. */
  static override open(
    target: Target,
    turnEnd: TurnEnd,
    handler: OpeningHandler,
  ): BufferedConnection;
  static override open(
    target: Target,
    ...rest: [ConnectionHandler] | [TurnEnd, OpeningHandler]
  ): Connection | BufferedConnection {
    return rest.length === 1
      ? Connection.open(target, ...rest)
      : BufferedConnection.open(target, ...rest);
  }
}
