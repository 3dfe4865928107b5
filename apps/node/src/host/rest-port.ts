// `slotmesh-rest-port`: Upstash's HTTP protocol on the addresses of `bind`.

import { listenForSockets } from '@slotmesh/io';
import type { RestBackend } from '@slotmesh/rest';
import { connectDirectly, RestServer } from '@slotmesh/rest/internal';
import { type Config, type Log, type Server, StartError } from '@slotmesh/server';
import type { NodeCertificates } from './certificates.ts';
import { Listeners } from './listeners.ts';
import { tlsServerOf } from './socket-acceptor.ts';

const NEED_PORT = [
  'slotmesh-rest-token',
  'slotmesh-rest-readonly-token',
  'slotmesh-rest-origins',
] as const;

export interface RestPort {
  /** Throws a {@link StartError}. */
  open(): void;
  close(): void;
}

/** Null without the port. Rejects with a {@link StartError}. */
export async function prepareRestPort(
  server: Server,
  certificates: NodeCertificates,
  log: Log,
): Promise<RestPort | null> {
  const { config, clients } = server;
  const port = config.number('slotmesh-rest-port');
  const problem = problemOf(config);
  if (problem !== null) throw new StartError(problem);
  if (port === 0) return null;
  let rest: RestServer;
  try {
    rest = new RestServer({
      token: tokenOf(config),
      readOnlyToken:
        config.text('slotmesh-rest-readonly-token') ||
        (process.env.SLOTMESH_REST_READONLY_TOKEN ?? '').trim(),
      origins: config.text('slotmesh-rest-origins').match(/[^\s,]+/g) ?? [],
      warn: (message) => log.warning(message),
      room: clients.handshakesMax,
    });
  } catch (error) {
    throw new StartError(`slotmesh-rest-port: ${(error as Error).message}`);
  }
  const listeners = new Listeners(config, log, (place) =>
    listenForSockets(place, (socket) => {
      const backend: RestBackend = {
        connect: (replies) =>
          connectDirectly(
            socket,
            replies,
            clients.acceptWithToken,
            () => server.persistence.isEnding,
            rest.outputOf(socket),
          ),
      };
      const security = config.isOn('slotmesh-rest-tls') ? certificates.context('clients') : null;
      rest.accept(
        socket,
        backend,
        security?.kind === 'certificates' ? tlsServerOf(security) : undefined,
      );
    }),
  );
  await listeners.resolveNames();
  const listen = (): string | null =>
    listeners.listen([{ port }]) && `Failed listening on port ${port} (slotmesh-rest-port).`;
  return {
    open() {
      const failure = listen();
      if (failure !== null) throw new StartError(failure);
      config.onChange(['bind'], listen);
      config.onChange(['tls-port'], () => problemOf(config));
    },
    close() {
      listeners.listen([]);
      rest.close();
    },
  };
}

/** The variables that `Redis.fromEnv()` reads. The output often ends in a log, so it has only a token from the command line. */
export function restVariables(config: Config, commandLine: string): string {
  const port = config.number('slotmesh-rest-port');
  if (port === 0) return '';
  const scheme = config.isOn('slotmesh-rest-tls') ? 'https' : 'http';
  const address = config.words('bind')[0].replace(/^-/, '');
  const host = address.replace(/^(\*|0\.0\.0\.0)$/, '127.0.0.1').replace(/^::\*?$/, '::1');
  const url = `UPSTASH_REDIS_REST_URL=${scheme}://${host.includes(':') ? `[${host}]` : host}:${port}\n`;
  const token = /^slotmesh-rest-token /m.test(commandLine) && config.text('slotmesh-rest-token');
  return token ? `${url}UPSTASH_REDIS_REST_TOKEN=${token}\n` : url;
}

function tokenOf(config: Config): string {
  return config.text('slotmesh-rest-token') || (process.env.SLOTMESH_REST_TOKEN ?? '').trim();
}

function problemOf(config: Config): string | null {
  const isTls = config.isOn('slotmesh-rest-tls');
  if (config.number('slotmesh-rest-port') === 0) {
    const given = isTls ? 'slotmesh-rest-tls' : NEED_PORT.find((name) => config.text(name) !== '');
    return given === undefined ? null : `${given} needs --rest-port`;
  }
  if (config.isOn('cluster-enabled'))
    return 'HTTP clients cannot follow a failover or a slot: give --rest-port to the proxy, not to a node of a cluster';
  if (config.words('bind').join('') === '') return '--rest-port needs an address in bind';
  if (tokenOf(config) === '')
    return '--rest-port needs --rest-token, or the variable SLOTMESH_REST_TOKEN';
  return isTls && config.number('tls-port') === 0 ? '--rest-tls yes needs tls-port' : null;
}
