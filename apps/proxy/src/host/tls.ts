// TLS on both sides of a proxy. The first process reads the files, at the start and when they change, and gives their contents to the workers. So
// all of them use the same certificates, also one that starts while a file is being replaced.

import {
  readTlsFiles,
  type TlsCiphers,
  TlsClient,
  TlsError,
  type TlsMaterial,
  type TlsPeer,
  TlsServer,
} from '@slotmesh/io';
import { type ProxySettings, SettingsError } from '../settings/settings.ts';

/** What the files of the settings contain. A side without TLS has nothing. */
export interface TlsMaterials {
  readonly forClients: TlsMaterial | undefined;
  readonly forNodes: TlsMaterial | undefined;
}

/** What one process makes of them. */
export interface TlsSides {
  readonly server: TlsServer | undefined;
  readonly client: TlsClient | undefined;
}

const CLIENT_CERTIFICATES = { yes: 'required', optional: 'optional', no: 'none' } as const;

/** Reads the files, and checks that OpenSSL accepts them with the settings. @throws SettingsError */
export function loadTls(settings: ProxySettings): TlsMaterials {
  const { tlsCertFile = '', tlsKeyFile = '', tlsKeyFilePass = '' } = settings;
  const { tlsCaCertFile = '', tlsCaCertDir = '' } = settings;
  const { nodeCert = '', nodeKey = '', nodeCacert = '', nodeCacertdir = '' } = settings;
  const own = { certFile: tlsCertFile, keyFile: tlsKeyFile, passphrase: tlsKeyFilePass };
  const ofClients = { ...own, caFile: tlsCaCertFile, caDir: tlsCaCertDir };
  const ofNodes = {
    certFile: nodeCert,
    keyFile: nodeKey,
    caFile: nodeCacert,
    caDir: nodeCacertdir,
  };
  if (settings.nodeTls && settings.cluster.some(({ port }) => port === 0)) {
    throw new SettingsError('a unix socket has no TLS: give a host and a port');
  }
  try {
    const materials = {
      forClients: settings.tlsPort === undefined ? undefined : readTlsFiles(ofClients),
      forNodes: settings.nodeTls ? readTlsFiles(ofNodes) : undefined,
    };
    tlsSidesOf(materials, settings);
    return materials;
  } catch (error) {
    throw error instanceof TlsError ? new SettingsError(`TLS: ${error.message}`) : error;
  }
}

export function tlsSidesOf(
  { forClients, forNodes }: TlsMaterials,
  settings: ProxySettings,
): TlsSides {
  const { tlsAuthClients = 'yes', nodeVerify = 'name', nodeSni, cluster } = settings;
  const ciphers: TlsCiphers = {
    protocols: settings.tlsProtocols ?? '',
    ciphers: settings.tlsCiphers ?? '',
    ciphersuites: settings.tlsCiphersuites ?? '',
  };
  const clientCertificates = CLIENT_CERTIFICATES[tlsAuthClients];
  const names = nodeSni ? { servername: nodeSni } : { otherNames: cluster.map(({ host }) => host) };
  return {
    server:
      forClients && TlsServer.withCertificates(forClients, { ...ciphers, clientCertificates }),
    client:
      forNodes &&
      TlsClient.withCertificates(forNodes, { ...ciphers, ...names, verify: nodeVerify }),
  };
}

/** The names in a client's certificate that may be users. */
export function usersOf(
  peer: TlsPeer | undefined,
  { tlsAuthClientsUser }: ProxySettings,
): readonly string[] {
  if (tlsAuthClientsUser === 'URI') return peer?.uris ?? [];
  return tlsAuthClientsUser === 'CN' && peer?.commonName ? [peer.commonName] : [];
}
