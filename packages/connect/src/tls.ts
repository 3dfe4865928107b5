// How a program encrypts its connections to the nodes, and checks who answers.
//
// Nodes announce IP addresses, and certificates mostly have host names. So the certificate of a node may name its own host, or any host that the
// user has named. One certificate for the whole cluster then works like one for each address.

import { CONF_FILE_BYTES_MAX, decodeText, statementsOf } from '@slotmesh/conf-file';
import { errorCode, readSmallFile, readTlsFiles, TlsClient, TlsError } from '@slotmesh/io';
import type { Address } from './address.ts';
import { OptionError } from './errors.ts';
import type { FlagValues } from './flags.ts';
import { renewed } from './renewal.ts';

/** TLS for the connections to a cluster. Files are in the PEM format. `{}` trusts the public authorities. */
export interface TlsSettings {
  /** The authorities that the servers' certificates must come from. */
  readonly caFile?: string;
  readonly caDir?: string;
  /** The client's own certificate. */
  readonly certFile?: string;
  readonly keyFile?: string;
  /** Sent to every server (SNI), and checked in place of its host. */
  readonly serverName?: string;
  /** `name`, the default, checks the authority and the name; `chain` only the authority. */
  readonly verify?: 'name' | 'chain' | 'none';
  /** OpenSSL's lists for TLS 1.2 and TLS 1.3. */
  readonly ciphers?: string;
  readonly ciphersuites?: string;
  /** The `slotmesh-secret-file` of the nodes. It replaces all other settings, and works on their plain ports. */
  readonly secretFile?: string;
}

type Text = { readonly type: 'string' };
type Switch = { readonly type: 'boolean' };
const TEXT: Text = { type: 'string' };
const SWITCH: Switch = { type: 'boolean' };

export const TLS_FLAGS: Readonly<
  Record<'tls' | 'insecure' | 'any-name', Switch> &
    Record<'cacert' | 'cacertdir' | 'cert' | 'key' | 'sni', Text> &
    Record<'tls-ciphers' | 'tls-ciphersuites' | 'secret-file', Text>
> = {
  ...{ tls: SWITCH, insecure: SWITCH, 'any-name': SWITCH },
  ...{ cacert: TEXT, cacertdir: TEXT, cert: TEXT, key: TEXT, sni: TEXT },
  ...{ 'tls-ciphers': TEXT, 'tls-ciphersuites': TEXT, 'secret-file': TEXT },
};

const SETTING_OF_FLAG = {
  cacert: 'caFile',
  cacertdir: 'caDir',
  cert: 'certFile',
  key: 'keyFile',
  sni: 'serverName',
  'tls-ciphers': 'ciphers',
  'tls-ciphersuites': 'ciphersuites',
  'secret-file': 'secretFile',
} as const;

/** Undefined: no TLS. `hasTlsUrl`: a URL has the scheme `rediss`. @throws OptionError */
export function tlsOfFlags(
  values: FlagValues<typeof TLS_FLAGS>,
  hasTlsUrl: boolean,
): TlsSettings | undefined {
  const given = Object.entries(values).filter(([name]) => Object.hasOwn(TLS_FLAGS, name));
  // An unset variable of the shell must not make the program trust the public authorities.
  const [empty] = given.find(([, value]) => value === '') ?? [];
  if (empty !== undefined) throw new OptionError(`--${empty} is empty`);
  if (values['secret-file'] !== undefined) {
    if (given.length > 1 || hasTlsUrl) throw new OptionError('give either --secret-file or TLS');
  } else if (!values.tls && !hasTlsUrl) {
    if (given.length === 0) return undefined;
    throw new OptionError(`--${given[0][0]} needs --tls, or a rediss:// URL`);
  }
  const texts = Object.entries(SETTING_OF_FLAG)
    .map(([flag, setting]) => [setting, values[flag as keyof typeof SETTING_OF_FLAG]])
    .filter(([, value]) => value !== undefined);
  const verify = values.insecure ? 'none' : values['any-name'] ? 'chain' : undefined;
  return { ...Object.fromEntries(texts), ...(verify && { verify }) };
}

/**
 * Reads the files, now and when they have changed, for `ServerConnection.open` and `openSocket`. `named` are the servers that the user has named. Undefined: no TLS.
 * @throws OptionError
 */
export function createTlsClient(
  settings: TlsSettings | undefined,
  named: readonly Address[],
): TlsClient | undefined {
  if (settings === undefined) return undefined;
  if (named.some(({ port }) => port === 0)) {
    throw new OptionError('a unix socket has no TLS: give a host and a port');
  }
  const { secretFile, caFile, caDir, certFile, keyFile } = settings;
  const paths = [secretFile, caFile, caDir, certFile, keyFile];
  const current = renewed(paths, () => readClient(settings, named));
  const first = current();
  return first && TlsClient.following(() => current() ?? first);
}

function readClient(settings: TlsSettings, named: readonly Address[]): TlsClient | undefined {
  const { secretFile, serverName, verify = 'name' } = settings;
  try {
    if (secretFile !== undefined) return clientWithSecret(secretFile);
    return TlsClient.withCertificates(readTlsFiles(settings), {
      ...settings,
      verify,
      ...(serverName ? { servername: serverName } : { otherNames: named.map(({ host }) => host) }),
    });
  } catch (error) {
    throw error instanceof TlsError ? new OptionError(error.message) : error;
  }
}

/** As for a node, the first line counts, and `none` means a plain connection. */
function clientWithSecret(path: string): TlsClient | undefined {
  let secret: string | undefined;
  try {
    const [first] = statementsOf(decodeText(readSmallFile(path, CONF_FILE_BYTES_MAX)));
    secret = first?.text;
  } catch (error) {
    throw new OptionError(`cannot read ${path}: ${errorCode(error)}`);
  }
  if (secret === undefined) throw new OptionError(`${path} has no secret`);
  return secret === 'none' ? undefined : TlsClient.withSecret(secret);
}
