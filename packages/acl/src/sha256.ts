// SHA-256 (FIPS 180-4). A user keeps only the hashes of its passwords.

const BLOCK_BYTES = 64;
const LENGTH_BYTES = 8;

/** The first 32 bits of the fractional parts of a root of the first primes. */
function primeRoots(count: number, root: (prime: number) => number): Int32Array {
  const words = new Int32Array(count);
  for (let found = 0, candidate = 2; found < count; candidate++) {
    if (!isPrime(candidate)) continue;
    words[found++] = (root(candidate) % 1) * 2 ** 32;
  }
  return words;
}

function isPrime(candidate: number): boolean {
  for (let divisor = 2; divisor * divisor <= candidate; divisor++) {
    if (candidate % divisor === 0) return false;
  }
  return true;
}

const INITIAL_STATE = primeRoots(8, Math.sqrt);
const ROUND_CONSTANTS = primeRoots(64, Math.cbrt);

// Every AUTH hashes a password, so all calls use the same buffers.
const state = new Int32Array(8);
const schedule = new Int32Array(64);

const rotated = (word: number, bits: number): number => (word >>> bits) | (word << (32 - bits));

/** Mixes the block at the start of `schedule` into the state, and erases it. */
function compress(): void {
  for (let i = 16; i < 64; i++) {
    const early = schedule[i - 15];
    const late = schedule[i - 2];
    const sigma0 = rotated(early, 7) ^ rotated(early, 18) ^ (early >>> 3);
    const sigma1 = rotated(late, 17) ^ rotated(late, 19) ^ (late >>> 10);
    schedule[i] = schedule[i - 16] + sigma0 + schedule[i - 7] + sigma1;
  }
  let a = state[0];
  let b = state[1];
  let c = state[2];
  let d = state[3];
  let e = state[4];
  let f = state[5];
  let g = state[6];
  let h = state[7];
  for (let i = 0; i < 64; i++) {
    const sum1 = rotated(e, 6) ^ rotated(e, 11) ^ rotated(e, 25);
    const first = (h + sum1 + ((e & f) ^ (~e & g)) + ROUND_CONSTANTS[i] + schedule[i]) | 0;
    const sum0 = rotated(a, 2) ^ rotated(a, 13) ^ rotated(a, 22);
    const second = (sum0 + ((a & b) ^ (a & c) ^ (b & c))) | 0;
    h = g;
    g = f;
    f = e;
    e = (d + first) | 0;
    d = c;
    c = b;
    b = a;
    a = (first + second) | 0;
  }
  state[0] += a;
  state[1] += b;
  state[2] += c;
  state[3] += d;
  state[4] += e;
  state[5] += f;
  state[6] += g;
  state[7] += h;
  schedule.fill(0);
}

/** The hash, 32 bytes. */
export function sha256(bytes: Uint8Array): Uint8Array {
  const { length } = bytes;
  state.set(INITIAL_STATE);
  for (let i = 0; i <= length; i++) {
    schedule[(i >> 2) & 15] |= (i < length ? bytes[i] : 0x80) << (24 - 8 * (i & 3));
    if (i % BLOCK_BYTES === BLOCK_BYTES - 1) compress();
  }
  if ((length + 1) % BLOCK_BYTES > BLOCK_BYTES - LENGTH_BYTES) compress();
  schedule[14] = (8 * length) / 2 ** 32;
  schedule[15] = 8 * length;
  compress();
  const hash = new Uint8Array(32);
  for (let i = 0; i < 32; i++) hash[i] = state[i >> 2] >>> (24 - 8 * (i & 3));
  return hash;
}
