// The latest Redis and Valkey, for tests. Debian has older ones, so they come from conda-forge, into a folder of this repository.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Machine, thisMachine } from './install-programs.ts';
import { describeIfInstalled } from './installed.ts';
import { stoppingServers } from './stopping-servers.ts';

const FOLDER = fileURLToPath(new URL('../../node_modules/.cache/servers', import.meta.url));
/** Programs that install packages of conda-forge, with the same options. */
const INSTALLERS = ['micromamba', 'conda'];

/** A server that takes the command line of redis-server. */
export interface NewerServer {
  readonly name: string;
  /** The folder in which its package is installed. */
  readonly folder: string;
  /** The name and the version of the package. */
  readonly package: string;
  readonly command: string;
  /** What stands before the directives: nothing. */
  readonly args: readonly string[];
  /** The program that fits it in the place of redis-cli. */
  readonly cli: string;
}

function newer(name: string, program: string, version: string): NewerServer {
  const folder = join(FOLDER, `${program}-${version}`);
  const bin = join(folder, 'bin');
  const command = join(bin, `${program}-server`);
  const cli = join(bin, `${program}-cli`);
  return { name, folder, package: `${program}-server=${version}`, command, args: [], cli };
}

export const REDIS_8: NewerServer = newer('Redis 8', 'redis', '8.8');
export const VALKEY_9: NewerServer = newer('Valkey 9', 'valkey', '9.1');
export const NEWER_SERVERS: readonly NewerServer[] = [REDIS_8, VALKEY_9];

/** Installs those that are missing, if it can. Returns null when all are there, otherwise one line that says why they are not. */
export function ensureNewerServers(
  say: (line: string) => void,
  machine: Machine = thisMachine,
): string | null {
  const missing = NEWER_SERVERS.filter(({ command }) => !machine.exists(command));
  if (missing.length === 0) return null;
  const problem = `${missing.map(({ name }) => name).join(' and ')} cannot be compared with`;
  const installer = INSTALLERS.find((one) => machine.run(one, ['--version']).status === 0);
  if (installer === undefined) return `${problem}: there is no ${INSTALLERS.join(' or ')}`;
  for (const { name, folder, package: spec } of missing) {
    say(`installing ${name} with ${installer}`);
    const source = ['--override-channels', '--channel', 'conda-forge'];
    const { status, output } = machine.run(installer, [
      ...['create', '--quiet', '--yes', '--prefix', folder],
      ...[...source, spec],
    ]);
    if (status === 0) continue;
    return `${problem}: ${output.trim().split('\n').at(-1) || `exit code ${status}`}`;
  }
  return null;
}

/** A `describe` for each of the servers: all, unless told otherwise. */
export function describeWithNewerServers(
  name: string,
  fn: (server: NewerServer) => void,
  servers: readonly NewerServer[] = NEWER_SERVERS,
): void {
  for (const server of servers) {
    describeIfInstalled(
      server.name,
      existsSync(server.command),
      `${name}: ${server.name}`,
      () => stoppingServers(() => fn(server)),
      'where micromamba or conda is',
    );
  }
}
