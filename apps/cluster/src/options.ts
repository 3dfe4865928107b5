// The command line of `slotmesh-cluster`: the flags of each command, and how its words become a request.

import {
  type Address,
  CONNECTION_FLAGS,
  createTlsClient,
  type FlagValues,
  formatAddress,
  parseFlags,
  readDestination,
  type TlsClient,
  withoutPassword,
} from '@slotmesh/connect';
import { SlotRangeError, SlotSet } from '@slotmesh/crc16-slots';
import type { AdminCommand, HealthOptions, NodeName } from '@slotmesh/operator';
import type { ImportCommand } from '@slotmesh/operator/internal';
import type { Login } from '@slotmesh/resp';
import type { CoordinatorOptions } from '@slotmesh/slot-migration';
import { splitAddresses } from './address-list.ts';
import type { Schedule } from './backup-schedule.ts';
import { BackupSeries } from './backup-series.ts';
import { readConfig, type ShowConfig } from './config.ts';
import { UsageError } from './errors.ts';
import { IMPORT_FLAGS, readImport } from './import/options.ts';
import { resolveNodeName } from './node-name.ts';

/** `backup --keep`. */
export interface SeriesCommand {
  readonly name: 'backup-series';
  readonly series: BackupSeries;
  readonly keep: number;
  /** Null: one backup, now. */
  readonly schedule: Schedule | null;
}

export type ToolCommand =
  | SeriesCommand
  | AdminCommand
  | ImportCommand
  | ShowConfig
  | ({
      readonly name: 'check';
      readonly isPlacementStrict: boolean;
      readonly ignoresPreset?: boolean;
    } & HealthOptions)
  | {
      readonly name: 'call';
      readonly words: readonly string[];
      readonly only: 'primaries' | 'replicas' | null;
    };

const TEXT = { type: 'string' } as const;
const SWITCH = { type: 'boolean' } as const;
const FLAGS = {
  help: SWITCH,
  json: SWITCH,
  yes: SWITCH,
  'dry-run': SWITCH,
  'time-limit': TEXT,
  replicas: TEXT,
  shards: TEXT,
  'no-wait': SWITCH,
  replica: SWITCH,
  'replica-of': TEXT,
  force: SWITCH,
  takeover: SWITCH,
  durable: SWITCH,
  'single-shard': SWITCH,
  'ignore-hosts': SWITCH,
  'ignore-preset': SWITCH,
  'strict-placement': SWITCH,
  keep: { type: 'string', multiple: true },
  discard: { type: 'string', multiple: true },
  every: TEXT,
  'metrics-port': TEXT,
  bind: TEXT,
  only: TEXT,
  strategy: TEXT,
  weight: { type: 'string', multiple: true },
  threshold: TEXT,
  'slots-max': TEXT,
  'skip-empty': SWITCH,
  watch: SWITCH,
  interval: TEXT,
  'start-threshold': TEXT,
  from: TEXT,
  to: TEXT,
  slots: TEXT,
  'abandon-unreachable': SWITCH,
  'key-by-key': SWITCH,
  'keys-per-migrate': TEXT,
  'keys-per-second': TEXT,
  'slots-at-once': TEXT,
  'replace-keys': SWITCH,
  'ignore-memory': SWITCH,
  'missing-only': SWITCH,
  'with-users': SWITCH,
  'with-settings': SWITCH,
} as const;

type Flag = keyof typeof FLAGS | keyof typeof IMPORT_FLAGS;
type Values = FlagValues<typeof FLAGS & typeof IMPORT_FLAGS & typeof CONNECTION_FLAGS>;

interface CommandLine {
  readonly values: Values;
  readonly addresses: readonly Address[];
  /** The words after the addresses. */
  readonly operands: readonly string[];
  readonly environment: NodeJS.ProcessEnv;
}

interface CommandForm {
  /** A flag that no command lists is one of all commands. */
  readonly flags: readonly Flag[];
  /** 1 by default. */
  readonly addresses?: 2 | 'many';
  /** 0 by default. */
  readonly operandsMax?: number;
  /** It starts without a question. */
  readonly isUnasked?: true;
  /** @throws UsageError */
  read(line: CommandLine): ToolCommand | Promise<ToolCommand>;
}

const MIGRATING: readonly Flag[] = [
  'key-by-key',
  'keys-per-migrate',
  'keys-per-second',
  'slots-at-once',
  'replace-keys',
  'ignore-memory',
];

