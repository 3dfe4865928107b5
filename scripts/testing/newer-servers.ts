// The latest Redis and Valkey, for tests. Debian has older ones, so they come from conda-forge, into a folder of this repository.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type CondaProgram, condaFolderOf, ensureCondaPrograms } from './conda.ts';
import { type Machine, thisMachine } from './install-programs.ts';
import { describeIfInstalled } from './installed.ts';
import { stoppingServers } from './stopping-servers.ts';

/** A server that takes the command line of redis-server. */
export interface NewerServer extends CondaProgram {
  /** What stands before the directives: nothing. */
  readonly args: readonly string[];
  /** The program that fits it in the place of redis-cli. */
  readonly cli: string;
}

function newer(name: string, program: string, version: string): NewerServer {
  const folder = condaFolderOf(`${program}-${version}`);
  const bin = join(folder, 'bin');
  const command = join(bin, `${program}-server`);
  const cli = join(bin, `${program}-cli`);
  return { name, folder, package: `${program}-server=${version}`, command, args: [], cli };
}

export const REDIS_8: NewerServer = newer('Redis 8', 'redis', '8.8');
export const VALKEY_9: NewerServer = newer('Valkey 9', 'valkey', '9.1');
/** The oldest source of a live import. Only a build server installs it. */
export const REDIS_6: NewerServer = newer('Redis 6', 'redis', '6.2');
export const NEWER_SERVERS: readonly NewerServer[] = [REDIS_8, VALKEY_9];

/** Installs those that are missing, if it can. Returns null when all are there, otherwise one line that says why they are not. */
export function ensureNewerServers(
  say: (line: string) => void,
  machine: Machine = thisMachine,
): string | null {
  return ensureCondaPrograms(say, NEWER_SERVERS, 'cannot be compared with', machine);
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
