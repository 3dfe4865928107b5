// The command line of `slotmesh lost-writes`.

import { splitAddresses } from '@slotmesh/cluster/internal';
import {
  CONNECTION_FLAGS,
  CONNECTION_HELP,
  type Destination,
  OptionError,
  parseFlags,
  readDestination,
} from '@slotmesh/connect';

export const USAGE: string = `Usage: slotmesh lost-writes ADDR [--print | --delete] [options]

Lists the writes that nodes have given up and saved, for example after a failover. ADDR is the address
or URL of any node of a cluster, or of a standalone server.

Example:
  slotmesh lost-writes 127.0.0.1:7000 --print > lost.txt

  --print                writes them as commands for 'slotmesh cli --strict'; read them before the replay
  --delete               removes their files
  --file NAME            only the files with this name; may be repeated
  --json                 the list as JSON

The exit code is 1 if a node does not answer, because it may have more.

The nodes:
${CONNECTION_HELP}`;

const FLAGS = {
  ...CONNECTION_FLAGS,
  print: { type: 'boolean' },
  delete: { type: 'boolean' },
  json: { type: 'boolean' },
  file: { type: 'string', multiple: true },
  help: { type: 'boolean' },
} as const;

export interface LostWritesOptions {
  readonly action: 'list' | 'json' | 'print' | 'delete';
  readonly destination: Destination;
  /** Empty for all files. */
  readonly names: readonly string[];
}

/** Null for `--help`. @throws OptionError */
export function parseOptions(
  args: readonly string[],
  environment: NodeJS.ProcessEnv,
): LostWritesOptions | null {
  const { values, positionals } = parseFlags(args, FLAGS);
  if (values.help) return null;
  const destination = readDestination(values, positionals.flatMap(splitAddresses), environment);
  if (destination.addresses.length === 0 || positionals.length > 1) {
    throw new OptionError('give the address of one node, such as 127.0.0.1:7000');
  }
  if (destination.login.database) {
    throw new OptionError('a file has the writes of all databases: leave out the database');
  }
  const actions = (['print', 'delete', 'json'] as const).filter((name) => values[name]);
  if (actions.length > 1) throw new OptionError('give only one of --print, --delete and --json');
  return { action: actions.at(0) ?? 'list', destination, names: values.file ?? [] };
}
