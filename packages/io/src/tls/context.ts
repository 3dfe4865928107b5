// The options of OpenSSL that both sides of a connection share, from settings in the terms of redis.conf.

import { constants, type X509Certificate } from 'node:crypto';
import type { SecureContextOptions, SecureVersion } from 'node:tls';
import { TlsError } from '../errors.ts';
import type { TlsMaterial } from './material.ts';

/** Versions and ciphers. What is missing or empty has the default of Node.js. */
export interface TlsCiphers {
  /** `TLSv1.2`, `TLSv1.3`, or both with a space between them. */
  readonly protocols?: string;
  /** An OpenSSL cipher list, for TLS 1.2. */
  readonly ciphers?: string;
  /** The suites of TLS 1.3, with colons between them. */
  readonly ciphersuites?: string;
}

/** The code with which Node.js refuses a certificate for another name. */
export const WRONG_NAME = 'ERR_TLS_CERT_ALTNAME_INVALID';

const VERSIONS: readonly SecureVersion[] = ['TLSv1.2', 'TLSv1.3'];

/** Loaded at its first use, because a process without TLS starts faster and smaller without it. */
export function nodeTls(): typeof import('node:tls') {
  return process.getBuiltinModule('node:tls');
}

export function contextOptions(material: TlsMaterial, settings: TlsCiphers): SecureContextOptions {
  const { ca, ...own } = material;
  const versions = versionsOf(settings.protocols ?? '');
  return {
    ...own,
    ...(ca === undefined ? {} : { ca: [...ca] }),
    minVersion: versions[0],
    maxVersion: versions.at(-1),
    ciphers: cipherList(settings),
    // A renegotiation is a handshake that no limit counts, and could change the peer's certificate.
    secureOptions: constants.SSL_OP_NO_RENEGOTIATION,
  };
}

function versionsOf(protocols: string): readonly SecureVersion[] {
  const names = protocols.toLowerCase().split(' ').filter(Boolean);
  const unknown = names.find((name) => !VERSIONS.some((one) => one.toLowerCase() === name));
  if (unknown !== undefined) {
    throw new TlsError(`the protocol '${unknown}' is not supported: use TLSv1.2 or TLSv1.3`);
  }
  return names.length === 0
    ? VERSIONS
    : VERSIONS.filter((one) => names.includes(one.toLowerCase()));
}

/** Node.js takes one list for both versions, and turns TLS 1.2 off if the list has no cipher for it. */
function cipherList({ ciphers = '', ciphersuites = '' }: TlsCiphers): string {
  const isSuite = (name: string) => name.startsWith('TLS_');
  const defaults = nodeTls().DEFAULT_CIPHERS.split(':');
  const suites = ciphersuites === '' ? defaults.filter(isSuite) : ciphersuites.split(':');
  const wrong = suites.find((name) => !isSuite(name));
  if (wrong !== undefined) throw new TlsError(`'${wrong}' is not a cipher suite of TLS 1.3`);
  const older = ciphers === '' ? defaults.filter((name) => !isSuite(name)) : [ciphers];
  return [...suites, ...older].join(':');
}

/** Whether a certificate is for one of these host names, by its alternative names or else its common name. No names: any passes. */
export function hasPeerName(certificate: X509Certificate, names: readonly string[] = []): boolean {
  const isNamed = (name: string) =>
    !name.includes('\0') && certificate.checkHost(name, { partialWildcards: false }) !== undefined;
  return names.length === 0 || names.some(isNamed);
}

/** Runs a step of OpenSSL's setup. Its messages contain no key and no passphrase. */
export function configuring<T>(create: () => T): T {
  try {
    return create();
  } catch (cause) {
    if (cause instanceof TlsError) throw cause;
    const { reason, message } = cause as { reason?: string; message: string };
    throw new TlsError(`OpenSSL refuses the settings: ${reason ?? message}`, cause);
  }
}
