// The certificates or the shared secret of a local cluster, and how its programs are told of them.

import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import type { CertificateFiles } from '@slotmesh/certificates';
import type { TlsSettings } from '@slotmesh/connect';
import { replaceFileSync } from '@slotmesh/io';
import type { ProxySettings } from '@slotmesh/proxy';
import type { ClusterShape, DataDirectory } from './data-directory.ts';

const SECRET_BYTES = 32;

export interface Protection {
  /** The directives with which a node listens on a port. */
  nodeArguments(port: number): string[];
  readonly proxySettings: Partial<ProxySettings>;
  /** For the connections of the launcher and its dashboard. */
  readonly ofClient: { readonly tls?: TlsSettings };
  /** What a user has to know. `shown` makes a path short. */
  describe(shown: (path: string) => string): { readonly flags: string; readonly note: string };
}

const OPEN: Protection = {
  nodeArguments: (port) => ['--port', String(port)],
  proxySettings: {},
  ofClient: {},
  describe: () => ({ flags: '', note: '' }),
};

/** Makes the files that are missing. The servers' certificate is valid for loopback and `hosts`. */
export async function protect(
  shape: ClusterShape,
  directory: DataDirectory,
  hosts: readonly string[],
): Promise<Protection> {
  if (shape.secret) return withSecret(directory.secretFile);
  if (!shape.tls) return OPEN;
  const { ensureCertificates } = await import('@slotmesh/certificates');
  return withCertificates(ensureCertificates(directory.tlsFolder, hosts));
}

function withSecret(path: string): Protection {
  const secret = `${randomBytes(SECRET_BYTES).toString('base64url')}\n`;
  if (!existsSync(path)) replaceFileSync(path, Buffer.from(secret), { mode: 0o600 });
  return {
    ...OPEN,
    nodeArguments: (port) => [...OPEN.nodeArguments(port), '--slotmesh-secret-file', path],
    describe: (shown) => ({
      flags: '',
      note: `Another node needs --slotmesh-secret-file ${shown(path)}, and slotmesh backup needs it as --secret-file.\n`,
    }),
  };
}

/** Clients may come without a certificate: most applications have none. */
function withCertificates(files: CertificateFiles): Protection {
  const { ca, serverCert, serverKey, clientCert, clientKey } = files;
  return {
    nodeArguments: (port) => [
      ...['--port', '0', '--tls-port', String(port), '--tls-auth-clients', 'optional'],
      ...['--tls-cluster', 'yes', '--tls-replication', 'yes', '--tls-ca-cert-file', ca],
      ...['--tls-cert-file', serverCert, '--tls-key-file', serverKey],
    ],
    proxySettings: {
      ...{ tlsCertFile: serverCert, tlsKeyFile: serverKey, tlsCaCertFile: ca },
      ...{ tlsAuthClients: 'optional', nodeTls: true, nodeCacert: ca },
    },
    ofClient: { tls: { caFile: ca } },
    describe: (shown) => ({
      flags: ` --tls --cacert ${shown(ca)}`,
      note:
        `Applications trust ${shown(ca)}, and use rediss:// URLs.\n` +
        `A client certificate is optional: --cert ${shown(clientCert)} --key ${shown(clientKey)}\n`,
    }),
  };
}
