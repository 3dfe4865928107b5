// TLS with certificates, and the shared secret.

import { directive } from './directive.ts';
import { bool, choice, INT_MAX, integer, text, wordList } from './kinds.ts';

const fixed = true;
const used = true;
const reloads = true;

/** The host builds its TLS contexts from these. */
const CERTIFICATE_DIRECTIVES = [
  directive('tls-port', integer(0, 0, 65_535), { used }),
  directive('tls-cluster', bool('no'), { used }),
  directive('tls-replication', bool('no'), { used }),
  directive('tls-auth-clients', choice('yes', ['no', 'yes', 'optional']), { used }),
  directive('tls-prefer-server-ciphers', bool('no'), { used }),
  directive('tls-session-caching', bool('yes'), { used }),
  directive('tls-session-cache-size', integer(20_480, 0, INT_MAX)),
  directive('tls-session-cache-timeout', integer(300, 0, INT_MAX), { used }),
  directive('tls-cert-file', text(), { used, reloads }),
  directive('tls-key-file', text(), { used, reloads }),
  directive('tls-key-file-pass', text(), { used }),
  directive('tls-client-cert-file', text(), { used, reloads }),
  directive('tls-client-key-file', text(), { used, reloads }),
  directive('tls-client-key-file-pass', text(), { used }),
  directive('tls-dh-params-file', text(), { used, reloads }),
  directive('tls-ca-cert-file', text(), { used, reloads }),
  directive('tls-ca-cert-dir', text(), { used, reloads }),
  directive('tls-protocols', text(), { used }),
  directive('tls-ciphers', text(), { used }),
  directive('tls-ciphersuites', text(), { used }),
  directive('tls-expected-peer-name', wordList(), { used }),
];

export const CERTIFICATE_OPTION_NAMES = CERTIFICATE_DIRECTIVES.map(({ name }) => name);

export const TLS_DIRECTIVES = [
  ...CERTIFICATE_DIRECTIVES,
  directive('cluster-bus-port-protected-mode', bool('no'), { fixed, used }),
  // The secret has no directive of its own, so CONFIG GET, `ps` and errors in a line cannot show it.
  directive('slotmesh-secret-file', text(), { used, reloads }),
];
