// The flags of `slotmesh import`. The source has a login and TLS of its own, so that no password goes to the wrong side.

import { createTlsClient, type FlagValues, readDestination } from '@slotmesh/connect';
import type { ImportCommand } from '@slotmesh/operator/internal';
import { UsageError } from '../errors.ts';
import { importFile } from './files.ts';
import { accessTo, type Side } from './wires.ts';

type Texts = 'user' | 'pass-file' | 'cacert' | 'cert' | 'key' | 'sni' | 'secret-file';
type Switches = 'cut-over' | 'abort' | 'writes-stopped' | `from-${'tls' | 'any-name' | 'insecure'}`;

const TEXT = { type: 'string' } as const;
const SWITCH = { type: 'boolean' } as const;

export const IMPORT_FLAGS: Readonly<
  Record<`from-${Texts}` | 'stop-limit' | 'sentinel-name', { readonly type: 'string' }> &
    Record<Switches, { readonly type: 'boolean' }>
> = {
  ...{ 'stop-limit': TEXT, 'writes-stopped': SWITCH, 'sentinel-name': TEXT },
  ...{ 'cut-over': SWITCH, abort: SWITCH, 'from-user': TEXT, 'from-pass-file': TEXT },
  ...{ 'from-tls': SWITCH, 'from-any-name': SWITCH, 'from-insecure': SWITCH, 'from-sni': TEXT },
  ...{ 'from-cacert': TEXT, 'from-cert': TEXT, 'from-key': TEXT, 'from-secret-file': TEXT },
};

const PREFIX = 'from-';
/** A URL, or a host with a port. */
const SERVER = /^[a-z][a-z\d+.-]*:\/\/|^[^/\\]+:\d+$/i;

/** @throws UsageError */
export function readImport(
  values: FlagValues<typeof IMPORT_FLAGS> & { readonly from?: string | undefined },
  environment: NodeJS.ProcessEnv,
): ImportCommand {
  const { from, 'cut-over': cutsOver = false, abort: aborts = false } = values;
  if (aborts && cutsOver) throw new UsageError('give either --cut-over or --abort');
  if (from === '' || (from === undefined && !aborts)) {
    throw new UsageError('import needs --from with the URL of a server, or an RDB file');
  }
  const { 'stop-limit': seconds = '2' } = values;
  if (!/^\d{1,4}(\.\d+)?$/.test(seconds) || Number(seconds) === 0) {
    throw new UsageError(`--stop-limit must be a number of seconds above 0, not ${seconds}`);
  }
  // An env file keeps blanks and quotes.
  const server = from?.trim().replace(/^(["'])(.*)\1$/s, '$2') ?? '';
  const isLive = SERVER.test(server);
  if (values['stop-limit'] !== undefined && !(cutsOver && isLive)) {
    throw new UsageError('--stop-limit needs --cut-over, and a server in --from');
  }
  const { 'writes-stopped': writesStopped = false, 'sentinel-name': name } = values;
  if (writesStopped && !(cutsOver && isLive && values['stop-limit'] === undefined)) {
    throw new UsageError(
      '--writes-stopped needs --cut-over and a server in --from, and takes no --stop-limit',
    );
  }
  if (name !== undefined && !isLive)
    throw new UsageError('--sentinel-name needs a server in --from');
  const command = { name: 'import', cutsOver, aborts, stopMsMax: 1000 * Number(seconds) } as const;
  const flags = Object.entries(values).filter(([name]) => name.startsWith(PREFIX));
  if (!isLive) {
    if (flags.length > 0) throw new UsageError(`--${flags[0][0]} needs a server in --from`);
    return { ...command, from: from === undefined ? from : importFile(from) };
  }
  try {
    const own = Object.fromEntries(
      flags.map(([name, value]) => [name.slice(PREFIX.length), value]),
    );
    const password = { REDISCLI_AUTH: environment.SLOTMESH_FROM_AUTH };
    const side = sideOf(own, server, password);
    const secret = environment.SLOTMESH_SENTINEL_AUTH?.replace(/\r?\n$|\r$/, '');
    const access = accessTo(
      { ...side, credentials: secret ? { password: secret } : undefined },
      forSource,
    );
    return {
      ...command,
      from: { ...accessTo(side, forSource), cliFlags: cliFlagsOf(side, own) },
      writesStopped,
      sentinel: { name, access },
    };
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    throw new UsageError(`--from: ${forSource(error.message)}`);
  }
}

/** Those of redis-cli for the same login and TLS. It asks for the password. */
function cliFlagsOf({ credentials, tls }: Side, flags: Record<string, unknown>): string[] {
  const texts = { ...flags, user: credentials?.user } as Record<string, string | undefined>;
  return [
    ...['user', 'cacert', 'cert', 'key', 'sni'].flatMap((name) =>
      texts[name] ? [`--${name}`, texts[name]] : [],
    ),
    ...(credentials ? ['--askpass'] : []),
    ...(tls ? ['--tls'] : []),
    ...(flags.insecure ? ['--insecure'] : []),
  ];
}

/** Replaces the cluster's flags and variable in a message by those of the source. */
function forSource(message: string): string {
  return message
    .replace(
      'REDISCLI_AUTH, with --pass-file or with --pass',
      'SLOTMESH_FROM_AUTH or with --pass-file',
    )
    .replace('(--user)', "$&. A Sentinel's own password goes into SLOTMESH_SENTINEL_AUTH")
    .replace(/--pass$/, '--pass-file')
    .replaceAll(/(?<![\w/])--(?=[a-z])/g, `--${PREFIX}`);
}

function sideOf(
  flags: Parameters<typeof readDestination>[0],
  from: string,
  environment: NodeJS.ProcessEnv,
): Side {
  const { addresses, login, tls } = readDestination(flags, [from], environment);
  const { user, password, database } = login;
  if (database) throw new UsageError('an import takes all databases: leave out the number');
  const hasLogin = password !== undefined && (password !== '' || user !== undefined);
  return {
    address: addresses[0],
    credentials: hasLogin ? { password, ...(user !== undefined && { user }) } : undefined,
    tls: createTlsClient(tls, addresses),
  };
}
