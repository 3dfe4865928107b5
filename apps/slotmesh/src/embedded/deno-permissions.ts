// Deno names a missing permission in the error that it throws. But it throws that of a port in a later turn, which ends the program.

import type { CheckedOptions } from './options.ts';
import { LOOPBACK } from './relay-ports.ts';

interface Permissions {
  requestSync(wanted: { name: 'net'; host?: string }): { state: string };
}

/** Throws if Deno forbids the sockets that these options need. */
export function checkNetPermission({ port, shared }: CheckedOptions): void {
  const permissions = (globalThis as { Deno?: { permissions?: Permissions } }).Deno?.permissions;
  const lacks = (scope: { host?: string }): boolean =>
    permissions !== undefined &&
    permissions.requestSync({ name: 'net', ...scope }).state !== 'granted';
  // The names of its sockets are random, so no narrower permission covers them.
  if (shared && lacks({})) throw new Error('the option shared needs --allow-net');
  if (port !== null && lacks({ host: `${LOOPBACK}:${port}` })) {
    throw new Error(`its port needs --allow-net=${LOOPBACK}. With { port: false } it opens none`);
  }
}
