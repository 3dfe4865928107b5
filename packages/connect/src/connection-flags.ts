// The flags of redis-cli that say where to connect and how to log in.

import type { Login } from '@slotmesh/resp';
import {
  type Address,
  DEFAULT_PORT,
  type Endpoint,
  parseDatabase,
  parseEndpoint,
  parseHost,
  parsePort,
} from './address.ts';
import { OptionError } from './errors.ts';
import type { FlagValues } from './flags.ts';
import { readPasswordFile } from './password-file.ts';
import { renewed } from './renewal.ts';
import { TLS_FLAGS, type TlsSettings, tlsOfFlags } from './tls.ts';

type Text<Short = never> = [Short] extends [never]
  ? { readonly type: 'string' }
  : { readonly type: 'string'; readonly short: Short };

/** For `parseFlags`, beside the program's own flags. */
export const CONNECTION_FLAGS: {
  readonly host: Text<'h'>;
  readonly port: Text<'p'>;
  readonly socket: Text<'s'>;
  readonly uri: Text<'u'>;
  readonly db: Text<'n'>;
  readonly user: Text;
  readonly pass: Text<'a'>;
  readonly password: Text;
  readonly 'pass-file': Text;
  readonly c: { readonly type: 'boolean'; readonly short: 'c' };
  readonly 'no-auth-warning': { readonly type: 'boolean' };
} & typeof TLS_FLAGS = {
  ...TLS_FLAGS,
  host: { type: 'string', short: 'h' },
  port: { type: 'string', short: 'p' },
  socket: { type: 'string', short: 's' },
  uri: { type: 'string', short: 'u' },
  db: { type: 'string', short: 'n' },
  user: { type: 'string' },
  pass: { type: 'string', short: 'a' },
  password: { type: 'string' },
  'pass-file': { type: 'string' },
  // Our programs always follow redirections, and never warn of a password on the command line.
  c: { type: 'boolean', short: 'c' },
  'no-auth-warning': { type: 'boolean' },
};

/** The lines of `--help` for {@link CONNECTION_FLAGS}, but for `-n`, which only some programs can use. */
export const CONNECTION_HELP: string = `  -h, --host HOST        the server (127.0.0.1)
  -p, --port PORT        its port (6379)
  -s PATH                its unix socket
  -u URL                 redis://[[USER]:PASSWORD@]HOST[:PORT][/DATABASE], or rediss:// for TLS
  --user NAME            user; needs a password
  -a, --pass PASSWORD    password, which ps shows; better in REDISCLI_AUTH or in a file
  --pass-file PATH       file with the password
  -c, --no-auth-warning  accepted as by redis-cli; both are always on
  --tls                  use TLS, and check the authority and the name of each server's certificate
  --cacert PATH          the authorities to trust (the public ones); --cacertdir for a folder
  --cert PATH            own certificate, with --key PATH
  --sni NAME             the name in the certificates of all nodes
  --any-name             check only the authority, as redis-cli does
  --insecure             check nothing
  --tls-ciphers LIST     for TLS 1.2; --tls-ciphersuites for TLS 1.3
  --secret-file PATH     the slotmesh-secret-file of the nodes, in place of --tls
`;

/** The servers that a command line names, and the one login for all of them. */
export interface Destination {
  /** That of the flags first. Empty if the command line names none. */
  readonly addresses: readonly Address[];
  /** Its password follows `--pass-file`, when that file changes. */
  readonly login: Login;
  /** For `createTlsClient`. Missing: no TLS. One `rediss://` URL turns it on for all servers. */
  readonly tls?: TlsSettings;
}

/**
 * Combines the flags with the addresses or URLs among the other words. A flag overrides its part of a URL, and both override the
 * password in `REDISCLI_AUTH` or `VALKEYCLI_AUTH`.
 * @throws OptionError
 */
export function readDestination(
  values: FlagValues<typeof CONNECTION_FLAGS>,
  words: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): Destination {
  const uri = values.uri === undefined ? null : parseEndpoint(values.uri);
  const others = words.map(parseEndpoint);
  const endpoints = uri === null ? others : [uri, ...others];
  const first = addressOfFlags(values, uri?.address ?? null);
  const user = values.user ?? common(endpoints, 'user');
  const ofFlags = renewed([values['pass-file']], () => passwordOfFlags(values));
  const password =
    ofFlags() ??
    (common(endpoints, 'password') ||
      environment.REDISCLI_AUTH ||
      environment.VALKEYCLI_AUTH ||
      // `redis://user:@host` is a user without a password.
      common(endpoints, 'password'));
  if (user !== undefined && password === undefined) throw new OptionError('--user needs --pass');
  const database =
    values.db === undefined ? common(endpoints, 'database') : parseDatabase(values.db);
  const tls = tlsOfFlags(
    values,
    endpoints.some((one) => one.tls),
  );
  return {
    ...(tls && { tls }),
    addresses: [...(first === null ? [] : [first]), ...others.map(({ address }) => address)],
    login: {
      user,
      get password() {
        return ofFlags() ?? password;
      },
      database,
    },
  };
}

function addressOfFlags(
  { host, port, socket }: FlagValues<typeof CONNECTION_FLAGS>,
  ofUri: Address | null,
): Address | null {
  if (socket === '') throw new OptionError('-s needs the path of a unix socket');
  if (socket !== undefined) return { host: socket, port: 0 };
  if (host === undefined && port === undefined) return ofUri;
  const base = ofUri?.port ? ofUri : { host: '127.0.0.1', port: DEFAULT_PORT };
  if (host !== undefined && /:\/\/|^[^:]+:\d+$/.test(host)) {
    throw new OptionError('-h takes a host alone: give the port with -p, or a URL with -u');
  }
  return {
    host: host === undefined ? base.host : parseHost(host),
    port: port === undefined ? base.port : parsePort(port),
  };
}

function passwordOfFlags(values: FlagValues<typeof CONNECTION_FLAGS>): string | undefined {
  const { pass = values.password, 'pass-file': path } = values;
  if (path === undefined) return pass;
  if (pass !== undefined) throw new OptionError('give either --pass or --pass-file');
  return readPasswordFile(path);
}

/** The value that all URLs agree on, of those that have one. */
function common<K extends 'user' | 'password' | 'database'>(
  endpoints: readonly Endpoint[],
  part: K,
): Endpoint[K] | undefined {
  const given = new Set(endpoints.map((one) => one[part]).filter((one) => one !== undefined));
  if (given.size > 1)
    throw new OptionError(`the URLs differ in their ${part}: all nodes need the same`);
  return [...given][0];
}
