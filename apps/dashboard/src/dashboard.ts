// Joins an observer and an HTTP server.

import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createTlsClient, formatAddress, OptionError, type TlsSettings } from '@slotmesh/connect';
import { ListenError } from '@slotmesh/io';
import { type OptionRules, option, readOptions } from '@slotmesh/machine/internal';
import type { Observer, ObserverOptions } from '@slotmesh/observer';
import { currentView } from './current-view.ts';
import type { DataService } from './data/data-service.ts';
import { Guard, isLoopback } from './guard.ts';
import { nodeHost } from './node-host.ts';
import { Routes } from './routes.ts';

const CONNECTIONS_MAX = 256;
const REQUEST_MS_MAX = 10_000;

/** The cluster to watch, and who may see it. */
export interface DashboardOptions extends Omit<ObserverOptions, 'host'> {
  /** 0 = any free one. */
  readonly port: number;
  /** The address to listen on. 127.0.0.1 by default. One that is not a loopback address needs a password. */
  readonly bind?: string;
  /** For HTTP Basic authentication, with any user name. None by default. */
  readonly password?: string;
  /** The names by which browsers reach the dashboard, beside `bind`, `localhost` and IP addresses. */
  readonly allowedHosts?: readonly string[];
  /** Lets the page read keys and values. With `allowsActions` it can also change them. False by default. */
  readonly allowsData?: boolean;
  /** For the connections to the nodes. The page itself has no TLS. */
  readonly tls?: TlsSettings;
  /** Called with an error that is a bug. It ends one request or one poll, and never the process. Prints it by default. */
  readonly onError?: (error: unknown) => void;
}

const RULES: OptionRules<DashboardOptions> = {
  port: option.amount,
  bind: option.text,
  password: option.text,
  seeds: option.object,
  allowedHosts: option.object,
  credentials: option.nested({}),
  allowsActions: option.flag,
  allowsData: option.flag,
  tls: option.objectOrTrue,
  onError: option.callback,
};

/** A dashboard that listens. */
export interface Dashboard {
  /** The address of the page, with a slash at its end. */
  readonly url: string;
  readonly port: number;
  /** Looks for the cluster. Resolves with the reason why no node answers, or with null. */
  probe(): Promise<string | null>;
  /** Closes all connections. A rebalance that runs is abandoned, as if its tool had been killed. */
  stop(): Promise<void>;
}

/**
 * Starts a dashboard. It contacts no node before the first request.
 * @throws ListenError; OptionError if `bind` needs a password, or a file of `tls` is wrong
 */
export async function startDashboard(given: DashboardOptions): Promise<Dashboard> {
  const options = readOptions(RULES, given);
  const { bind = '127.0.0.1', password = '', allowedHosts = [], onError = console.error } = options;
  const refuseListening = (error: unknown): never => {
    throw new ListenError(formatAddress({ host: bind, port: options.port }), error);
  };
  // An empty host would listen on all addresses.
  if (bind === '') throw new OptionError('the address to listen on is empty');
  const { address } = await lookup(bind).catch(refuseListening);
  if (password === '' && !isLoopback(address)) {
    throw new OptionError(`other machines can reach ${bind}, so the dashboard needs a password`);
  }
  const tls = createTlsClient(options.tls, options.seeds);

  // Every local cluster has a dashboard, and most are never opened. So the observer's code is loaded at the first request.
  let loaded: Promise<Observer> | null = null;
  const observer = (): Promise<Observer> => {
    loaded ??= import('@slotmesh/observer').then(({ createObserver }) =>
      createObserver({ ...options, host: nodeHost(onError, tls) }),
    );
    return loaded;
  };
  let service: Promise<DataService> | null = null;
  const data = (): Promise<DataService> => {
    service ??= import('./data/data-service.ts').then(
      async ({ DataService }) => new DataService(await observer(), options, tls),
    );
    return service;
  };
  const guard = new Guard(password, [bind, ...allowedHosts]);
  const routes = new Routes(
    guard,
    observer,
    options.allowsActions ?? false,
    options.allowsData ? data : null,
  );
  const server = createServer({ requestTimeout: REQUEST_MS_MAX }, (request, response) => {
    routes.answer(request, response).catch((error: unknown) => {
      response.destroy();
      onError(error);
    });
  });
  server.maxConnections = CONNECTIONS_MAX;
  await once(server.listen(options.port, address), 'listening').catch(refuseListening);
  server.on('error', onError);

  const { port } = server.address() as AddressInfo;
  const host = address === '0.0.0.0' || address === '::' ? 'localhost' : bind;
  return {
    url: `http://${formatAddress({ host, port })}/`,
    port,
    probe: async () => (await currentView(await observer())).health.problem,
    async stop() {
      const closed = new Promise((resolve) => server.close(resolve));
      server.closeAllConnections();
      await closed;
      (await loaded)?.stop();
    },
  };
}
