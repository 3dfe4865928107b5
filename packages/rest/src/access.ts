// Hot path: per request. Which tokens and which web pages are served.

import type { RestOptions, RestRequest } from './contract.ts';
import { Refusal } from './limits.ts';

/** What a token stands for. */
export interface Grant {
  readonly isReadOnly: boolean;
  /** The AUTH command of a user's token. */
  readonly login: Uint8Array | null;
}

const FULL: Grant = { isReadOnly: false, login: null };
const READ_ONLY: Grant = { isReadOnly: true, login: null };
const TOKEN = /^[!-~]{1,1024}$/;
const ORIGIN = /^(\*|[a-z][a-z\d+.-]*:\/\/[a-z\d._:[\]-]+)$/;
const OPTION_TYPES: Readonly<Record<keyof RestOptions, string>> = {
  token: 'string',
  readOnlyToken: 'string',
  origins: 'array',
  onRepeat: 'function',
  userTokens: 'object',
};
const PREFLIGHT_SECONDS = '600';

/** Throws a TypeError, which quotes no token. */
export function checkOptions(options: RestOptions): void {
  for (const [name, type] of Object.entries(OPTION_TYPES)) {
    const value = options[name as keyof RestOptions];
    if (value !== undefined && (Array.isArray(value) ? 'array' : typeof value) !== type)
      throw new TypeError(`${name} must have the type ${type}`);
  }
  const { token, readOnlyToken, origins = [] } = options;
  if (!token) throw new TypeError('a token is needed');
  if (![token, readOnlyToken || token].every((one) => TOKEN.test(one)))
    throw new TypeError('a token must have up to 1024 printable ASCII characters, and no space');
  if (readOnlyToken === token)
    throw new TypeError('the read-only token must differ from the other');
  const wrong = origins.find((origin) => !ORIGIN.test(origin));
  if (wrong !== undefined)
    throw new TypeError(
      `${wrong} is no origin: give one in lower case and without a path, such as https://app.example`,
    );
}

export function grantOf(given: string, { token, readOnlyToken, userTokens }: RestOptions): Grant {
  if (isSecret(given, token)) return FULL;
  if (readOnlyToken && isSecret(given, readOnlyToken)) return READ_ONLY;
  const login = userTokens?.open(given);
  if (login) return { isReadOnly: false, login };
  throw new Refusal(401, 'WRONGPASS invalid or missing auth token');
}

/** The time does not depend on where they differ. */
function isSecret(given: string, secret: string): boolean {
  let difference = given.length ^ secret.length;
  for (let i = 0; i < given.length; i++)
    difference |= given.charCodeAt(i) ^ secret.charCodeAt(i % secret.length);
  return difference === 0;
}

/** The headers of CORS. A foreign page is refused, because a browser would only hide the response after the command has run. */
export function originHeaders(
  { method, headers }: RestRequest,
  { origins }: RestOptions,
): string[] {
  // An image or a link has no Origin.
  const { origin, 'sec-fetch-site': site = 'none' } = headers;
  if (origin === undefined && (site === 'none' || site === 'same-origin')) return [];
  if (typeof origin !== 'string' || !origins?.some((one) => one === origin || one === '*'))
    throw new Refusal(403, 'NOPERM the origin of this web page is not among rest-origins');
  const allowed = ['access-control-allow-origin', origin, 'vary', 'origin'];
  if (method !== 'OPTIONS') return [...allowed, 'access-control-expose-headers', '*'];
  return [
    ...allowed,
    ...['access-control-allow-methods', 'PUT', 'access-control-max-age', PREFLIGHT_SECONDS],
    ...['access-control-allow-headers', 'authorization, *'],
  ];
}
