// Addresses as people type them: host:port, IPv6 with or without brackets, the path of a unix socket, or a URL.

import { isIPv6 } from 'node:net';
import { OptionError } from './errors.ts';
import { withoutPassword } from './passwords.ts';

/** Where a server accepts clients. With port 0, `host` is the path of a unix socket, as in CLIENT LIST. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

/** An address, and what a URL says about the login. */
export interface Endpoint {
  readonly address: Address;
  readonly user?: string;
  readonly password?: string;
  readonly database?: number;
  /** The scheme is `rediss` or `valkeys`. */
  readonly tls?: true;
}

export const DEFAULT_PORT = 6379;

const PORT_MAX = 65_535;
const SCHEME = /^([a-z][a-z\d+.-]*):\/\//i;
const HOST_NAME = /^[\p{L}\p{N}_.-]+$/u;
const URL_FORM = 'redis://[[USER]:PASSWORD@]HOST[:PORT][/DATABASE]';

/**
 * Parses `host:port`, `[::1]:port`, `/path/of/socket`, or a URL with the scheme `redis`, `rediss`, `valkey`, `valkeys` or `unix`.
 * @throws OptionError
 */
export function parseEndpoint(text: string): Endpoint {
  const trimmed = text.trim();
  const [prefix, scheme] = SCHEME.exec(trimmed) ?? [];
  if (prefix !== undefined) return parseUrl(scheme.toLowerCase(), trimmed.slice(prefix.length));
  if (/^\.{0,2}\//.test(trimmed)) return { address: { host: trimmed, port: 0 } };
  if (trimmed.includes('@')) {
    throw new OptionError(`an address with a password must be a URL: ${URL_FORM}`);
  }
  const [, host, port] = /^(.+):(\d+)$/.exec(trimmed) ?? [];
  if (host === undefined || !isHost(host)) {
    throw new OptionError(`${withoutPassword(text)} is not an address: give host:port`);
  }
  return { address: { host: parseHost(host), port: parsePort(port) } };
}

/** A host name or an IP address, without brackets. @throws OptionError */
export function parseHost(text: string): string {
  if (isHost(text)) return withoutBrackets(text);
  throw new OptionError(`${withoutPassword(text)} is neither a host name nor an IP address`);
}

/** @throws OptionError */
export function parsePort(text: string): number {
  const port = /^\d+$/.test(text) ? Number(text) : 0;
  if (port > 0 && port <= PORT_MAX) return port;
  throw new OptionError(
    `${withoutPassword(text)} is not a port: give a number from 1 to ${PORT_MAX}`,
  );
}

/** @throws OptionError */
export function parseDatabase(text: string): number {
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw new OptionError(`${withoutPassword(text)} is not a database: give its number`);
}

/** The text that {@link parseEndpoint} reads back. */
export function formatAddress({ host, port }: Address): string {
  if (port === 0) return host;
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

function isHost(text: string): boolean {
  return HOST_NAME.test(text) || isIPv6(withoutBrackets(text));
}

function withoutBrackets(host: string): string {
  return host.replace(/^\[(.*)\]$/, '$1');
}

/** No error quotes the URL: in a malformed one, any part may be the password. */
function parseUrl(scheme: string, rest: string): Endpoint {
  if (scheme === 'rediss' || scheme === 'valkeys') return { ...parseUrl('redis', rest), tls: true };
  if (scheme !== 'redis' && scheme !== 'valkey' && scheme !== 'unix') {
    throw new OptionError(`${scheme}:// is not a scheme for a server: give redis:// or valkey://`);
  }
  // The last @ ends the password, so one with a bare @, / or # works too.
  const at = rest.lastIndexOf('@');
  const login = at < 0 ? {} : parseUserInfo(rest.slice(0, at));
  const [, place, query] = /^([^?]*)(?:\?(.*))?$/s.exec(rest.slice(at + 1)) ?? [];
  const endpoint = scheme === 'unix' ? parseUnixPlace(place) : parsePlace(place);
  if (!query) return { ...endpoint, ...login };
  const [, database] = /^db=(\d{1,9})$/.exec(query) ?? [];
  if (database === undefined) throw new OptionError('the only parameter of a URL is ?db=NUMBER');
  return { ...endpoint, ...login, database: Number(database) };
}

function parseUnixPlace(path: string): Endpoint {
  if (!path.startsWith('/')) throw new OptionError('the URL must be unix:///PATH');
  return { address: { host: decode(path), port: 0 } };
}

function parsePlace(place: string): Endpoint {
  const [, name, digits, database] =
    /^(\[.*\]|[^:/]*)(?::(\d*))?(?:\/(\d{0,9})\/?)?$/.exec(place) ?? [];
  // %25 starts the zone of an IPv6 address.
  const host = name === '' ? '127.0.0.1' : name?.replace('%25', '%');
  if (host === undefined || !isHost(host)) throw new OptionError(`the URL must be ${URL_FORM}`);
  const port = digits ? Number(digits) : DEFAULT_PORT;
  if (port === 0 || port > PORT_MAX) {
    throw new OptionError(`the port of the URL must be a number from 1 to ${PORT_MAX}`);
  }
  const address = { host: withoutBrackets(host), port };
  return database ? { address, database: Number(database) } : { address };
}

/** Without a colon the whole text is the password, as for redis-cli. */
function parseUserInfo(text: string): Pick<Endpoint, 'user' | 'password'> {
  const colon = text.indexOf(':');
  const password = decode(text.slice(colon + 1));
  if (colon > 0) return { user: decode(text.slice(0, colon)), password };
  return password === '' ? {} : { password };
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw new OptionError('the URL has a % that does not encode UTF-8: write a plain % as %25');
  }
}
