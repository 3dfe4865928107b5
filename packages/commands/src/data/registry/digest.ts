// DEBUG DIGEST as the real server computes it: equal data have equal digests on both servers.

import { sha1 } from '@slotmesh/acl';
import { latin1Bytes } from '../../bytes/bytes.ts';

const DIGEST_BYTES = 20;

export class Digest {
  readonly bytes: Uint8Array = new Uint8Array(DIGEST_BYTES);

  /** Adds bytes whose order among others does not count. */
  xor(bytes: Uint8Array, start = 0, end: number = bytes.length): this {
    const hash = sha1(bytes.subarray(start, end));
    for (let i = 0; i < DIGEST_BYTES; i++) this.bytes[i] ^= hash[i];
    return this;
  }

  /** Unlike {@link xor}, this makes the order of what is mixed in count. */
  mix(bytes: Uint8Array, start = 0, end: number = bytes.length): this {
    this.xor(bytes, start, end);
    this.bytes.set(sha1(this.bytes));
    return this;
  }

  mixText(text: string): this {
    return this.mix(latin1Bytes(text));
  }

  /** Mixes in the number of a database, or the real server's number of a type, with which the digest of a value begins. */
  mixNumber(number: number): this {
    return this.mix(Uint8Array.of(number >>> 24, number >>> 16, number >>> 8, number));
  }

  toString(): string {
    return Array.from(this.bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
  }
}