const COMMANDS: ReadonlyMap<string, CommandForm> = new Map<string, CommandForm>([
  [
    'check',
    {
      // Those of a migration have no effect, and stay accepted.
      flags: ['replicas', 'ignore-hosts', 'ignore-preset', 'strict-placement', ...MIGRATING],
      read: readCheck,
    },
  ],
  [
    'create',
    {
      flags: ['replicas', 'durable', 'single-shard'],
      addresses: 'many',
      read: ({ values, addresses }) => ({
        name: 'create',
        replicas: replicasOf(values) ?? (values['single-shard'] ? addresses.length - 1 : 0),
        ...given('singleShard', values['single-shard']),
        ...given('durable', values.durable),
      }),
    },
  ],
  ['add-node', { flags: ['replica', 'replica-of'], addresses: 2, read: readAddNode }],
  [
    'remove-node',
    {
      flags: MIGRATING,
      operandsMax: 1,
      read: async ({ operands: [node] }) => ({
        name: 'remove-node',
        node: await resolveNodeName(required(node, 'remove-node needs ADDRESS and NODE')),
      }),
    },
  ],
  ['failover', { flags: ['from', 'force', 'takeover'], operandsMax: 1, read: readFailover }],
  ['durable', { flags: ['discard'], operandsMax: 2, read: readDurable }],
  ['single-shard', { flags: [], operandsMax: 1, read: readSingleShard }],
  [
    'config',
    {
      flags: [],
      operandsMax: Infinity,
      isUnasked: true,
      read: ({ operands, values }) => readConfig(operands, values.yes),
    },
  ],
  ['recover', { flags: ['keep', 'discard'], read: readRecover }],
  ['scale', { flags: ['shards', 'replicas', 'no-wait'], read: readScale }],
  ['automation', { flags: [], operandsMax: 1, isUnasked: true, read: readAutomation }],
  [
    'rebalance',
    {
      flags: [
        ...(['strategy', 'weight', 'threshold', 'slots-max', 'skip-empty'] as const),
        ...(['watch', 'interval', 'start-threshold'] as const),
        ...MIGRATING,
      ],
      read: readRebalance,
    },
  ],
  ['move', { flags: ['from', 'to', 'slots', ...MIGRATING], read: readMove }],
  [
    'fix',
    {
      flags: ['abandon-unreachable', ...MIGRATING],
      read: ({ values }) => ({
        name: 'fix',
        abandonUnreachable: values['abandon-unreachable'] ?? false,
      }),
    },
  ],
  ['call', { flags: ['only'], operandsMax: Infinity, isUnasked: true, read: readCall }],
  [
    'backup',
    {
      flags: ['keep', 'every', 'metrics-port', 'bind'],
      operandsMax: 1,
      isUnasked: true,
      read: readBackup,
    },
  ],
  [
    'restore',
    {
      flags: ['replace-keys', 'missing-only', 'slots', 'with-users', 'with-settings'],
      operandsMax: 1,
      read: readRestore,
    },
  ],
  [
    'import',
    {
      flags: ['from', ...(Object.keys(IMPORT_FLAGS) as Flag[])],
      read: ({ values, environment }) => readImport(values, environment),
    },
  ],
]);

export interface ToolOptions {
  readonly command: ToolCommand;
  readonly isDryRun: boolean;
  readonly isConfirmed: boolean;
  readonly isJson: boolean;
  readonly tls?: TlsClient;
  /** The secret file says `none`, and may get a first secret while the tool runs. @throws UsageError */
  readonly laterTls?: () => TlsClient | undefined;
  readonly coordinator: CoordinatorOptions;
}

/**
 * Parses the words after `slotmesh-cluster`, and resolves the host names of nodes. The environment may have the password. Null if
 * help is asked for.
 * @throws UsageError
 */
