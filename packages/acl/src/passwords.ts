import { latin1Bytes } from '@slotmesh/resp/internal';
import { hexOf } from './hex.ts';
import { sha256 } from './sha256.ts';

/** SHA-256 as 64 hex digits. */
export function hashOf(password: string): string {
  return hexOf(sha256(latin1Bytes(password)));
}

export function isHash(text: string): boolean {
  return /^[0-9a-f]{64}$/.test(text);
}

/** Compares all digits of all hashes, so the time does not depend on where they differ. */
export function includesHash(hashes: readonly string[], given: string): boolean {
  let matches = 0;
  for (const hash of hashes) {
    let difference = 0;
    for (let i = 0; i < hash.length; i++) difference |= hash.charCodeAt(i) ^ given.charCodeAt(i);
    matches += Number(difference === 0);
  }
  return matches > 0;
}
