// A user's token is its login, encrypted with the main token. So it is valid at every proxy and after a restart, and nothing stores it.

import type { UserTokens } from '../contract.ts';

const CIPHER = 'aes-256-gcm';
const KEY_BYTES = 32;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

export function userTokensOf(mainToken: string): UserTokens {
  const crypto = process.getBuiltinModule('node:crypto');
  let derived: Buffer | undefined;
  // Slow on purpose: the owner of a user's token could try main tokens against it.
  const key = (): Buffer => {
    derived ??= crypto.scryptSync(mainToken, 'slotmesh rest token 1', KEY_BYTES);
    return derived;
  };
  return {
    seal(login) {
      const nonce = crypto.randomBytes(NONCE_BYTES);
      const cipher = crypto.createCipheriv(CIPHER, key(), nonce);
      return Buffer.concat([
        nonce,
        cipher.update(login),
        cipher.final(),
        cipher.getAuthTag(),
      ]).toString('base64url');
    },
    open(token) {
      const bytes = Buffer.from(token, 'base64url');
      if (bytes.length <= NONCE_BYTES + TAG_BYTES) return null;
      const decipher = crypto.createDecipheriv(CIPHER, key(), bytes.subarray(0, NONCE_BYTES));
      decipher.setAuthTag(bytes.subarray(-TAG_BYTES));
      try {
        return Buffer.concat([
          decipher.update(bytes.subarray(NONCE_BYTES, -TAG_BYTES)),
          decipher.final(),
        ]);
      } catch {
        return null;
      }
    },
  };
}
