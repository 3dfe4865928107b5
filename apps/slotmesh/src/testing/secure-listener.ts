// TLS for the ports of a test, with an authority of their own. It is loaded only for the option `tls`.

import type { Socket } from 'node:net';
import { createServer } from 'node:tls';
import { CertificateAuthority } from '@slotmesh/certificates';
import type { TestTls } from './api.ts';

/** TLS for any number of gateways. It ends there: the servers behind them see plain connections. */
export interface Security {
  readonly tls: TestTls;
  readonly identity: { readonly cert: string; readonly key: string };
  /** Returns a function that takes a socket through its handshake. */
  handshaker(secured: (socket: Socket) => void): (socket: Socket) => void;
}

export function createSecurity(): Security {
  const authority = CertificateAuthority.create('slotmesh test authority');
  const identity = authority.issue({ name: 'server', hosts: ['127.0.0.1', 'localhost'] });
  return {
    tls: { ca: authority.cert },
    identity,
    handshaker(secured) {
      const server = createServer(identity, secured);
      server.on('tlsClientError', (_error, socket) => socket.destroy());
      return (socket: Socket) => server.emit('connection', socket);
    },
  };
}
