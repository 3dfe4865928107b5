// The command line of `slotmesh dashboard`. As with the proxy, `--port` and `--password` concern its own clients, and the flags of
// redis-cli the nodes.

import {
  CONNECTION_FLAGS,
  CONNECTION_HELP,
  OptionError,
  parseFlags,
  readDestination,
  readPasswordFile,
} from '@slotmesh/connect';
import type { DashboardOptions } from '@slotmesh/dashboard';
import { DEFAULT_DASHBOARD_PORT } from '../ports.ts';

export const USAGE: string = `Usage: slotmesh dashboard ADDR... [options]

Serves a live page and /metrics for a cluster of slotmesh, Redis or Valkey. ADDR is the address or URL of any node.

Example:
  slotmesh dashboard 127.0.0.1:7000 --allow-data

  --port N               port of the page (${DEFAULT_DASHBOARD_PORT}, or the next free one); 0 for any free one
  --bind ADDRESS         where to listen (127.0.0.1); an address that other machines reach needs a password
  --password PASSWORD    password of the page, which ps shows; better in SLOTMESH_DASHBOARD_PASSWORD or in a file
  --password-file PATH   file with that password
  --allow-host NAME      a host name by which browsers reach the page; may be repeated
  --allow-data           lets the page read keys and values, in a key browser and a console
  --allow-actions        lets the page fail over, rebalance, and pause or cancel migrations;
                         with --allow-data it can also change keys

The nodes:
${CONNECTION_HELP.replace('-p, --port PORT', '-p PORT        ')}`;

const FLAGS = {
  ...CONNECTION_FLAGS,
  'node-port': CONNECTION_FLAGS.port,
  port: { type: 'string' },
  bind: { type: 'string' },
  'password-file': { type: 'string' },
  'allow-host': { type: 'string', multiple: true },
  'allow-actions': { type: 'boolean' },
  'allow-data': { type: 'boolean' },
  help: { type: 'boolean' },
} as const;

const PORT_MAX = 65_535;

export interface DashboardCommand {
  readonly options: Omit<DashboardOptions, 'port'>;
  /** Null if it is not given. */
  readonly port: number | null;
}

/** Null for `--help`. @throws OptionError */
export function parseDashboardCommand(
  args: readonly string[],
  environment: NodeJS.ProcessEnv,
): DashboardCommand | null {
  const { values, positionals } = parseFlags(args, FLAGS);
  if (values.help) return null;
  const { port, password, 'password-file': passwordFile, 'node-port': nodePort, ...rest } = values;
  const ofNodes = { ...rest, ...(nodePort !== undefined && { port: nodePort }) };
  const { addresses, login, tls } = readDestination(ofNodes, positionals, environment);
  if (addresses.length === 0)
    throw new OptionError('give the address of a node, such as 127.0.0.1:7000');
  if (login.database)
    throw new OptionError('the dashboard shows whole nodes: leave out the database');
  if (port !== undefined && !(/^\d+$/.test(port) && Number(port) <= PORT_MAX)) {
    throw new OptionError(`--port must be a number from 0 to ${PORT_MAX}, not ${port}`);
  }
  if (password !== undefined && passwordFile !== undefined) {
    throw new OptionError('give either --password or --password-file');
  }
  // An unset variable of the shell must not open the page.
  if (password === '') throw new OptionError('--password is empty');
  const allowedHosts = values['allow-host'] ?? [];
  const notAName = allowedHosts.find((name) => !/^[\w.-]+$/.test(name));
  if (notAName !== undefined) {
    throw new OptionError(`--allow-host takes a host name alone, not ${notAName}`);
  }
  const { user, password: nodePassword } = login;
  return {
    port: port === undefined ? null : Number(port),
    options: {
      seeds: addresses,
      ...(tls && { tls }),
      ...(nodePassword !== undefined && {
        credentials: {
          ...(user && { user }),
          get password() {
            return login.password ?? nodePassword;
          },
        },
      }),
      ...(values.bind !== undefined && { bind: values.bind }),
      password:
        passwordFile === undefined
          ? (password ?? environment.SLOTMESH_DASHBOARD_PASSWORD ?? '')
          : readPasswordFile(passwordFile),
      allowedHosts,
      allowsData: values['allow-data'] ?? false,
      allowsActions: values['allow-actions'] ?? false,
    },
  };
}
