// The command line of `slotmesh-cluster rebalance`, `move`, `fix` and `check`.

import { parseArgs } from 'node:util';
import { SlotRangeError, SlotSet } from '@slotmesh/crc16-slots';
import type { CoordinatorOptions, NodeAddress, RebalanceStrategy } from '@slotmesh/migration';
import { UsageError } from './errors.ts';

/** What to do, with the options of that command. */
export type ToolCommand =
  | { readonly name: 'check' }
  | {
      readonly name: 'rebalance';
      readonly strategy: RebalanceStrategy;
      /** Nodes as they were given, and their weights. */
      readonly weights: ReadonlyMap<string, number>;
      readonly thresholdPercent?: number;
      readonly slotsMax?: number;
      readonly useEmptyPrimaries: boolean;
    }
  | {
      readonly name: 'move';
      readonly from: string;
      readonly to: string;
      readonly slots: SlotSet;
    }
  | { readonly name: 'fix'; readonly abandonUnreachable: boolean };

export interface ToolOptions {
  readonly command: ToolCommand;
  readonly isDryRun: boolean;
  readonly isConfirmed: boolean;
  readonly isJson: boolean;
  readonly coordinator: CoordinatorOptions;
}

const PORT_MAX = 65_535;

const TEXT = { type: 'string' } as const;
const TEXTS = { type: 'string', multiple: true } as const;
const FLAG = { type: 'boolean' } as const;
const OPTIONS = {
  strategy: TEXT,
  weight: TEXTS,
  threshold: TEXT,
  'slots-max': TEXT,
  'skip-empty': FLAG,
  from: TEXT,
  to: TEXT,
  slots: TEXT,
  'abandon-unreachable': FLAG,
  'dry-run': FLAG,
  yes: FLAG,
  json: FLAG,
  help: FLAG,
  user: TEXT,
  pass: TEXT,
  'replace-keys': FLAG,
  'keys-per-migrate': TEXT,
  'keys-per-second': TEXT,
  'slots-at-once': TEXT,
  'time-limit': TEXT,
};

const COMMANDS: readonly ToolCommand['name'][] = ['check', 'rebalance', 'move', 'fix'];

/** Options that belong to one command. */
const COMMAND_OF: ReadonlyMap<string, string> = new Map([
  ...['strategy', 'weight', 'threshold', 'slots-max', 'skip-empty'].map(
    (name) => [name, 'rebalance'] as const,
  ),
  ...['from', 'to', 'slots'].map((name) => [name, 'move'] as const),
  ['abandon-unreachable', 'fix'],
]);

/**
 * Parses the words after `slotmesh-cluster`. `password` is used if `--pass` is not given. Null if help is asked for.
 * @throws UsageError
 */
export function parseToolOptions(
  args: readonly string[],
  password: string | undefined,
): ToolOptions | null {
  const { values, positionals } = parse(args);
  if (values.help) return null;
  const [name, address, ...rest] = positionals;
  if (!isCommand(name)) {
    const problem = name === undefined ? 'a command is missing' : `unknown command ${name}`;
    throw new UsageError(`${problem}. The commands are ${COMMANDS.join(', ')}`);
  }
  if (address === undefined) throw new UsageError(`${name} needs the address of a node: host:port`);
  if (rest.length > 0) throw new UsageError(`unknown argument ${rest[0]}`);
  for (const option of Object.keys(values)) {
    const owner: string = COMMAND_OF.get(option) ?? name;
    if (owner !== name)
      throw new UsageError(`--${option} is an option of ${owner}, not of ${name}`);
  }
  const pass = values.pass ?? password;
  if (values.user !== undefined && pass === undefined) throw new UsageError('--user needs --pass');
  const number = (option: NumberOption) => numberOf(option, values[option]);
  const seconds = number('time-limit');
  return {
    command: commandOf(name, values, number),
    isDryRun: values['dry-run'] ?? false,
    isConfirmed: values.yes ?? false,
    isJson: values.json ?? false,
    coordinator: {
      seeds: [addressOf(address)],
      replaceKeys: values['replace-keys'] ?? false,
      ...given('credentials', pass === undefined ? undefined : credentialsOf(pass, values.user)),
      ...given('keysPerMigrate', number('keys-per-migrate')),
      ...given('keysPerSecond', number('keys-per-second')),
      ...given('slotsAtOnce', number('slots-at-once')),
      ...given('timeLimitMs', seconds === undefined ? undefined : 1000 * seconds),
    },
  };
}

