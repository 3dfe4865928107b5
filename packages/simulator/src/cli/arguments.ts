// The command line: the table of its options, from which the parser and the help are made.

import { basename } from 'node:path';
import { parseArgs } from 'node:util';
import { NODES_MAX, type Settings, SettingsError } from '../settings.ts';
import { formatMasks, parseMasks } from '../shrink.ts';

const isInstalled = basename(process.argv[1] ?? '').startsWith('slotmesh-simulator');
/** How the program was started, for the commands that it prints. Options follow it. */
export const COMMAND: string = isInstalled ? 'npx @slotmesh/simulator' : 'npm run simulate --';

/** The options that were given, by their names. Those that are about runs are {@link settings}. */
export interface Arguments
  extends Given<'seeds' | 'minutes' | 'from' | 'seed' | 'jobs', number>,
    Given<'script' | 'lost-writes' | 'mutant' | 'export' | 'trace' | 'replay', string>,
    Given<'until-failure' | 'shrink' | 'mutants' | 'brief' | 'quiet' | 'help', boolean> {
  readonly settings: Settings;
}

type Given<Name extends string, Value> = { readonly [_ in Name]?: Value };

/** The command line is wrong. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
  readonly code = 'USAGE';
}

// ---- values ----------------------------------------------------------------------------------------------------------

/** How a value is written. */
interface Kind<T = unknown> {
  /** What the help calls it. */
  readonly title: string;
  readonly expected: string;
  /** Returns undefined if the text is no such value. */
  parse(text: string): T | undefined;
  format(value: T): string;
}

function whole(min: number, max = Number.MAX_SAFE_INTEGER, title = 'N'): Kind<number> {
  return {
    title,
    expected: `a whole number from ${min} to ${max}`,
    parse: (text) => {
      const value = Number(text);
      return /^\d+$/.test(text) && value >= min && value <= max ? value : undefined;
    },
    format: String,
  };
}

/** Words, and what they mean. */
function word<T>(title: string, meanings: Readonly<Record<string, T>>): Kind<T> {
  const words = Object.keys(meanings);
  return {
    title,
    expected: words.join(' or '),
    parse: (text) => (words.includes(text) ? meanings[text] : undefined),
    format: (value) => words.find((one) => meanings[one] === value) as string,
  };
}

const SWITCH = word('WORD', { on: true, off: false });
const FILE: Kind<string> = {
  ...{ title: 'FILE', expected: 'a name' },
  parse: (text) => text || undefined,
  format: String,
};

const NAMES: Kind<readonly string[]> = {
  title: 'A,B',
  expected: "names with commas between, or 'none'",
  parse: (text) => {
    if (text === 'none') return [];
    const names = text.split(',').map((name) => name.trim());
    return names.includes('') ? undefined : names;
  },
  format: (names) => (names.length === 0 ? 'none' : names.join()),
};

const STRIKES: Kind<readonly string[]> = {
  ...{ title: 'A#1-3', expected: NAMES.expected },
  parse: (text) => {
    const items = NAMES.parse(text);
    return items && parseMasks(items);
  },
  format: (names) => NAMES.format(formatMasks(names)),
};

// ---- options ---------------------------------------------------------------------------------------------------------

export interface Flag {
  readonly name: string;
  readonly help: string;
  /** Of its value; an option without it takes none. */
  readonly kind: Kind | undefined;
  /** What it sets of the runs. */
  readonly setting: keyof Settings | undefined;
}

function flag(name: string, help: string, kind?: Kind, setting?: keyof Settings): Flag {
  return { name, help, kind, setting };
}

const NODES = whole(1, NODES_MAX);
const JUDGE = word('WHO', { nodes: 'nodes', clients: 'clients', disk: 'disk', durable: 'durable' });
const PRESET = word('PRESET', { store: 'store', cache: 'cache' });
const FILL = word('WHAT', { some: 'some', slots: 'slots', memory: 'memory' });
const START = word('HOW', { meet: 'meet', files: 'files' });