export async function parseToolOptions(
  args: readonly string[],
  environment: NodeJS.ProcessEnv,
): Promise<ToolOptions | null> {
  const { values, positionals } = parse(args);
  if (values.help) return null;
  const [name, ...words] = positionals;
  const form = COMMANDS.get(name);
  if (form === undefined) {
    const problem =
      name === undefined ? 'a command is missing' : `unknown command ${withoutPassword(name)}`;
    throw new UsageError(`${problem}. The commands are ${[...COMMANDS.keys()].join(', ')}`);
  }
  requireOwnFlags(name, values);
  const { addressWords, operands } = splitWords(name, form, words, values);
  const { addresses, login, tls } = readDestination(values, addressWords, environment);
  if (login.database) throw new UsageError(`${name} concerns whole nodes: leave out the database`);
  const seconds = numberOf(values, 'time-limit');
  const client = createTlsClient(tls, addresses);
  return {
    command: await form.read({ values, operands, addresses, environment }),
    isDryRun: values['dry-run'] ?? false,
    isConfirmed: (values.yes || form.isUnasked) ?? false,
    isJson: values.json ?? false,
    ...given('tls', client),
    ...(tls && !client && { laterTls: () => createTlsClient(tls, addresses) }),
    coordinator: {
      seeds: form.addresses === 2 ? addresses.slice(0, -1) : addresses,
      replaceKeys: values['replace-keys'] ?? false,
      ...given('credentials', credentialsOf(login)),
      ...given('keyByKey', values['key-by-key']),
      ...given('ignoreMemory', values['ignore-memory']),
      ...given('keysPerMigrate', numberOf(values, 'keys-per-migrate')),
      ...given('keysPerSecond', numberOf(values, 'keys-per-second')),
      ...given('slotsAtOnce', numberOf(values, 'slots-at-once')),
      ...given('timeLimitMs', seconds === undefined ? undefined : 1000 * seconds),
    },
  };
}

/** No argument of a process contains it. */
const MASK = '\0';

/** A negative number, as in `call ADDRESS LRANGE list 0 -1`, is a word and not a flag. */
function parse(args: readonly string[]): { values: Values; positionals: string[] } {
  const isNumber = (word: string, i: number) =>
    /^-(\d|inf$)/.test(word) && !/^--?[a-z]/.test(args[i - 1] ?? '');
  const masked = args.map((word, i) => (isNumber(word, i) ? MASK + word : word));
  const { values, positionals } = parseFlags(masked, {
    ...CONNECTION_FLAGS,
    ...FLAGS,
    ...IMPORT_FLAGS,
  });
  return { values, positionals: positionals.map((word) => word.replace(MASK, '')) };
}

function requireOwnFlags(name: string, values: Values): void {
  for (const flag of Object.keys(values)) {
    const owners = [...COMMANDS].filter(([, form]) => form.flags.some((one) => one === flag));
    if (owners.length === 0 || owners.some(([owner]) => owner === name)) continue;
    const list = owners.map(([owner]) => owner).join(', ');
    throw new UsageError(`--${flag} is an option of ${list}, not of ${name}`);
  }
}

/** The addresses come first. The flags of redis-cli may stand for the first one. */
function splitWords(name: string, form: CommandForm, words: readonly string[], values: Values) {
  const { addresses = 1, operandsMax = 0 } = form;
  const inFlags = (values.host ?? values.port ?? values.socket ?? values.uri) === undefined ? 0 : 1;
  if (words.length + inFlags === 0) {
    throw new UsageError(`${name} needs the address of a node: host:port`);
  }
  const count = addresses === 'many' ? words.length : addresses - inFlags;
  const operands = words.slice(count);
  if (inFlags > 0 && operands.length === operandsMax + 1) {
    throw new UsageError('give the node either as an address or with flags');
  }
  if (operands.length > operandsMax) {
    // A stray word that is no address may be a password that has lost its flag.
    const stray = operands[operandsMax];
    const place = `number ${count + operandsMax + 1} of ${name}, not counting flags`;
    const isAddress = /^[a-z]+:\/\/|:\d{1,5}$/i.test(stray);
    throw new UsageError(`unknown argument ${isAddress ? withoutPassword(stray) : place}`);
  }
  if (addresses === 2 && (words.length < count || splitAddresses(words[count - 1]).length > 1)) {
    throw new UsageError(`${name} needs ADDRESS and the address of the new node`);
  }
  return { addressWords: words.slice(0, count).flatMap(splitAddresses), operands };
}

/** Undefined without a password. The password follows that of `login`. */
export function credentialsOf(login: Login): CoordinatorOptions['credentials'] {
  const { user, password } = login;
  if (password === undefined || (password === '' && user === undefined)) return undefined;
  return {
    ...given('user', user),
    get password() {
      return login.password ?? password;
    },
  };
}

/** A cluster that is meant to have no replicas outlasts the loss of no host. */
function readCheck({ values }: CommandLine): ToolCommand {
  const replicas = replicasOf(values);
  const hosts = replicas !== 0 && !values['ignore-hosts'];
  const isPlacementStrict = values['strict-placement'] === true;
  if (isPlacementStrict && !hosts) {
    throw new UsageError(
      '--strict-placement cannot be combined with --ignore-hosts or --replicas 0',
    );
  }
  return {
    name: 'check',
    ...given('replicas', replicas),
    ...given('ignoresPreset', values['ignore-preset']),
    hosts,
    machines: true,
    isPlacementStrict,
  };
}

