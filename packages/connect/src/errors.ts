// The errors of this package. Each message names the cause and the way out, and never contains a password.

import type { ReplyError } from '@slotmesh/resp';

/** A wrong flag, address or password file. The message is the line to print. */
export class OptionError extends Error {
  override readonly name = 'OptionError';
  readonly code = 'USAGE';
}

/** A connection could not be opened, has failed, or was refused at the login. The message does not name the server. */
export class ConnectionError extends Error {
  override readonly name = 'ConnectionError';
  /** That of the OS, such as `ECONNREFUSED`, or `TIMEOUT`, `CLOSED`, `PROTOCOL` or `LOGIN`. */
  readonly code: string;
  /** With the code `LOGIN`: the server's refusal. */
  readonly reply: ReplyError | null;

  constructor(code: string, message: string, reply: ReplyError | null = null) {
    super(message);
    this.code = code;
    this.reply = reply;
  }
}

const CAUSES: ReadonlyMap<string, string> = new Map([
  ['ECONNREFUSED', 'nothing listens there; check the address, and that the server runs'],
  ['ENOTFOUND', 'the host name does not resolve; check its spelling'],
  ['EAI_AGAIN', 'the host name does not resolve, because no DNS server answers'],
  ['EHOSTUNREACH', 'there is no route to the host; check the address and the network'],
  ['ENETUNREACH', 'there is no route to the host; check the address and the network'],
  ['EADDRNOTAVAIL', 'this machine has no address from which to reach the host'],
  ['ETIMEDOUT', 'the host does not answer; check the address and the firewall'],
  ['ECONNRESET', 'the server has reset the connection'],
  ['ENOENT', 'the unix socket does not exist; check the path, and that the server runs'],
  ['EACCES', 'permission denied; check the mode of the unix socket'],
  [
    'ERR_TLS_CERT_ALTNAME_INVALID',
    "the server's certificate has another name; give it with --sni, or use --any-name",
  ],
  ['CERT_HAS_EXPIRED', "the server's certificate has expired"],
  ['CERT_NOT_YET_VALID', "the server's certificate is not valid yet; check the clocks"],
  ['ERR_SSL_WRONG_VERSION_NUMBER', 'this port has no TLS; check the port, or leave out --tls'],
  ...[
    ...['SELF_SIGNED_CERT_IN_CHAIN', 'DEPTH_ZERO_SELF_SIGNED_CERT', 'CERT_SIGNATURE_FAILURE'],
    ...['UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'UNABLE_TO_GET_ISSUER_CERT_LOCALLY'],
  ].map(
    (code) =>
      [
        code,
        "the authority of the server's certificate is unknown; give it with --cacert",
      ] as const,
  ),
  ...['ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED', 'ERR_SSL_TLSV1_ALERT_UNKNOWN_CA'].map(
    (code) =>
      [code, 'the server wants a certificate that it trusts; give --cert and --key'] as const,
  ),
]);

/** The error for a socket that has failed with a code of the OS. */
export function socketError(code: string): ConnectionError {
  return new ConnectionError(code, `${CAUSES.get(code) ?? 'the connection has failed'} (${code})`);
}

const LOGIN_ADVICE: readonly (readonly [RegExp, string])[] = [
  [/\bNOAUTH\b/, 'Give the password in REDISCLI_AUTH, with --pass-file or with --pass'],
  [/\bWRONGPASS\b|invalid password/, 'Check the password, and the user (--user)'],
  [/without any password configured/, 'The server has no password: leave it out'],
];

/** The beginnings of that advice. A program may have put other flags into it. */
const ADVISED = /Give the password in|Check the password,|The server has no password:/;

/** Appends the way out to a message that quotes a server's refusal of a login. Other messages stay as they are. */
export function withLoginAdvice(message: string): string {
  if (ADVISED.test(message)) return message;
  const [, advice] = LOGIN_ADVICE.find(([pattern]) => pattern.test(message)) ?? [];
  return advice === undefined ? message : `${message.replace(/(?<![.?])$/, '.')} ${advice}`;
}
