// A shared secret as a pre-shared key of TLS 1.3 (RFC 8446, 2.2). Each connection also has a key exchange of its own, so a secret
// that leaks later does not open recorded traffic.

import { hkdfSync } from 'node:crypto';
import type { SecureContextOptions } from 'node:tls';

/** What a handshake uses in place of the secret. The identity travels in the clear, and lets the server choose among its secrets. */
export interface SharedKey {
  readonly identity: string;
  readonly psk: Uint8Array;
}

/** OpenSSL ties the key of a `pskCallback` to SHA-256. Without any authority, no certificate can stand in for the key. */
export const SHARED_KEY_CONTEXT: SecureContextOptions = {
  minVersion: 'TLSv1.3',
  ciphers: 'TLS_AES_128_GCM_SHA256:TLS_CHACHA20_POLY1305_SHA256',
  ca: [],
};

export function sharedKeyOf(secret: string): SharedKey {
  const derive = (purpose: string, bytes: number) =>
    Buffer.from(hkdfSync('sha256', secret, 'slotmesh', purpose, bytes));
  return { identity: derive('identity', 8).toString('hex'), psk: derive('pre-shared key', 32) };
}