async function readAddNode({ values, addresses }: CommandLine): Promise<ToolCommand> {
  const address = addresses[addresses.length - 1];
  const named = values['replica-of'];
  const replicaOf = named === undefined ? null : await resolveNodeName(named);
  return { name: 'add-node', address, replicaOf: replicaOf ?? (values.replica ? 'any' : null) };
}

async function readFailover({ values, addresses, operands }: CommandLine): Promise<ToolCommand> {
  const { from, force, takeover } = values;
  if (from !== undefined && operands.length > 0) {
    throw new UsageError('failover takes either the replica to promote, or --from');
  }
  if (addresses.length > 1)
    required(from ?? operands[0], 'with a list of addresses, failover needs NODE or --from');
  return {
    name: 'failover',
    node: await resolveNodeName(from ?? operands[0] ?? formatAddress(addresses[0])),
    becomes: from === undefined ? 'primary' : 'replica',
    mode: takeover ? 'takeover' : force ? 'force' : 'safe',
  };
}

async function readDurable({ values, operands: [word, node] }: CommandLine): Promise<ToolCommand> {
  if (word === 'accept-loss' && node !== undefined)
    return {
      name: word,
      node: await resolveNodeName(node),
      discard: await namesOf(values.discard),
    };
  if ((word !== 'on' && word !== 'off') || node !== undefined)
    throw new UsageError('durable needs ADDRESS and on, off, or accept-loss NODE');
  if (values.discard) throw new UsageError(`--discard is an option of accept-loss, not of ${word}`);
  return { name: 'durable', mode: word };
}

async function readRecover({ values }: CommandLine): Promise<ToolCommand> {
  return {
    name: 'recover',
    keep: await namesOf(values.keep),
    discard: await namesOf(values.discard),
  };
}

function readScale({ values }: CommandLine): ToolCommand {
  const [shards, replicas] = [numberOf(values, 'shards'), replicasOf(values)];
  required(shards ?? replicas, 'scale needs --shards or --replicas');
  if (shards !== undefined && !(Number.isInteger(shards) && shards > 0)) {
    throw new UsageError(`--shards must be a whole number from 1 on, not ${shards}`);
  }
  const waits = !values['no-wait'];
  return { name: 'scale', ...given('shards', shards), ...given('replicas', replicas), waits };
}

function readSingleShard({ operands: [mode] }: CommandLine): ToolCommand {
  if (mode === 'on' || mode === 'off') return { name: 'single-shard', mode };
  throw new UsageError('single-shard needs ADDRESS and on or off');
}

function readAutomation({ operands: [mode] }: CommandLine): ToolCommand {
  if (mode === 'pause' || mode === 'resume') return { name: 'automation', mode };
  throw new UsageError('automation needs ADDRESS and pause or resume');
}

function namesOf(words: readonly string[] = []): Promise<NodeName[]> {
  return Promise.all(words.map((word) => resolveNodeName(word)));
}

async function readRebalance({ values }: CommandLine): Promise<ToolCommand> {
  const { strategy = 'adaptive', weight = [] } = values;
  if (strategy !== 'even' && strategy !== 'weighted' && strategy !== 'adaptive') {
    throw new UsageError(`--strategy must be even, weighted or adaptive, not ${strategy}`);
  }
  return {
    name: 'rebalance',
    strategy,
    weights: await Promise.all(weight.map(weightOf)),
    useEmptyPrimaries: !values['skip-empty'],
    ...given('thresholdPercent', numberOf(values, 'threshold')),
    ...given('slotsMax', numberOf(values, 'slots-max')),
    ...given('watch', watchOf(values)),
  };
}

function watchOf(values: Values) {
  const seconds = numberOf(values, 'interval');
  const start = numberOf(values, 'start-threshold');
  if (!values.watch) {
    if ((seconds ?? start) === undefined) return undefined;
    throw new UsageError('--interval and --start-threshold need --watch');
  }
  const stop = numberOf(values, 'threshold') ?? 0;
  if (seconds === 0) throw new UsageError('--interval must be greater than 0');
  if (start !== undefined && start < (numberOf(values, 'threshold') ?? 2)) {
    throw new UsageError('--start-threshold must not be less than --threshold');
  }
  return { startPercent: start ?? Math.max(10, stop), intervalMs: 1000 * (seconds ?? 60) };
}

