import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import type { Config } from '@slotmesh/server';

/**
 * The source address of outgoing connections; empty lets the kernel choose. As in redis-server, a `bind-source-addr` that
 * this machine lacks is ignored, because every connection would fail.
 */
export function sourceAddress(config: Config): string {
  const address = config.text('bind-source-addr');
  if (isIP(address) === 0) return '';
  if (address.startsWith('127.') || address === '::1') return address;
  const own = Object.values(networkInterfaces()).flat();
  return own.some((one) => one?.address === address) ? address : '';
}
