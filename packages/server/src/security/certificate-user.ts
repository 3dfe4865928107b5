// `tls-auth-clients-user`: which names in a client's certificate are tried as names of users.

import { latin1 } from '@slotmesh/resp';
import type { Config } from '../config/config.ts';
import type { TlsPeer } from '../runtime/host.ts';

/** In the order of the certificate. Like all names of users, they have one character per byte of their UTF-8 form. */
export function userNamesOf(peer: TlsPeer, config: Config): string[] {
  const field = config.text('tls-auth-clients-user');
  if (field === 'off') return [];
  const names =
    field === 'URI' ? peer.uris : peer.commonName === undefined ? [] : [peer.commonName];
  return names.map((name) => latin1(new TextEncoder().encode(name)));
}
