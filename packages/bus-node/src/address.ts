import { normalizeIp } from '@slotmesh/gossip';

export interface Address {
  readonly host: string;
  readonly port: number;
}

export const PORT_MAX = 65_535;

/** Reads `host:port` or `[IPv6]:port`. Returns null for anything else. */
export function parseAddress(text: unknown): Address | null {
  const match = typeof text === 'string' ? /^(?:\[(.+)\]|([\w.-]+)):(\d+)$/.exec(text) : null;
  if (match === null) return null;
  const [host, port] = [match[2] ?? normalizeIp(match[1]), Number(match[3])];
  return host !== null && port >= 1 && port <= PORT_MAX ? { host, port } : null;
}
