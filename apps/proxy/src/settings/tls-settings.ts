// The settings for TLS. Those for clients have the names of redis.conf. Those for the nodes begin with `node-`, and the flags of redis-cli
// stand for them.

import { readPasswordFile } from '@slotmesh/connect';
import { numberOf, oneOf, type Row, SettingsError } from './row.ts';

/** TLS between the clients and the proxy, and between the proxy and the nodes. Files are in the PEM format. */
export interface ProxyTlsSettings {
  /** Port for clients with TLS. 0 takes any free one. Without it there is none. */
  readonly tlsPort?: number;
  readonly tlsCertFile?: string;
  readonly tlsKeyFile?: string;
  /** For an encrypted key. */
  readonly tlsKeyFilePass?: string;
  /** The authorities that the certificates of clients must come from. */
  readonly tlsCaCertFile?: string;
  readonly tlsCaCertDir?: string;
  /** Whether clients need a certificate. Default: `yes`. */
  readonly tlsAuthClients?: 'yes' | 'no' | 'optional';
  /** The field of a client's certificate that names its user on the nodes. It needs `passLogin`. Default: `off`. */
  readonly tlsAuthClientsUser?: 'off' | 'CN' | 'URI';
  /** These three concern both sides. */
  readonly tlsProtocols?: string;
  readonly tlsCiphers?: string;
  readonly tlsCiphersuites?: string;
  /** Whether the connections to the nodes use TLS. */
  readonly nodeTls?: boolean;
  /** The authorities that the certificates of nodes must come from. Default: the public ones. */
  readonly nodeCacert?: string;
  readonly nodeCacertdir?: string;
  /** The certificate that the proxy shows to the nodes. */
  readonly nodeCert?: string;
  readonly nodeKey?: string;
  /** The name that every node's certificate must have. Default: the node's host, or one of `cluster`. */
  readonly nodeSni?: string;
  /** `name`, the default, checks the authority and the name of a node's certificate; `chain` only the authority. */
  readonly nodeVerify?: 'name' | 'chain' | 'none';
}

type Name = keyof ProxyTlsSettings;

const text = (name: string, key: Name, value: string, help: string): Row<ProxyTlsSettings> => ({
  ...{ name, value, help },
  read(given) {
    if (given === '') throw new SettingsError(`${name} is empty`);
    return { [key]: given };
  },
});

const word = (name: string, key: Name, words: string[], help: string): Row<ProxyTlsSettings> => ({
  ...{ name, help, value: words.join('|') },
  read: (given) => ({ [key]: oneOf(name, given, words) }),
});

export const TLS_ROWS: readonly Row<ProxyTlsSettings>[] = [
  {
    name: 'tls-port',
    value: 'N',
    help: 'port for clients with TLS; then there is a plain one only with --port',
    read: (given, name) => ({ tlsPort: numberOf(name, given, 0, 65_535) }),
  },
  text('tls-cert-file', 'tlsCertFile', 'PATH', 'certificate of that port'),
  text('tls-key-file', 'tlsKeyFile', 'PATH', 'its key'),
  text('tls-key-file-pass', 'tlsKeyFilePass', 'TEXT', 'passphrase of the key'),
  {
    name: 'tls-key-file-pass-file',
    value: 'PATH',
    help: 'file with that passphrase',
    read: (path) => ({ tlsKeyFilePass: readPasswordFile(path) }),
  },
  text('tls-ca-cert-file', 'tlsCaCertFile', 'PATH', 'authorities of the certificates of clients'),
  text('tls-ca-cert-dir', 'tlsCaCertDir', 'PATH', 'folder with more of them'),
  word(
    'tls-auth-clients',
    'tlsAuthClients',
    ['yes', 'no', 'optional'],
    'clients need a certificate (yes)',
  ),
  word(
    'tls-auth-clients-user',
    'tlsAuthClientsUser',
    ['off', 'CN', 'URI'],
    'its field that names a user of the nodes (off)',
  ),
  text('tls-protocols', 'tlsProtocols', 'LIST', 'TLSv1.2, TLSv1.3, or both (both)'),
  text('tls-ciphers', 'tlsCiphers', 'LIST', 'ciphers of TLS 1.2'),
  text('tls-ciphersuites', 'tlsCiphersuites', 'LIST', 'cipher suites of TLS 1.3'),
  {
    name: 'node-tls',
    value: 'yes|no',
    help: 'connect to the nodes with TLS (no); also --tls, or a rediss:// URL',
    read: (given, name) => ({ nodeTls: oneOf(name, given, ['yes', 'no']) === 'yes' }),
  },
  text(
    'node-cacert',
    'nodeCacert',
    'PATH',
    'authorities of the nodes (the public ones); also --cacert',
  ),
  text('node-cacertdir', 'nodeCacertdir', 'PATH', 'folder with more of them; also --cacertdir'),
  text('node-cert', 'nodeCert', 'PATH', 'certificate of the proxy for the nodes; also --cert'),
  text('node-key', 'nodeKey', 'PATH', 'its key; also --key'),
  text('node-sni', 'nodeSni', 'NAME', 'name in the certificates of all nodes; also --sni'),
  word(
    'node-verify',
    'nodeVerify',
    ['name', 'chain', 'none'],
    'check of the nodes (name); chain is --any-name, none is --insecure',
  ),
];

/** The flags of redis-cli that are other names of settings, with the value that a switch stands for. */
export const TLS_FLAG_ALIASES: ReadonlyMap<string, readonly [name: string, value?: string]> =
  new Map<string, [string, string?]>([
    ['tls', ['node-tls', 'yes']],
    ['insecure', ['node-verify', 'none']],
    ['any-name', ['node-verify', 'chain']],
    ...['cacert', 'cacertdir', 'cert', 'key', 'sni'].map((name): [string, [string]] => [
      name,
      [`node-${name}`],
    ]),
  ]);

/** All but the ports and the choice of TLS for the nodes can change while the proxy runs. */
export function isChangeableTls(name: string): boolean {
  return /^(tls(?!Port)|node(Cacert|Cert|Key|Sni|Verify))/.test(name);
}

/** Refuses settings that would have no effect, so that nothing seems protected that is not. @throws SettingsError */
export function checkTlsSettings(
  settings: ProxyTlsSettings & { readonly passLogin: boolean },
): void {
  const { tlsPort, nodeTls, tlsAuthClients, tlsAuthClientsUser = 'off', passLogin } = settings;
  const refuse = (pattern: RegExp, needed: string): void => {
    const name = Object.keys(settings).find((one) => pattern.test(one));
    const spelled = name?.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    if (spelled !== undefined) throw new SettingsError(`${spelled} needs ${needed}`);
  };
  if (tlsPort === undefined) refuse(/^tls(Cert|Key|Ca|Auth)/, 'tls-port');
  if (!nodeTls) refuse(/^node(Cacert|Cert|Key|Sni|Verify)/, '--tls, or a rediss:// URL');
  if (tlsPort === undefined && !nodeTls) refuse(/^tls(Protocols|Cipher)/, 'tls-port or --tls');
  if (tlsAuthClientsUser === 'off') return;
  if (tlsAuthClients === 'no') refuse(/^tlsAuthClientsUser/, 'tls-auth-clients yes or optional');
  // A client whose certificate names no user would have the rights of the proxy.
  if (!passLogin) refuse(/^tlsAuthClientsUser/, 'pass-login yes');
}
