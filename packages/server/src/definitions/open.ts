// Connects the definitions that a cluster keeps equal to the parts of a server. Any peer on the bus could create a user,
// so the bus has to be protected for as long as one of the settings is on.

import { StartError } from '../runtime/start-error.ts';
import type { ServerOptions, ServerParts } from '../server-parts.ts';
import { DefinitionSync, SYNC_DIRECTIVES } from './definition-sync.ts';
import { UserStore } from './user-store.ts';

/** To be called before the server listens. @throws StartError */
export function openDefinitions(server: ServerParts, { host, config, log }: ServerOptions): void {
  const { cluster, security, processor, guard, heartbeat } = server;
  const nameInUse = (): string | undefined => SYNC_DIRECTIVES.find((name) => config.isOn(name));
  const refusal = (): string | null => {
    const name = nameInUse();
    if (name === undefined || (cluster !== null && security.isBusProtected)) return null;
    return cluster === null
      ? `${name} needs cluster-enabled yes`
      : `${name} needs a protected bus: set slotmesh-secret-file or tls-cluster`;
  };
  const problem = refusal();
  if (problem !== null) throw new StartError(`${problem}.`);
  config.onChange(SYNC_DIRECTIVES, refusal);
  security.demandBusProtection(() => (nameInUse() === undefined ? null : `${nameInUse()} is yes`));
  if (cluster === null) return;
  const users = new UserStore(config.users, () => cluster.definitions?.shared('users') ?? null);
  cluster.definitions = new DefinitionSync({
    ...{ host, config, log, guard, heartbeat, cluster },
    tablePath: server.path('cluster-config-file'),
    stores: { users, functions: processor.libraryStore() },
    stateChanged: () => processor.stateChanged(),
  });
  cluster.definitions.open();
}
