// Upstash's HTTP protocol in a worker.

import type { Socket } from 'node:net';
import type { Logger, TlsServer } from '@slotmesh/io';
import type { ProxyCore } from '@slotmesh/proxy-core';
import type { RestBackend, RestOptions } from '@slotmesh/rest';
import { connectDirectly, RestGateway, RestServer } from '@slotmesh/rest/internal';
import { type ProxySettings, SettingsError } from '../settings/settings.ts';

export interface RestClients {
  /** The connections that are not yet clients of the core. */
  readonly newcomers: ReadonlySet<Socket>;
  accept(socket: Socket, id: number, tls: TlsServer | undefined): void;
  drain(): void;
  close(): void;
}

/** Rejects with a SettingsError if a token or an origin is wrong. */
export async function checkRest(settings: ProxySettings): Promise<void> {
  if (settings.restPort === undefined) return;
  try {
    new RestGateway(optionsOf(settings));
  } catch (error) {
    throw new SettingsError(`rest-port: ${(error as Error).message}`);
  }
}

export async function startRest(
  core: ProxyCore,
  settings: () => ProxySettings,
  log: Logger,
): Promise<RestClients> {
  const onRepeat = (count: number): void =>
    log.warning(
      `A node has failed: ${count} commands of an HTTP request are repeated, and may run twice`,
    );
  const rest = new RestServer({
    ...optionsOf(settings()),
    ...(settings().restRepeatWrites === true && { onRepeat }),
    warn: (message) => log.warning(message),
  });
  const newcomers = new Set<Socket>();
  return {
    newcomers,
    accept(socket, id, tls) {
      newcomers.add(socket.once('close', () => newcomers.delete(socket)));
      const backend: RestBackend = {
        connect(replies) {
          newcomers.delete(socket);
          return connectDirectly(socket, replies, (connection) =>
            core.accept(Object.assign(connection, { isHttp: true }), id),
          );
        },
        login: () => loginOf(settings()),
      };
      rest.accept(socket, backend, tls);
    },
    drain: () => rest.drain(),
    close: () => rest.close(),
  };
}

function optionsOf({
  restToken = '',
  restReadonlyToken = '',
  restOrigins = [],
}: ProxySettings): RestOptions {
  return { token: restToken, readOnlyToken: restReadonlyToken, origins: restOrigins };
}

/** What gives a client the rights of the proxy. A user without a password accepts any. */
function loginOf({ passLogin, password, nodeUser, nodePassword }: ProxySettings): string[] {
  if (passLogin) return [nodeUser || 'default', nodePassword || 'any'];
  return password === '' ? [] : [password];
}
