// SHA-1 (FIPS 180-4): the names of scripts, and DEBUG DIGEST, by which real servers and their test suites compare data. Runs per element of a
// collection, so it uses its buffers again.

import { hexOf } from './hex.ts';

const BLOCK = 64;
const LENGTH_BYTES = 8;
const INITIAL_STATE: readonly number[] = [
  0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476, 0xc3d2e1f0,
];

const state: Int32Array = new Int32Array(5);
const words: Int32Array = new Int32Array(80);
/** What is left behind the whole blocks, and the length. */
const tail: Uint8Array = new Uint8Array(2 * BLOCK);

/** The SHA-1 digest, 20 bytes. Servers and proxies name scripts by it; passwords use SHA-256. */
export function sha1(bytes: Uint8Array): Uint8Array {
  const { length } = bytes;
  const whole = length - (length % BLOCK);
  state.set(INITIAL_STATE);
  for (let at = 0; at < whole; at += BLOCK) mixBlock(bytes, at);
  const tailLength = length - whole + 1 + LENGTH_BYTES > BLOCK ? 2 * BLOCK : BLOCK;
  tail.fill(0);
  for (let i = whole; i < length; i++) tail[i - whole] = bytes[i];
  tail[length - whole] = 0x80;
  for (let i = 1, bits = 8 * length; i <= LENGTH_BYTES; i++, bits = Math.floor(bits / 256)) {
    tail[tailLength - i] = bits % 256;
  }
  for (let at = 0; at < tailLength; at += BLOCK) mixBlock(tail, at);
  const digest = new Uint8Array(20);
  for (let i = 0; i < 20; i++) digest[i] = state[i >> 2] >>> (24 - 8 * (i & 3));
  return digest;
}

/** The digest as 40 hexadecimal digits in lower case. */
export function sha1Hex(bytes: Uint8Array): string {
  return hexOf(sha1(bytes));
}

const rotated = (word: number, by: number): number => (word << by) | (word >>> (32 - by));

function mixBlock(bytes: Uint8Array, start: number): void {
  for (let i = 0, at = start; i < 16; i++, at += 4) {
    words[i] = (bytes[at] << 24) | (bytes[at + 1] << 16) | (bytes[at + 2] << 8) | bytes[at + 3];
  }
  for (let i = 16; i < 80; i++) {
    words[i] = rotated(words[i - 3] ^ words[i - 8] ^ words[i - 14] ^ words[i - 16], 1);
  }
  let a = state[0];
  let b = state[1];
  let c = state[2];
  let d = state[3];
  let e = state[4];
  for (let i = 0; i < 80; i++) {
    let mixed: number;
    if (i < 20) mixed = ((b & c) | (~b & d)) + 0x5a827999;
    else if (i < 40) mixed = (b ^ c ^ d) + 0x6ed9eba1;
    else if (i < 60) mixed = ((b & c) | (b & d) | (c & d)) + 0x8f1bbcdc;
    else mixed = (b ^ c ^ d) + 0xca62c1d6;
    const next = (rotated(a, 5) + mixed + e + words[i]) | 0;
    e = d;
    d = c;
    c = rotated(b, 30);
    b = a;
    a = next;
  }
  state[0] += a;
  state[1] += b;
  state[2] += c;
  state[3] += d;
  state[4] += e;
}
