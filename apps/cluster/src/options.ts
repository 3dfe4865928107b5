// The command line of `slotmesh-cluster rebalance`, `move`, `fix` and `check`.

import {
  CONNECTION_FLAGS,
  type FlagValues,
  parseFlags,
  readDestination,
  withoutPassword,
} from '@slotmesh/connect';
import { SlotRangeError, SlotSet } from '@slotmesh/crc16-slots';
import type { CoordinatorOptions, RebalanceStrategy } from '@slotmesh/migration';
import type { Login } from '@slotmesh/resp';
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

const TEXT = { type: 'string' } as const;
const TEXTS = { type: 'string', multiple: true } as const;
const FLAG = { type: 'boolean' } as const;
const OPTIONS = {
  ...CONNECTION_FLAGS,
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
 * Parses the words after `slotmesh-cluster`. The environment may have the password. Null if help is asked for.
 * @throws UsageError
 */
export function parseToolOptions(
  args: readonly string[],
  environment: NodeJS.ProcessEnv,
): ToolOptions | null {
  const { values, positionals } = parseFlags(args, OPTIONS);
  if (values.help) return null;
  const [name, ...words] = positionals;
  if (!isCommand(name)) {
    const problem =
      name === undefined ? 'a command is missing' : `unknown command ${withoutPassword(name)}`;
    throw new UsageError(`${problem}. The commands are ${COMMANDS.join(', ')}`);
  }
  if (words.length > 1) throw new UsageError(`unknown argument ${withoutPassword(words[1])}`);
  const { addresses, login } = readDestination(values, words, environment);
  if (addresses.length === 0)
    throw new UsageError(`${name} needs the address of a node: host:port`);
  if (addresses.length > 1)
    throw new UsageError('give the node either as an address or with flags');
  if (login.database) throw new UsageError(`${name} concerns whole nodes: leave out the database`);
  for (const option of Object.keys(values)) {
    const owner: string = COMMAND_OF.get(option) ?? name;
    if (owner !== name)
      throw new UsageError(`--${option} is an option of ${owner}, not of ${name}`);
  }
  const number = (option: NumberOption) => numberOf(option, values[option]);
  const seconds = number('time-limit');
  return {
    command: commandOf(name, values, number),
    isDryRun: values['dry-run'] ?? false,
    isConfirmed: values.yes ?? false,
    isJson: values.json ?? false,
    coordinator: {
      seeds: addresses,
      replaceKeys: values['replace-keys'] ?? false,
      ...given('credentials', credentialsOf(login)),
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

type Values = FlagValues<typeof OPTIONS>;
type NumberOption =
  | 'threshold'
  | 'slots-max'
  | 'keys-per-migrate'
  | 'keys-per-second'
  | 'slots-at-once'
  | 'time-limit';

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

function credentialsOf({ user, password }: Login) {
  if (password === undefined || (password === '' && user === undefined)) return undefined;
  return user === undefined ? { password } : { user, password };
}

function numberOf(option: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (/^\d+(\.\d+)?$/.test(text)) return Number(text);
  throw new UsageError(`--${option} must be a number, not ${text}`);
}

function weightOf(text: string): [string, number] {
  const [, node, weight] = /^(.+)=(\d+(?:\.\d+)?)$/.exec(text) ?? [];
  if (node === undefined)
    throw new UsageError(`--weight must be NODE=NUMBER, not ${withoutPassword(text)}`);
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
