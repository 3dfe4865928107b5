// A NODE of the command line, with the IP addresses of its host name.

import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { parseEndpoint, withoutPassword } from '@slotmesh/connect';
import type { NodeName } from '@slotmesh/operator';
import { UsageError } from './errors.ts';

/** `text`: an id, the beginning of one, an address, or a host alone. @throws UsageError */
export async function resolveNodeName(text: string): Promise<NodeName> {
  // An empty variable of the shell would be the beginning of every id.
  if (text.trim() === '') throw new UsageError('the name of a node is empty');
  const bare = text.replace(/^\[(.*)\]$/, '$1');
  // `::1:7000` is a valid IPv6 address too, but was always read as one with a port.
  const hasPort = /[:/]/.test(text) && bare === text;
  const { host, port } = hasPort ? parseEndpoint(text).address : { host: bare, port: null };
  // Short names such as `db2` are hexadecimal too. The resolver would read a number as an IP address.
  const isId = port === null && /^(\d+|[0-9a-f]{8,})$/i.test(host);
  const needsLookup = !isId && port !== 0 && isIP(host) === 0;
  // A name that only the nodes can resolve may still be one that they announce.
  const found = needsLookup ? await lookup(host, { all: true }).catch(() => []) : [];
  return { text: withoutPassword(text), hosts: [host, ...found.map((one) => one.address)], port };
}
