// XXH3 with 64 bits, the default secret and no seed: the digest of DIGEST. See "XXH3 Algorithm Overview" in the specification of xxHash.
//
// Short inputs take a few steps with bigints. The loop over long inputs works with halves of 32 bits, because bigints allocate.

import { kernelsFor } from '@slotmesh/kernels';

const SECRET_HEX =
  'b8fe6c3923a44bbe7c01812cf721ad1cded46de9839097db7240a4a4b7b3671f' +
  'cb79e64eccc0e578825ad07dccff7221b8084674f743248ee03590e6813a264c' +
  '3c2852bb91c300cb88d0658b1b532ea371644897a20df94e3819ef46a9deacd8' +
  'a8fa763fe39c343ff9dcbbc7c70b4f1d8a51e04bcdb45931c89f7ec9d9787364' +
  'eac5ac8334d3ebc3c581a0fffa1363eb170ddd51b7f0da49d316552629d4689e' +
  '2b16be587d47a1fc8ff8b8d17ad031ce45cb3a8f95160428afd7fbcabb4b407e';
const SECRET_BYTES = Uint8Array.from(SECRET_HEX.match(/../g)!, (byte) => Number.parseInt(byte, 16));
const SECRET = new DataView(SECRET_BYTES.buffer);

const PRIME32_1 = 0x9e3779b1n;
const PRIME32_2 = 0x85ebca77n;
const PRIME32_3 = 0xc2b2ae3dn;
const PRIME64_1 = 0x9e3779b185ebca87n;
const PRIME64_2 = 0xc2b2ae3d27d4eb4fn;
const PRIME64_3 = 0x165667b19e3779f9n;
const PRIME64_4 = 0x85ebca77c2b2ae63n;
const PRIME64_5 = 0x27d4eb2f165667c5n;
const PRIME_MX1 = 0x165667919e3779f9n;
const PRIME_MX2 = 0x9fb21c651e98df25n;
const FIRST_LANES: readonly bigint[] = [
  PRIME32_3,
  PRIME64_1,
  PRIME64_2,
  PRIME64_3,
  PRIME64_4,
  PRIME32_2,
  PRIME64_5,
  PRIME32_1,
];

const STRIPE_BYTES = 64;
const BLOCK_BYTES = 1024;
const LANES = 8;
const WORD = 2 ** 32;

const wrap = (value: bigint): bigint => BigInt.asUintN(64, value);
const read32 = (view: DataView, at: number): bigint => BigInt(view.getUint32(at, true));
const read64 = (view: DataView, at: number): bigint => view.getBigUint64(at, true);
const secret = (at: number): bigint => read64(SECRET, at);
const shiftXor = (value: bigint, bits: bigint): bigint => value ^ (value >> bits);
const rotate = (value: bigint, bits: bigint): bigint =>
  wrap(value << bits) | (value >> (64n - bits));

/** The hash of `bytes[start, end)`. */
export function xxh3(bytes: Uint8Array, start: number, end: number): bigint {
  const length = end - start;
  const input = new DataView(bytes.buffer, bytes.byteOffset + start, length);
  if (length <= 3) return hashUpTo3(input, length);
  if (length <= 8) return hashUpTo8(input, length);
  if (length <= 16) return hashUpTo16(input, length);
  if (length <= 128) return hashUpTo128(input, length);
  if (length <= 240) return hashUpTo240(input, length);
  const lanes = kernelsFor(length)?.xxh3Lanes(FIRST_LANES, SECRET_BYTES, bytes, start, end);
  return mergeLanes(lanes ?? lanesOf(input, length), length);
}

function hashUpTo3(input: DataView, length: number): bigint {
  let hash = secret(56) ^ secret(64);
  if (length > 0) {
    const [first, middle, last] = [0, length >> 1, length - 1].map((at) => input.getUint8(at));
    const combined = (middle << 24) | (first << 16) | (length << 8) | last;
    hash = BigInt(combined >>> 0) ^ read32(SECRET, 0) ^ read32(SECRET, 4);
  }
  hash = wrap(shiftXor(hash, 33n) * PRIME64_2);
  return shiftXor(wrap(shiftXor(hash, 29n) * PRIME64_3), 32n);
}

