// Random numbers made of the host's unpredictable bytes.

import { type Random, seededRandom } from '@slotmesh/machine';
import type { Host } from './host.ts';

function words(host: Host, count: number): number[] {
  const bytes = host.randomBytes(count * 4);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  return Array.from({ length: count }, (_, i) => view.getUint32(i * 4));
}

/** Fast numbers with an unpredictable seed. Not for secrets. */
export function newRandom(host: Host): Random {
  const [a, b, c, d] = words(host, 4);
  return seededRandom(a, b, c, d);
}

/** Numbers that nobody can predict, also from those before. */
export function secretRandom(host: Host): Random {
  const uint32 = (): number => words(host, 1)[0];
  return { uint32, below: (limit) => Math.floor((uint32() / 2 ** 32) * limit) };
}

/** The seed of the checksums of a file: clients must not be able to forge them. */
export function newSeed(host: Host): number {
  return words(host, 1)[0];
}

/** A key for hash functions: clients must not find keys that collide. Servers with the same `hash-seed` get the same key. */
export function newHashKey(host: Host, seed = ''): { readonly low: number; readonly high: number } {
  let [low, high] = seed === '' ? words(host, 2) : [0, 0];
  for (const byte of new TextEncoder().encode(seed)) {
    const random = seededRandom(low, high, byte, 1);
    [low, high] = [random.uint32(), random.uint32()];
  }
  return { low, high };
}

/** 40 hex digits: the name of a node, a shard, or a run. */
export function newId(host: Host): string {
  return Array.from(host.randomBytes(20), (byte) => byte.toString(16).padStart(2, '0')).join('');
}
