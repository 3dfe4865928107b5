// Certificates for tests, in a temporary folder. No key is ever committed.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  CertificateAuthority,
  type CertificateFiles,
  ensureCertificates,
  type Identity,
  type Subject,
} from '../../packages/certificates/src/index.ts';
import { temporaryDirectory } from './ports.ts';

export interface TestCertificates {
  readonly directory: string;
  readonly files: CertificateFiles;
  /** PEM texts for `tls.connect`, ioredis's `tls` and node-redis's `socket`. */
  readonly client: Identity & { readonly ca: string };
  /** PEM texts for `tls.createServer`. Valid for localhost, 127.0.0.1 and ::1. */
  readonly server: Identity & { readonly ca: string };
  /** `--tls --cacert … --cert … --key …`, for redis-cli and our tools. */
  readonly clientFlags: readonly string[];
  /** `--tls-cert-file … --tls-key-file … --tls-ca-cert-file …`, for any server. */
  readonly serverFlags: readonly string[];
  /** Another certificate of the same authority, as texts and as files. */
  issue(subject: Subject): Identity & { readonly certFile: string; readonly keyFile: string };
  remove(): Promise<void>;
}

/** A new authority with each call, so the certificates of a second call are those of an unknown peer. */
export function testCertificates(): TestCertificates {
  const { path: directory, remove } = temporaryDirectory('slotmesh-tls-');
  const files = ensureCertificates(directory);
  const text = (path: string): string => readFileSync(path, 'utf8');
  const ca = text(files.ca);
  const authority = new CertificateAuthority({ cert: ca, key: text(join(directory, 'ca.key')) });
  let issued = 0;
  return {
    directory,
    files,
    client: { ca, cert: text(files.clientCert), key: text(files.clientKey) },
    server: { ca, cert: text(files.serverCert), key: text(files.serverKey) },
    clientFlags: [
      '--tls',
      '--cacert',
      files.ca,
      '--cert',
      files.clientCert,
      '--key',
      files.clientKey,
    ],
    serverFlags: [
      ...['--tls-cert-file', files.serverCert, '--tls-key-file', files.serverKey],
      ...['--tls-ca-cert-file', files.ca],
    ],
    issue(subject) {
      const identity = authority.issue(subject);
      const stem = join(directory, `issued-${++issued}`);
      writeFileSync(`${stem}.crt`, identity.cert);
      writeFileSync(`${stem}.key`, identity.key, { mode: 0o600 });
      return { ...identity, certFile: `${stem}.crt`, keyFile: `${stem}.key` };
    },
    remove,
  };
}
