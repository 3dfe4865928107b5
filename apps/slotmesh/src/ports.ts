// Ports that are free, for servers whose user has not chosen one.

import { createServer } from 'node:net';
import { UsageError } from './errors.ts';

/** How many ports are tried if the user has not chosen one. */
export const PORTS_TRIED = 100;

export const DEFAULT_DASHBOARD_PORT = 7780;

/** Whether a server can listen on the port; without `host` on all addresses. */
export function isFree(port: number, host?: string): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen({ port, host }, () => server.close(() => resolve(true)));
  });
}

/** The first free port from `first` on. @throws UsageError */
export async function nextFreePort(first: number): Promise<number> {
  for (let port = first; port < first + PORTS_TRIED; port++) {
    // Some systems let a server listen on all addresses although another one has the port on the loopback address.
    if ((await isFree(port)) && (await isFree(port, '127.0.0.1'))) return port;
  }
  throw new UsageError(`no port from ${first} to ${first + PORTS_TRIED - 1} is free`);
}