/** By the titles in the help. */
export const FLAG_GROUPS: Readonly<Record<string, readonly Flag[]>> = {
  'What to do': [
    flag('seeds', 'search so many seeds; 100', whole(1)),
    flag('minutes', 'search for so long', whole(1, 100_000)),
    flag('from', 'the first seed of a search; 1', whole(0)),
    flag('until-failure', 'end a search at the first seed that fails'),
    flag('seed', 'run one seed, and print its event log', whole(0)),
    flag('script', 'run a script (docs/scripts.md), and print its result', FILE),
    flag('lost-writes', 'write a page about lost writes and the lease', FILE),
    flag('shrink', 'look for a smaller run that fails in the same way'),
  ],
  'The run (default: drawn from the seed)': [
    flag(
      'judge',
      "'nodes', 'clients', 'disk' or 'durable'; a search without settings does all",
      JUDGE,
      'judge',
    ),
    flag(
      'recommended',
      "'on', in place of --judge: a preset, --join, logins and the proxy",
      SWITCH,
      'recommended',
    ),
    flag(
      'work-ms',
      'for --recommended: the longest load, snapshot or rewrite',
      whole(0, undefined, 'MS'),
      'workMs',
    ),
    flag('fill', "for --recommended: 'some' keys, all 'slots', or all 'memory'", FILL, 'fill'),
    flag(
      'incidents',
      "for --recommended: exactly these after the faults, or 'none'",
      NAMES,
      'incidents',
    ),
    flag(
      'durable',
      "'off': --join without the mode, or --judge durable, which then must fail",
      SWITCH,
      'durable',
    ),
    flag(
      'single-shard',
      "'on': --judge durable with commands across slots; or 'off'",
      SWITCH,
      'singleShard',
    ),
    flag(
      'cache',
      "'on': --judge durable or --recommended with eviction and without data files",
      SWITCH,
      'cache',
    ),
    flag('http', "'on': --judge durable with clients of the HTTP gateway", SWITCH, 'http'),
    flag('join', "'on', in place of --judge: a cluster that runs itself", SWITCH, 'join'),
    flag('import', "'on', in place of --judge: imports and Sentinel clients", SWITCH, 'import'),
    flag(
      'year',
      "'store' or 'cache', in place of --judge: a year with that preset",
      PRESET,
      'year',
    ),
    flag('days', 'a shorter year; 365', whole(1), 'days'),
    flag('nodes', 'nodes', NODES, 'nodes'),
    flag('voters', 'nodes that own slots', NODES, 'voters'),
    flag('databases', 'cluster-databases, for --judge clients', whole(1, 16), 'databases'),
    flag('node-timeout', 'cluster-node-timeout', whole(100, 600_000, 'MS'), 'nodeTimeoutMs'),
    flag('faulty-ms', 'duration of the faults; 60000', whole(0, undefined, 'MS'), 'faultyMs'),
    flag('start', "nodes 'meet', or know each other from 'files'", START, 'start'),
    flag('codec', "'on': messages are encoded and decoded; or 'off'", SWITCH, 'codec'),
    flag(
      'secret',
      "'on': the nodes have a shared secret, with its faults; or 'off'",
      SWITCH,
      'secret',
    ),
    flag(
      'extensions',
      "'on': --judge clients uses JSON, BF and BOARD; or 'off'",
      SWITCH,
      'extensions',
    ),
    flag('configured', "'off': no drawn directives and no last restart", SWITCH, 'configured'),
    flag('inline-writes', "'off': only a thread writes files; or 'on'", SWITCH, 'inlineWrites'),
    flag('replicas', "'off': there are none; or 'on': as drawn", SWITCH, 'replicas'),
    flag('faults', "exactly these faults, or 'none'", NAMES, 'faults'),
    flag('operators', "exactly these actions of operators, or 'none'", NAMES, 'operators'),
    flag('workloads', "exactly these kinds of clients, or 'none'", NAMES, 'workloads'),
    flag('mask', 'leave out these strikes, named as in the event log', STRIKES, 'masked'),
    flag('mutant', 'put a known bug into the rules', { ...FILE, title: 'NAME' }),
    flag('mutants', 'search for all known bugs, or for those that are named'),
  ],
  Output: [
    flag('export', 'record the run (docs/recording.md)', FILE),
    flag('brief', 'an event log without messages and links'),
    flag('quiet', 'no event log'),
    flag('jobs', 'threads; default: one for each core', whole(1, 1024)),
    flag('help', 'print this, and the names of faults, operators and clients'),
  ],
  Deprecated: [
    flag('trace', 'write a trace of the run, or of the first failure; use --export', FILE),
    flag('replay', 'repeat the run of a trace, and compare; use --seed', FILE),
  ],
};
export const FLAGS: readonly Flag[] = Object.values(FLAG_GROUPS).flat();