function isCommand(name: string | undefined): name is ToolCommand['name'] {
  return (COMMANDS as readonly (string | undefined)[]).includes(name);
}

type Values = ReturnType<typeof parse>['values'];
type NumberOption =
  | 'threshold'
  | 'slots-max'
  | 'keys-per-migrate'
  | 'keys-per-second'
  | 'slots-at-once'
  | 'time-limit';

function parse(args: readonly string[]) {
  try {
    return parseArgs({ args: [...args], options: OPTIONS, allowPositionals: true });
  } catch (error) {
    // The first sentence names the option. The others are about arguments that begin with a dash.
    throw new UsageError((error as Error).message.split('. ')[0]);
  }
}

function commandOf(
  name: ToolCommand['name'],
  values: Values,
  number: (option: NumberOption) => number | undefined,
): ToolCommand {
  if (name === 'check') return { name };
  if (name === 'fix') return { name, abandonUnreachable: values['abandon-unreachable'] ?? false };
  if (name === 'move') {
    const { from, to, slots } = values;
    if (from === undefined || to === undefined || slots === undefined) {
      throw new UsageError('move needs --from, --to and --slots');
    }
    return { name, from, to, slots: slotsOf(slots) };
  }
  const { strategy = 'adaptive' } = values;
  if (strategy !== 'even' && strategy !== 'weighted' && strategy !== 'adaptive') {
    throw new UsageError(`--strategy must be even, weighted or adaptive, not ${strategy}`);
  }
  return {
    name,
    strategy,
    weights: new Map((values.weight ?? []).map(weightOf)),
    useEmptyPrimaries: !values['skip-empty'],
    ...given('thresholdPercent', number('threshold')),
    ...given('slotsMax', number('slots-max')),
  };
}

/** An object with the property, or without it if there is no value. */
function given<K extends string, V>(name: K, value: V | undefined): { readonly [name in K]?: V } {
  return value === undefined ? {} : ({ [name]: value } as { [name in K]: V });
}

function credentialsOf(password: string, user: string | undefined) {
  return user === undefined ? { password } : { user, password };
}

function numberOf(option: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (/^\d+(\.\d+)?$/.test(text)) return Number(text);
  throw new UsageError(`--${option} must be a number, not ${text}`);
}

function weightOf(text: string): [string, number] {
  const [, node, weight] = /^(.+)=(\d+(?:\.\d+)?)$/.exec(text) ?? [];
  if (node === undefined) throw new UsageError(`--weight must be NODE=NUMBER, not ${text}`);
  return [node, Number(weight)];
}

function slotsOf(text: string): SlotSet {
  try {
    return SlotSet.parse(text.replaceAll(',', ' '));
  } catch (error) {
    if (error instanceof SlotRangeError) throw new UsageError(`--slots: ${error.message}`);
    throw error;
  }
}

/** IPv6 addresses may have brackets. */
function addressOf(text: string): NodeAddress {
  const [, bracketed, host = bracketed, port] = /^(?:\[(.+)\]|(.+)):(\d{1,5})$/.exec(text) ?? [];
  if (Number(port) > PORT_MAX) throw new UsageError(`${port} is not a port: ${PORT_MAX} at most`);
  if (host !== undefined) return { host, port: Number(port) };
  throw new UsageError(`${text} is not an address: give host:port`);
}
