// INFO TLS: the certificates in use, with the fields of Valkey, and the state of the shared secret.

import type { CertificateFacts } from '../../ports/ports.ts';
import type { InfoFields, InfoSource } from './info-sections.ts';

export function tlsSection({ facts: { tls }, nowMs }: InfoSource): InfoFields {
  const fieldsOf = (name: string, certificate: CertificateFacts | undefined): InfoFields => {
    const leftMs = Math.max(0, (certificate?.expiresAtMs ?? 0) - nowMs);
    return [
      [`tls_${name}_cert_serial`, certificate?.serial ?? 'none'],
      [`tls_${name}_cert_expires_in_seconds`, Math.floor(leftMs / 1000)],
    ];
  };
  return [
    ...fieldsOf('server', tls?.server),
    ...fieldsOf('client', tls?.client),
    ...fieldsOf('ca', tls?.authority),
    ['secret_mode', tls?.secretMode ?? 'off'],
    ['secrets_valid', tls?.secrets ?? 0],
    ...(tls?.refusedBy ? [['secret_refused_by', tls.refusedBy.join()] as const] : []),
  ];
}
