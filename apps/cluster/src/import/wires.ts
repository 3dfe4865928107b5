// The sockets and the clock of an import.

import { type ConnectionError, ServerConnection, type TlsClient } from '@slotmesh/connect';
import type { ImportAccess, ImportHost, Wire } from '@slotmesh/operator/internal';
import { loginCommands } from '@slotmesh/resp';
import { type NodeAddress, NoReply } from '@slotmesh/slot-migration';

export const TIME: ImportHost['time'] = {
  monotonicMs: () => performance.now(),
  after(delayMs, task) {
    const timer = setTimeout(task, delayMs);
    return { cancel: () => clearTimeout(timer) };
  },
};

export interface Side {
  readonly address: NodeAddress;
  readonly credentials?: { readonly user?: string; readonly password: string } | undefined;
  readonly tls?: TlsClient | undefined;
}

export function accessTo({ address, credentials, tls }: Side): ImportAccess {
  return {
    address,
    open(to, timeoutMs, done) {
      ServerConnection.open(to, loginCommands(credentials ?? {}), timeoutMs, tls).then(
        (connection) => done(wireOf(connection)),
        ({ reply, message }: ConnectionError) => done(reply ?? new NoReply(message)),
      );
    },
  };
}

function wireOf(connection: ServerConnection): Wire {
  return {
    get isOpen() {
      return connection.isOpen;
    },
    send: (commands) => connection.send(commands),
    read(timeoutMs, done) {
      connection
        .receiveBytes(timeoutMs)
        .then(done, ({ message }: Error) => done(new NoReply(message)));
    },
    close: () => connection.close(),
  };
}