async function readMove({ values: { from, to, slots } }: CommandLine): Promise<ToolCommand> {
  if (from === undefined || to === undefined || slots === undefined) {
    throw new UsageError('move needs --from, --to and --slots');
  }
  return {
    name: 'move',
    slots: slotsOf(slots),
    from: await resolveNodeName(from),
    to: await resolveNodeName(to),
  };
}

function readCall({ values: { only }, operands }: CommandLine): ToolCommand {
  required(operands[0], 'call needs ADDRESS and a command');
  if (only !== undefined && only !== 'primaries' && only !== 'replicas') {
    throw new UsageError(`--only must be primaries or replicas, not ${only}`);
  }
  return { name: 'call', words: operands, only: only ?? null };
}

function readBackup({ values, operands }: CommandLine): ToolCommand {
  const path = required(operands[0] || undefined, 'backup needs ADDRESS and a directory');
  const [keep, schedule] = [numberOf(values, 'keep'), scheduleOf(values)];
  if (keep === undefined) return { name: 'backup', folder: new BackupSeries(path).asSingle() };
  if (!(Number.isInteger(keep) && keep > 0)) {
    throw new UsageError(`--keep must be a whole number from 1 on, not ${keep}`);
  }
  return { name: 'backup-series', series: new BackupSeries(path), keep, schedule };
}

const UNIT_MS: Readonly<Record<string, number>> = {
  s: 1000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};

function scheduleOf(values: Values): Schedule | null {
  const { every, bind, keep } = values;
  const port = numberOf(values, 'metrics-port');
  if (bind !== undefined) required(port, '--bind needs --metrics-port');
  if (port !== undefined) {
    required(every, '--metrics-port needs --every');
    if (!(Number.isInteger(port) && port > 0 && port < 65_536)) {
      throw new UsageError(`--metrics-port must be from 1 to 65535, not ${port}`);
    }
  }
  if (every === undefined) return null;
  required(keep, '--every needs --keep, the number of backups to keep');
  const [, count, unit] = /^([1-9]\d{0,4})([smhd])$/.exec(every) ?? [];
  required(count, `--every must be a time such as 30m, 6h or 1d, not ${every}`);
  const metrics = port === undefined ? null : { host: bind || '127.0.0.1', port };
  return { everyMs: Number(count) * UNIT_MS[unit], metrics };
}

function readRestore({ operands, values }: CommandLine): ToolCommand {
  const path = required(operands[0] || undefined, 'restore needs ADDRESS and a directory');
  const { slots, 'missing-only': missingOnly } = values;
  if (missingOnly && values['replace-keys'])
    throw new UsageError('give either --missing-only or --replace-keys');
  if (slots !== undefined) required(missingOnly, '--slots needs --missing-only');
  const series = new BackupSeries(path);
  const folder = series.toRestore();
  return {
    name: 'restore',
    folder,
    ...given('olderFolders', missingOnly ? series.olderThan(folder) : undefined),
    ...given('missingOnly', missingOnly),
    ...given('slots', slots === undefined ? undefined : slotsOf(slots)),
    ...given('withUsers', values['with-users']),
    ...given('withSettings', values['with-settings']),
  };
}

function required<T>(value: T | undefined, message: string): T {
  if (value === undefined) throw new UsageError(message);
  return value;
}

/** An object with the property, or without it if there is no value. */
function given<K extends string, V>(name: K, value: V | undefined): { readonly [name in K]?: V } {
  return value === undefined ? {} : ({ [name]: value } as { [name in K]: V });
}

function numberOf(values: Values, flag: Flag): number | undefined {
  const text = values[flag];
  if (text === undefined) return undefined;
  if (/^\d+(\.\d+)?$/.test(String(text))) return Number(text);
  throw new UsageError(`--${flag} must be a number, not ${text}`);
}

function replicasOf(values: Values): number | undefined {
  const count = numberOf(values, 'replicas');
  if (count === undefined || Number.isInteger(count)) return count;
  throw new UsageError(`--replicas must be a whole number, not ${count}`);
}

async function weightOf(text: string): Promise<[NodeName, number]> {
  const [, node, weight] = /^(.+)=(\d+(?:\.\d+)?)$/.exec(text) ?? [];
  if (node === undefined) {
    throw new UsageError(`--weight must be NODE=NUMBER, not ${withoutPassword(text)}`);
  }
  return [await resolveNodeName(node), Number(weight)];
}

function slotsOf(text: string): SlotSet {
  try {
    return SlotSet.parse(text.replaceAll(',', ' '));
  } catch (error) {
    if (error instanceof SlotRangeError) throw new UsageError(`--slots: ${error.message}`);
    throw error;
  }
}
