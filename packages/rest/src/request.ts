// Hot path: per request. What the URL and the headers of a request ask for.

import type { RestRequest } from './contract.ts';
import { Refusal } from './limits.ts';

export type Route =
  | { readonly kind: 'command' | 'pipeline' | 'multi-exec' }
  /** The body stands between `args` and `options`. */
  | {
      readonly kind: 'path';
      readonly args: Uint8Array[];
      readonly options: Uint8Array[];
      /** Whether an empty body or a trailing slash stands for an empty argument. */
      readonly emptyValue: 'given' | 'if-needed' | 'never';
    }
  | { readonly kind: 'events'; readonly args: (string | Uint8Array)[] };

export type Format = 'json' | 'base64' | 'resp2';

const TOKEN_PARAMETER = '_token=';
const SCRIPT = /^(eval|fcall)/i;
const BEARER = /^bearer +/i;
const USUAL_ROUTES = new Map<string, Route>([
  ['/', { kind: 'command' }],
  ['/pipeline', { kind: 'pipeline' }],
  ['/multi-exec', { kind: 'multi-exec' }],
]);

/** Empty if the request has none. */
export function tokenOf({ url = '', headers }: RestRequest): string {
  const { authorization } = headers;
  if (typeof authorization === 'string' && BEARER.test(authorization))
    return authorization.slice('bearer '.length).trim();
  const pair = pairsOf(url).find((one) => one.startsWith(TOKEN_PARAMETER));
  return unescaped(pair?.slice(TOKEN_PARAMETER.length) ?? '');
}

export function routeOf({ url = '/', method = 'POST' }: RestRequest): Route {
  return USUAL_ROUTES.get(url) ?? parseRoute(url, method === 'POST' || method === 'PUT');
}

function parseRoute(url: string, hasBody: boolean): Route {
  const segments = url.split('?', 1)[0].replace(/^\/+/, '').split('/');
  const pairs = pairsOf(url).filter((one) => !one.startsWith(TOKEN_PARAMETER));
  const name = segments[0].toLowerCase();
  const rest = segments.slice(1).join('/');
  if (name === 'monitor') return { kind: 'events', args: [name] };
  if (name === 'subscribe' || name === 'psubscribe') {
    // Older clients do not encode the name, so it may contain / and ?.
    const query = pairs.length === 1 && !pairs[0].includes('=') ? `?${pairs[0]}` : '';
    return { kind: 'events', args: rest + query === '' ? [name] : [name, bytesOf(rest + query)] };
  }
  const usual = rest === '' ? USUAL_ROUTES.get(`/${name}`) : undefined;
  const options = pairs
    .filter(Boolean)
    .flatMap((pair) => pair.replaceAll('+', ' ').split(/=(.*)/s, 2));
  if (usual !== undefined) return usual;
  const hasSlash = segments.length > 1 && segments.at(-1) === '';
  const args = (hasSlash ? segments.slice(0, -1) : segments).map(bytesOf);
  // A script has run before it returns an error about arguments.
  const mayBeEmpty = (hasSlash || (hasBody && args.length > 1)) && !SCRIPT.test(unescaped(name));
  // SET would take an option for its value, and scripts have no fixed number of arguments.
  const isGiven = name === 'set' ? mayBeEmpty && args.length === 2 : hasSlash && SCRIPT.test(name);
  const emptyValue = isGiven ? 'given' : mayBeEmpty ? 'if-needed' : 'never';
  return { kind: 'path', args, options: options.map(bytesOf), emptyValue };
}

export function formatOf({ headers }: RestRequest): Format {
  const { 'upstash-encoding': encoding, 'upstash-response-format': given } = headers;
  if ((headers['content-encoding'] ?? 'identity') !== 'identity')
    throw new Refusal(415, 'ERR a compressed body is not supported');
  const isBase64 = encoding !== undefined && String(encoding).toLowerCase() === 'base64';
  const format = given === undefined ? 'json' : String(given).toLowerCase();
  if (format === 'json') return isBase64 ? 'base64' : 'json';
  if (format === 'resp2' && !isBase64) return format;
  throw new Refusal(400, 'ERR Upstash-Response-Format must be json, or resp2 without base64');
}

/** Upstash's client sends headers of its own, and parses each published message as JSON. */
export function isOfUpstashClient({ headers }: RestRequest): boolean {
  return Object.keys(headers).some((name) => name.startsWith('upstash-'));
}

function pairsOf(url: string): string[] {
  return url.includes('?') ? url.slice(url.indexOf('?') + 1).split('&') : [];
}

/** The result has one character for each byte. A % that begins no escape stays. */
function unescaped(text: string): string {
  return text.replace(/%([\da-f]{2})/gi, (_, hex) => String.fromCharCode(Number.parseInt(hex, 16)));
}

function bytesOf(text: string): Uint8Array {
  const characters = unescaped(text);
  const bytes = new Uint8Array(characters.length);
  for (let i = 0; i < bytes.length; i++) bytes[i] = characters.charCodeAt(i);
  return bytes;
}
