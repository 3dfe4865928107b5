// Servers with a TLS port. They keep their plain port, by which tests control them.

import type { TestCertificates } from '../certificates.ts';
import { freeClusterPort } from '../ports.ts';
import type { Fleet, Reach } from './fleet.ts';
import type { ServerKind, ServerProcess } from './server-process.ts';

export type TlsServerProcess = ServerProcess & { readonly tlsPort: number };

/** For a cluster whose links all use certificates. */
export const TLS_LINKS: readonly string[] = ['--tls-cluster', 'yes', '--tls-replication', 'yes'];

export function startWithTls(
  fleet: Fleet,
  kinds: readonly ServerKind[],
  { serverFlags }: TestCertificates,
  args: readonly string[] = [],
): Promise<TlsServerProcess[]> {
  const start = async (kind: ServerKind): Promise<TlsServerProcess> => {
    const tlsPort = await freeClusterPort();
    const [server] = await fleet.start(
      [kind],
      ['--tls-port', `${tlsPort}`, ...serverFlags, ...args],
    );
    return Object.assign(server, { tlsPort });
  };
  return Promise.all(kinds.map(start));
}

/** How servers with `TLS_LINKS` meet. */
export const BY_TLS: Reach = { portsOf: (server) => [(server as TlsServerProcess).tlsPort] };
