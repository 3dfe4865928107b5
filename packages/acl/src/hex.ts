import { latin1 } from '@slotmesh/resp';
import { latin1Bytes } from '@slotmesh/resp/internal';

const DIGITS: Uint8Array = latin1Bytes('0123456789abcdef');
const text: Uint8Array = new Uint8Array(64);

/** A digest of up to 32 bytes, as hexadecimal digits in lower case. */
export function hexOf(digest: Uint8Array): string {
  for (let i = 0; i < digest.length; i++) {
    text[2 * i] = DIGITS[digest[i] >> 4];
    text[2 * i + 1] = DIGITS[digest[i] & 15];
  }
  return latin1(text, 0, 2 * digest.length);
}
