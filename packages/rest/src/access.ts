// Hot path: per request. Which tokens and which web pages are served.

import { utf8 } from './byte-writer.ts';
import type { RestOptions, RestRequest, UserTokens } from './contract.ts';
import { Refusal } from './limits.ts';
import { RespValues } from './resp-values.ts';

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
  const login = userTokens && loginOf(given, userTokens);
  if (login) return { isReadOnly: false, login };
  throw new Refusal(401, 'WRONGPASS invalid or missing auth token');
}

/** The AUTH command of a user's token; null for any other text. */
export function loginOf(token: string, userTokens: UserTokens): Uint8Array | null {
  const opened = userTokens.open(token);
  if (!opened) return null;
  const sealed = new RespValues();
  sealed.append(opened);
  const [name, user] = sealed.elementsAt(0);
  if (sealed.wordAt(name) !== 'gentoken') return opened;
  const login = new RespValues();
  login.addCommand(['AUTH', sealed.contentAt(user), token]);
  return login.view();
}

/** Why a request may not use this subcommand of ACL, or null. */
export function tokenRefusal(name: string, grant: Grant, options: RestOptions): string | null {
  if (options.userTokens === undefined) return `ERR ACL ${name} needs a port for HTTP`;
  // Any other token could get that of a user without a password.
  return grant.isReadOnly || grant.login !== null
    ? `NOPERM ACL ${name} needs the main token`
    : null;
}

/** Answers ACL GENTOKEN, and returns the reply's offset. The token names its user, and is itself the password. */
export function generateToken(
  commands: RespValues,
  at: number,
  grant: Grant,
  options: RestOptions,
  replies: RespValues,
): number {
  const refusal = tokenRefusal('GENTOKEN', grant, options);
  if (refusal !== null) return replies.addError(refusal);
  const count = commands.countAt(at);
  if (count < 3 || count > 4)
    return replies.addError("ERR wrong number of arguments for 'acl|gentoken' command");
  // No server has this command, so a gateway of 0.6.0 refuses the token.
  const sealed = new RespValues();
  sealed.addCommand(['GENTOKEN', commands.contentAt(commands.elementsAt(at)[2])]);
  const start = replies.length;
  replies.addBulk(utf8((options.userTokens as UserTokens).seal(sealed.view())));
  return start;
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