const allBut = (...names: string[]): string[] =>
  FLAGS.map(({ name }) => name).filter((name) => !names.includes(name));

/** Options that say what to do, and those that they exclude. */
const EXCLUDED: Readonly<Record<string, readonly string[]>> = {
  seed: ['seeds', 'minutes', 'from', 'until-failure', 'script', 'lost-writes'],
  script: allBut('script', 'export', 'mutant'),
  recommended: ['lost-writes'],
  year: ['shrink', 'lost-writes'],
  replay: allBut('replay', 'mutant', 'brief', 'quiet'),
  'lost-writes': ['trace', 'minutes', 'until-failure', 'shrink', 'export', 'mutant'],
};

/** Throws {@link UsageError}. Names of faults, operators and clients are not checked. */
export function parseArguments(words: readonly string[]): Arguments {
  const given = optionsIn(words);
  const values: Record<string, unknown> = {};
  const settings: Record<string, unknown> = {};
  for (const { name, kind, setting } of FLAGS) {
    const text = given[name];
    if (text === undefined) continue;
    const value = kind === undefined ? true : parseValue(name, kind, String(text));
    if (setting === undefined) values[name] = value;
    else settings[setting] = value;
  }
  for (const [name, others] of given.help ? [] : Object.entries(EXCLUDED)) {
    const other = name in given && others.find((one) => one in given);
    if (other) throw new UsageError(`--${name} and --${other} exclude each other`);
  }
  if (settings.judge === 'disk' && 'lost-writes' in given) {
    throw new UsageError('--judge disk and --lost-writes exclude each other');
  }
  return { ...values, settings };
}

function optionsIn(words: readonly string[]): Record<string, string | boolean | undefined> {
  const options = FLAGS.map(({ name, kind }) => {
    return [name, { type: kind === undefined ? 'boolean' : 'string' }] as const;
  });
  try {
    return { ...parseArgs({ args: [...words], options: Object.fromEntries(options) }).values };
  } catch (error) {
    // Node explains further what one can do about it.
    throw new UsageError(`${(error as Error).message.split(/\.?\s*\n|\. /)[0]}; see --help`);
  }
}

function parseValue(name: string, { parse, expected }: Kind, text: string): unknown {
  try {
    const value = parse(text);
    if (value !== undefined) return value;
  } catch (error) {
    if (error instanceof SettingsError) throw new UsageError(`--${name}: ${error.message}`);
    throw error;
  }
  throw new UsageError(`--${name} takes ${expected}, not '${text}'`);
}

/** The command that repeats a run. */
export function commandFor(seed: number, settings: Settings, mutant: string | null): string {
  const words = [`${COMMAND} --seed`, String(seed)];
  if (mutant !== null) words.push('--mutant', mutant);
  for (const { name, kind, setting: key } of FLAGS) {
    const value = key && settings[key];
    if (value === undefined || (key === 'masked' && settings.masked?.length === 0)) continue;
    words.push(`--${name}`, kind?.format(value) ?? '');
  }
  return words.join(' ');
}
