// The addresses that members have had: `<host>:<port>@<bus port>`, joined by `,`. A node looks there for members whose address it has
// lost. If all nodes forgot them in a restart, none might know where another one is.

import type { NodeAddress } from '@slotmesh/topology';
import { NodesConfError } from './errors.ts';
import { isHost, isPort } from './nodes-conf.ts';

const isValid = ({ host, port, busPort }: NodeAddress): boolean =>
  host !== '' && isHost(host) && isPort(port) && isPort(busPort);

/** Leaves out a host that no line could hold. */
export function formatAddresses(addresses: readonly NodeAddress[]): string {
  return addresses
    .filter(isValid)
    .map(({ host, port, busPort }) => `${host}:${port}@${busPort}`)
    .join(',');
}

export function readAddresses(word: string): NodeAddress[] {
  return word.split(',').map((text) => {
    const [, host = '', port, busPort] = /^(.+):(\d+)@(\d+)$/.exec(text) ?? [];
    return { host, port: Number(port), altPort: 0, busPort: Number(busPort) };
  });
}

export function checkAddresses(word: string, line = 0): string {
  if (typeof word === 'string' && readAddresses(word).every(isValid)) return word;
  throw new NodesConfError('BAD_VARS', line, 'each former address needs a host and two ports');
}
