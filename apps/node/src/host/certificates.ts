// The TLS contexts of a node, from its `tls-*` directives. All of them are replaced together, or none.

import { X509Certificate } from 'node:crypto';
import { resolve } from 'node:path';
import {
  readTlsFiles,
  TlsClient,
  TlsError,
  type TlsMaterial,
  type TlsServerOptions,
} from '@slotmesh/io';
import type { CertificateLoad, Config, HostCertificates } from '@slotmesh/server';
import type { DirectiveName } from '../config/config.ts';
import { type PortSecurity, tlsServerOf } from './socket-acceptor.ts';

type Facts = ReturnType<HostCertificates['facts']>;

const CLIENT_CERTIFICATES: ReadonlyMap<string, TlsServerOptions['clientCertificates']> = new Map([
  ['yes', 'required'],
  ['optional', 'optional'],
  ['no', 'none'],
] as const);

/** Everything that the contexts depend on. */
interface Settings {
  readonly server: TlsMaterial;
  /** Null: the node presents the server's certificate on its own links too. */
  readonly client: TlsMaterial | null;
  readonly options: TlsServerOptions;
  readonly peerNames: readonly string[];
  readonly hasNodeLinks: boolean;
}

interface Contexts {
  readonly clients: PortSecurity;
  /** The bus has a context of its own, so that a session of the client port cannot be resumed there. */
  readonly bus?: PortSecurity;
  readonly outgoing?: TlsClient;
}

export class NodeCertificates implements HostCertificates {
  readonly #config: Config;
  #loaded: { settings: string; contexts: Contexts; facts: Facts } | null = null;

  constructor(config: Config) {
    this.#config = config;
  }

  /** The server asks only for connections whose context it has loaded. */
  context<Name extends keyof Contexts>(name: Name): NonNullable<Contexts[Name]> {
    const context = this.#loaded?.contexts[name];
    if (context === undefined) throw new Error(`no TLS context for ${name}`);
    return context;
  }

  load(): CertificateLoad {
    try {
      const settings = this.#read();
      const text = JSON.stringify(settings);
      if (text === this.#loaded?.settings) return { kind: 'unchanged' };
      this.#loaded = { settings: text, contexts: contextsOf(settings), facts: factsOf(settings) };
      return { kind: 'loaded' };
    } catch (error) {
      if (!(error instanceof TlsError)) throw error;
      return { kind: 'failed', reason: error.message };
    }
  }

  facts(): Facts {
    return this.#loaded?.facts ?? {};
  }

  #read(): Settings {
    const config = this.#config;
    const path = (name: DirectiveName) =>
      config.text(name) && resolve(config.text('dir'), config.text(name));
    const server = readTlsFiles({
      certFile: path('tls-cert-file'),
      keyFile: path('tls-key-file'),
      passphrase: config.text('tls-key-file-pass'),
      caFile: path('tls-ca-cert-file'),
      caDir: path('tls-ca-cert-dir'),
      dhParamsFile: path('tls-dh-params-file'),
    });
    const client = readTlsFiles({
      certFile: path('tls-client-cert-file'),
      keyFile: path('tls-client-key-file'),
      passphrase: config.text('tls-client-key-file-pass'),
    });
    const hasNodeLinks = config.isOn('tls-cluster') || config.isOn('tls-replication');
    const clientCertificates =
      CLIENT_CERTIFICATES.get(config.text('tls-auth-clients')) ?? 'required';
    if (server.cert === undefined) throw new TlsError('tls-cert-file and tls-key-file are not set');
    if (server.ca === undefined && (hasNodeLinks || clientCertificates !== 'none')) {
      throw new TlsError(
        'tls-cluster, tls-replication and tls-auth-clients need tls-ca-cert-file or tls-ca-cert-dir',
      );
    }
    const resumes = config.isOn('tls-session-caching');
    return {
      server,
      client: client.cert === undefined ? null : { ...server, ...client },
      options: {
        clientCertificates,
        protocols: config.text('tls-protocols'),
        ciphers: config.text('tls-ciphers'),
        ciphersuites: config.text('tls-ciphersuites'),
        prefersOwnCiphers: config.isOn('tls-prefer-server-ciphers'),
        sessionTimeoutS: resumes ? config.number('tls-session-cache-timeout') : 0,
      },
      peerNames: config.words('tls-expected-peer-name').filter(Boolean),
      hasNodeLinks,
    };
  }
}

function contextsOf({ server, client, options, peerNames, hasNodeLinks }: Settings): Contexts {
  const clients = checkedPort(server, options);
  if (!hasNodeLinks) return { clients };
  const ofNodes = { ...options, peerNames };
  return {
    clients,
    bus: checkedPort(server, {
      ...ofNodes,
      clientCertificates: 'required',
      sessionTimeoutS: 0,
    }),
    // Nodes are reached by their addresses, which their certificates need not name.
    outgoing: TlsClient.withCertificates(client ?? server, { ...ofNodes, verify: 'chain' }),
  };
}

/** Builds the context at once, so that wrong settings are refused. */
function checkedPort(material: TlsMaterial, options: TlsServerOptions): PortSecurity {
  const security = { kind: 'certificates', material, options } as const;
  tlsServerOf(security);
  return security;
}

function factsOf({ server, client }: Settings): Facts {
  const of = (pem: string) => {
    const { serialNumber, validTo } = new X509Certificate(pem);
    return { serial: serialNumber, expiresAtMs: Date.parse(validTo) };
  };
  const [authority] = (server.ca ?? []).map(of).sort((a, b) => a.expiresAtMs - b.expiresAtMs);
  return {
    ...(server.cert !== undefined && { server: of(server.cert) }),
    ...(client?.cert !== undefined && { client: of(client.cert) }),
    ...(authority !== undefined && { authority }),
  };
}
