// Where a local cluster listens. Its nodes always reach each other on loopback, so `--bind` may differ from start to start.

import { isIPv6 } from 'node:net';
import { hostname, networkInterfaces } from 'node:os';

export const LOOPBACK = '127.0.0.1';

export interface Binding {
  /** The addresses on which the nodes and the proxy listen. */
  readonly addresses: readonly string[];
  readonly nodeArguments: readonly string[];
  /** What the servers' certificate must name beside loopback. */
  readonly certifiedHosts: readonly string[];
  /** Lines for the user; empty if only this machine can connect. */
  readonly note: string;
}

/** `address` is the IP address of `--bind`. */
export function bindingOf(address: string): Binding {
  if (address === LOOPBACK) {
    return {
      addresses: [address],
      nodeArguments: ['--bind', address],
      certifiedHosts: [],
      note: '',
    };
  }
  const addresses = address === '0.0.0.0' ? [address] : [LOOPBACK, address];
  const listening = ['--bind', ...addresses, '--protected-mode', 'no'];
  const warning = `The nodes and the proxy listen on ${address} without a password: every client that reaches them has all rights.\n`;
  if (/^[0.:]+$/.test(address)) {
    const own = Object.values(networkInterfaces()).flatMap((list) => list ?? []);
    return {
      addresses,
      nodeArguments: listening,
      certifiedHosts: [hostname(), ...own.map((one) => one.address)],
      note: `${warning}Redirections name ${LOOPBACK}. On other machines use the proxy, or give --bind one address.\n`,
    };
  }
  const announced = `--cluster-announce-client-${isIPv6(address) ? 'ipv6' : 'ipv4'}`;
  return {
    addresses,
    nodeArguments: [...listening, announced, address],
    certifiedHosts: [address],
    note: /^127\.|^::1$/.test(address) ? '' : warning,
  };
}