function hashUpTo8(input: DataView, length: number): bigint {
  let hash = ((read32(input, 0) << 32n) | read32(input, length - 4)) ^ secret(8) ^ secret(16);
  hash = wrap((hash ^ rotate(hash, 49n) ^ rotate(hash, 24n)) * PRIME_MX2);
  hash = wrap((hash ^ ((hash >> 35n) + BigInt(length))) * PRIME_MX2);
  return shiftXor(hash, 28n);
}

function hashUpTo16(input: DataView, length: number): bigint {
  const low = read64(input, 0) ^ secret(24) ^ secret(32);
  const high = read64(input, length - 8) ^ secret(40) ^ secret(48);
  const swapped = input.getBigUint64(0) ^ SECRET.getBigUint64(24) ^ SECRET.getBigUint64(32);
  return avalanche(BigInt(length) + swapped + high + foldedProduct(low, high));
}

function hashUpTo128(input: DataView, length: number): bigint {
  let sum = BigInt(length) * PRIME64_1;
  for (let i = 0; i <= (length - 1) >> 5; i++) {
    sum += mix(input, 16 * i, 32 * i) + mix(input, length - 16 * (i + 1), 32 * i + 16);
  }
  return avalanche(sum);
}

function hashUpTo240(input: DataView, length: number): bigint {
  let sum = BigInt(length) * PRIME64_1;
  for (let i = 0; i < 8; i++) sum += mix(input, 16 * i, 16 * i);
  sum = avalanche(sum);
  for (let i = 8; i < length >> 4; i++) sum += mix(input, 16 * i, 16 * (i - 8) + 3);
  return avalanche(sum + mix(input, length - 16, 119));
}

function lanesOf(input: DataView, length: number): bigint[] {
  let lanes = FIRST_LANES;
  let at = 0;
  for (; length - at > BLOCK_BYTES; at += BLOCK_BYTES) {
    lanes = accumulate(lanes, input, at, BLOCK_BYTES / STRIPE_BYTES, 0).map((lane, i) =>
      wrap((shiftXor(lane, 47n) ^ secret(128 + 8 * i)) * PRIME32_1),
    );
  }
  lanes = accumulate(lanes, input, at, Math.floor((length - 1 - at) / STRIPE_BYTES), 0);
  return accumulate(lanes, input, length - STRIPE_BYTES, 1, 121);
}

function mergeLanes(lanes: readonly bigint[], length: number): bigint {
  let sum = BigInt(length) * PRIME64_1;
  for (let i = 0; i < LANES; i += 2) {
    sum += foldedProduct(lanes[i] ^ secret(11 + 8 * i), lanes[i + 1] ^ secret(19 + 8 * i));
  }
  return avalanche(sum);
}

/** Sums of the low and of the high halves of each lane. Those of one block stay far below 2^53. */
const LOW = new Float64Array(LANES);
const HIGH = new Float64Array(LANES);

/** The lanes after `stripes` stripes of the input from `at` on. */
function accumulate(
  lanes: readonly bigint[],
  input: DataView,
  at: number,
  stripes: number,
  secretAt: number,
): bigint[] {
  LOW.fill(0);
  HIGH.fill(0);
  for (let stripe = 0; stripe < stripes; stripe++) {
    for (let i = 0; i < LANES; i++) {
      const from = at + stripe * STRIPE_BYTES + 8 * i;
      const key = secretAt + 8 * (stripe + i);
      const low = input.getUint32(from, true);
      const high = input.getUint32(from + 4, true);
      const a = (low ^ SECRET.getUint32(key, true)) >>> 0;
      const b = (high ^ SECRET.getUint32(key + 4, true)) >>> 0;
      const productLow = Math.imul(a, b) >>> 0;
      LOW[i ^ 1] += low;
      HIGH[i ^ 1] += high;
      LOW[i] += productLow;
      // The double `a * b` is off by 2^11 at most, which the rounding removes.
      HIGH[i] += Math.round((a * b - productLow) / WORD);
    }
  }
  return lanes.map((lane, i) => wrap(lane + BigInt(LOW[i]) + (BigInt(HIGH[i]) << 32n)));
}

function mix(input: DataView, at: number, secretAt: number): bigint {
  return foldedProduct(
    read64(input, at) ^ secret(secretAt),
    read64(input, at + 8) ^ secret(secretAt + 8),
  );
}

function foldedProduct(a: bigint, b: bigint): bigint {
  const product = a * b;
  return wrap(product) ^ (product >> 64n);
}

function avalanche(sum: bigint): bigint {
  return shiftXor(wrap(shiftXor(wrap(sum), 37n) * PRIME_MX1), 32n);
}
