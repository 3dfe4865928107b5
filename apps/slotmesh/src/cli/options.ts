// The command line of `slotmesh cli`.

import {
  type Address,
  CONNECTION_FLAGS,
  CONNECTION_HELP,
  createTlsClient,
  OptionError,
  parseFlags,
  readDestination,
  type TlsClient,
} from '@slotmesh/connect';
import type { Login } from '@slotmesh/resp';
import type { Style } from './format.ts';

export const USAGE: string = `Usage: slotmesh cli [options] [COMMAND [ARGUMENT]...]

Sends a command to a server and prints its reply. Without a command it reads commands from the terminal or a
pipe, one per line. In a cluster it goes to the node that serves the key.

At the prompt, help describes the commands and Tab completes them. The history is in ~/.slotmesh_history, without
passwords. SLOTMESH_HISTORY names another file; if it is empty, no history is saved.

Example:
  slotmesh cli -p 7777 SET greeting hello

${CONNECTION_HELP}  -n DATABASE            database (0)
  -2, -3                 RESP2 (default) or RESP3
  -t SECONDS             how long connecting and logging in may take (10)

  -x                     standard input is the last argument
  -r COUNT               run the command this often; -1 is forever
  -i SECONDS             pause between repetitions, and between the steps of --scan
  --eval FILE            run a Lua script with the arguments KEY... , ARGUMENT...
  --pipe                 send the commands of standard input, in RESP, and count the replies
  --strict               an error inside the reply to EXEC sets the exit code too
  --scan                 list the keys of the server, or of the whole cluster through a proxy
  --pattern PATTERN      with --scan: only these keys
  --count N              with --scan: keys per step

  --raw, --no-raw        without or with types; default: with types on a terminal
  -d TEXT, -D TEXT       raw output: between elements, and after each reply (a line end)
  --csv, --json          one line of CSV or JSON for each reply
  --help, --version

Exit code: 0; 1 if a reply was an error or the server cannot be reached; 2 for a wrong command line.
`;

const TEXT = { type: 'string' } as const;
const FLAG = { type: 'boolean' } as const;
const FLAGS = {
  ...CONNECTION_FLAGS,
  2: FLAG,
  3: FLAG,
  t: TEXT,
  x: FLAG,
  r: TEXT,
  i: TEXT,
  d: TEXT,
  D: TEXT,
  // The exit code reports errors anyway.
  e: FLAG,
  eval: TEXT,
  pipe: FLAG,
  strict: FLAG,
  scan: FLAG,
  pattern: TEXT,
  count: TEXT,
  raw: FLAG,
  'no-raw': FLAG,
  csv: FLAG,
  json: FLAG,
  help: FLAG,
  version: { type: 'boolean', short: 'v' },
  cluster: FLAG,
} as const;

const LOCAL_SERVER: Address = { host: '127.0.0.1', port: 6379 };
const CONNECT_SECONDS = '10';

/** What to send. */
export type CliWork =
  | { readonly kind: 'lines' | 'pipe' }
  | { readonly kind: 'help'; readonly topic: readonly Uint8Array[] }
  /** `options` follow the cursor. */
  | { readonly kind: 'scan'; readonly options: readonly string[] }
  | {
      readonly kind: 'command';
      readonly words: readonly string[];
      /** With a script, `words` are its keys, a comma, and its arguments. */
      readonly scriptPath: string | undefined;
      readonly readsLastArgument: boolean;
      readonly repetitions: number;
    };

export interface CliOptions {
  readonly address: Address;
  readonly login: Login;
  readonly tls: TlsClient | undefined;
  readonly connectTimeoutMs: number;
  readonly intervalMs: number;
  readonly isStrict: boolean;
  readonly work: CliWork;
  readonly style: Style;
}

type Values = ReturnType<typeof parseFlags<typeof FLAGS>>['values'];

/** Parses the words after `cli`. Options end where the command begins. @throws OptionError */
export function parseCliOptions(
  args: readonly string[],
  environment: NodeJS.ProcessEnv,
  isTerminal: boolean,
): CliOptions | 'help' | 'version' {
  const { values, positionals } = parseFlags(args, FLAGS, { endsAtWord: true });
  if (values.help) return 'help';
  if (values.version) return 'version';
  if (values.cluster) {
    throw new OptionError(
      '--cluster is not an option: slotmesh --help lists the commands for that',
    );
  }
  // A server would quote the URL, with its password, as an unknown command.
  if (/^[a-z]+:\/\//i.test(positionals[0] ?? '')) throw new OptionError('a URL needs -u before it');
  const { addresses, login, tls } = readDestination(values, [], environment);
  const address = addresses[0] ?? LOCAL_SERVER;
  return {
    address,
    tls: createTlsClient(tls, [address]),
    login: { ...login, protocol: values[3] ? 3 : 2 },
    connectTimeoutMs: millisecondsOf('-t', values.t ?? CONNECT_SECONDS) || Number.POSITIVE_INFINITY,
    intervalMs: millisecondsOf('-i', values.i ?? '0'),
    isStrict: values.strict ?? false,
    work: workOf(values, positionals),
    style: styleOf(values, isTerminal),
  };
}

function workOf(values: Values, words: readonly string[]): CliWork {
  const { scan, pipe, pattern, count, eval: scriptPath, x = false, r } = values;
  const hasCommand = words.length > 0 || scriptPath !== undefined;
  if ([hasCommand, scan, pipe].filter(Boolean).length > 1) {
    throw new OptionError('give only one of a command, --scan and --pipe');
  }
  if (!scan && (pattern ?? count) !== undefined) {
    throw new OptionError('--pattern and --count need --scan');
  }
  if (scriptPath === undefined && words[0]?.toLowerCase() === 'help') {
    return { kind: 'help', topic: words.slice(1).map((word) => Buffer.from(word)) };
  }
  if (hasCommand) {
    if (!/^(-1|\d+)$/.test(r ?? '1')) throw new OptionError(`-r must be a count or -1, not ${r}`);
    const repetitions = r === '-1' ? Number.POSITIVE_INFINITY : Number(r ?? 1);
    return { kind: 'command', words, scriptPath, readsLastArgument: x, repetitions };
  }
  if (x || r !== undefined) throw new OptionError('-x and -r need a command');
  if (!scan) return { kind: pipe ? 'pipe' : 'lines' };
  const match = pattern === undefined ? [] : ['MATCH', pattern];
  return { kind: 'scan', options: count === undefined ? match : [...match, 'COUNT', count] };
}

function styleOf(values: Values, isTerminal: boolean): Style {
  if (values.json) return { kind: 'json' };
  if (values.csv) return { kind: 'csv' };
  if (values['no-raw'] ?? (isTerminal && !values.raw)) return { kind: 'typed' };
  return { kind: 'raw', delimiter: values.d ?? '\n', end: values.D ?? '\n' };
}

function millisecondsOf(flag: string, seconds: string): number {
  if (/^(\d{1,6}(\.\d*)?|\.\d+)$/.test(seconds)) return Number(seconds) * 1000;
  throw new OptionError(`${flag} must be a number of seconds, not ${seconds}`);
}
